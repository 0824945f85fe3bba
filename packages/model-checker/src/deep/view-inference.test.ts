import { Random } from '@quorate/primitives/random'
import { machine, natural, type Protocol, struct, union } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { searchSetupOf } from '../setup/search-setup.ts'
import { Rounds } from './rounds.ts'
import { Runner } from './runner.ts'
import { calmGroup } from './strategies.ts'
import { inferViewFields } from './view-inference.ts'

/** `b.c` is the view. `a` lags behind it, `d` falls, and `e` never changes. */
class Unnamed extends machine({
  state: { a: natural, b: struct({ c: natural }), d: natural, e: natural },
  message: union({
    x: { p: natural, q: natural },
    y: { p: natural },
    z: { r: natural, q: natural },
  }),
  record: union({}),
  command: union({}),
  timers: ['t'],
  parameters: {},
}) {
  start(): void {
    this.e = 7
    this.host.setTimer('t', 1)
  }

  timeout(): void {
    this.a = this.b.c
    this.b = { c: this.a + 1 }
    this.d = this.b.c % 2
    this.broadcast({ kind: 'x', p: this.a, q: this.b.c })
    this.broadcast({ kind: 'y', p: this.e })
    this.start()
  }

  receive(): void {}
  propose(): void {}
  apply(): void {}
}

function inferred(timeouts: number, protocol?: Partial<Protocol<Unnamed>>) {
  const options = { nodeClass: Unnamed, nodes: 3, invariants: [], bounds: { timeouts } }
  const runner = new Runner(searchSetupOf(options))
  const run = runner.initial.copy()
  new Rounds(runner, new Random(1), {}, () => {}).continue(run, 30, calmGroup, () => {})
  return inferViewFields(runner.setup, protocol as Protocol<Unnamed>, [run])
}

const node = { a: 1, b: { c: 2 }, d: 3, e: 4 } as Unnamed

test('the view is the number that rises in states and messages, whatever its name', () => {
  const views = inferred(20)
  expect(views?.ofNode(node)).toBe(2)
  expect(views?.ofMessage({ kind: 'x', p: 4, q: 5 } as never)).toBe(5)
  expect(views?.ofMessage({ kind: 'x', p: 4, q: 5n } as never)).toBe(5)
  expect(views?.ofMessage({ kind: 'y', p: 7 } as never)).toBeUndefined()
})

test('a kind of message that was never sent has its view where the other kinds have it', () => {
  expect(inferred(20)?.ofMessage({ kind: 'z', r: 1, q: 5 } as never)).toBe(5)
})

test('viewOf overrides the inference, and the messages follow it', () => {
  const views = inferred(20, { viewOf: ({ a }) => a })
  expect(views?.ofNode(node)).toBe(1)
  expect(views?.ofMessage({ kind: 'x', p: 4, q: 5 } as never)).toBe(4)
})

test('a protocol in which no number rises has no views', () => {
  expect(inferred(0)).toBeUndefined()
})
