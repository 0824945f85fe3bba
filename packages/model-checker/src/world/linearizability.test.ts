import { type CheckWorld, encode, type RequestId } from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol/define-protocol'
import { PrimaryCopy } from '@quorate/protocols/define-protocol/testing/primary-copy'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { explore, worldOptions } from '../index.ts'
import { DepthFirst } from '../search/depth-first.ts'
import { Commands } from './command-list.ts'
import { linearizabilityHistory, type Operation } from './linearizability.ts'

class ReadsAnyCopy extends PrimaryCopy {
  override mayRead(): boolean {
    return true
  }
}

class ReadsThroughLog extends PrimaryCopy {
  override read(request: RequestId, body: Uint8Array): Uint8Array {
    return this.order(request, body)
  }
}

class RefusesWhatItRuns extends PrimaryCopy {
  override order(request: RequestId, body: Uint8Array): Uint8Array {
    this.host.reply(request, { kind: 'refused', reason: 'busy', leader: 0 })
    return super.order(request, body)
  }
}

class NeverAnswers extends PrimaryCopy {
  override propose(...[command, request]: Parameters<PrimaryCopy['propose']>): void {
    if (command.kind === 'write') super.propose(command, request)
  }
}

const protocol = defineProtocol({
  name: 'primary-copy',
  family: 'crash',
  shape: 'log',
  node: PrimaryCopy,
})
const worldNamed = (name: string) =>
  protocol.worlds?.find((world) => world.name === name) as CheckWorld
const world = worldNamed('a write and two reads')
const violationOf = (node: typeof PrimaryCopy, changes: Partial<CheckWorld> = {}) =>
  explore(worldOptions(protocol, { ...world, ...changes }, node)).violation

describe('reads in the default worlds of a log protocol', () => {
  test('hold if the primary serves them, from its state or through its log', () => {
    expect(violationOf(PrimaryCopy)).toBeUndefined()
    expect(violationOf(ReadsThroughLog)).toBeUndefined()
  })

  test('are stale if any replica serves them, even though a read changes no state', () => {
    const options = worldOptions(protocol, worldNamed('a write and a read'), ReadsAnyCopy)
    const depthFirst = new DepthFirst(options)
    depthFirst.advance(Number.POSITIVE_INFINITY)
    const reduced = explore({ ...options, reduction: 'partial-order' })
    for (const { violation } of [explore(options), depthFirst.result(), reduced]) {
      expect(violation?.property).toBe('linearizability')
      expect(violation?.message).toMatch(
        /^node [12] answers the read of client 1 with \[\], but 'a' was acknowledged/,
      )
    }
  })

  test('are also checked if they are spelled out as commands', () => {
    const commands = [
      { command: { kind: 'write', body: 'a' } },
      { command: { kind: 'read', body: 'all' } },
    ]
    expect(violationOf(PrimaryCopy, { commands })).toBeUndefined()
    expect(violationOf(ReadsAnyCopy, { commands })?.property).toBe('linearizability')
  })

  test('must not see a write that was refused', () => {
    expect(violationOf(RefusesWhatItRuns)?.message).toContain("with ['a'], which no order")
  })

  test('must get a reply if the world requires it', () => {
    expect(violationOf(PrimaryCopy, { answered: true })).toBeUndefined()
    expect(violationOf(NeverAnswers)).toBeUndefined()
    expect(violationOf(NeverAnswers, { answered: true })?.property).toBe('requests are answered')
  })
})

test('the history agrees with a search of all orders, on random histories', () => {
  const operations = (['write', 'write', 'read', 'read'] as const).map(
    (kind, client): Operation => ({
      kind,
      request: { client, sequence: 1 },
      body: Uint8Array.of(97 + client),
    }),
  )
  const variable = linearizabilityHistory(operations, new Set())
  // The first time that an operation comes up it is invoked, and the second time it returns.
  const events = fc.shuffledSubarray([0, 0, 1, 1, 2, 2, 3, 3], { minLength: 5 })
  const seen = fc.shuffledSubarray([0, 1])
  const ordersOf = (items: readonly number[]): number[][] => [
    [],
    ...items.flatMap((item) =>
      ordersOf(items.filter((other) => other !== item)).map((rest) => [item, ...rest]),
    ),
  ]
  const verdicts = new Set<boolean>()
  fc.assert(
    fc.property(events, seen, seen, (order, ...results) => {
      const returns = (index: number) => order.indexOf(index, order.indexOf(index) + 1)
      const returned = [0, 1, 2, 3].filter((index) => order.includes(index) && returns(index) >= 0)
      const expected = ordersOf([...new Set(order)]).some(
        (serial) =>
          returned.every((index) => serial.includes(index)) &&
          serial.every((index, at) => {
            const before = serial.slice(0, at)
            if (
              returned.includes(index) &&
              before.some((other) => order.indexOf(other) > returns(index))
            )
              return false
            return (
              index < 2 ||
              !returned.includes(index) ||
              `${before.filter((other) => other < 2)}` === `${results[index - 2]}`
            )
          }),
      )
      const history = order.reduce((so, index, at) => {
        const { request } = operations[index] as Operation
        const result = encode(
          Commands,
          (results[index - 2] ?? []).map((write) => Uint8Array.of(97 + write)),
        )
        const step =
          at === order.indexOf(index)
            ? { invoked: request, replies: [] }
            : { replies: [{ request, outcome: { kind: 'done', result } as const }] }
        return variable.after(so, { node: 0, received: undefined, sent: [], outputs: [], ...step })
      }, variable.initial)
      verdicts.add(expected)
      expect(history.violation === null).toBe(expected)
    }),
    { numRuns: 2_000 },
  )
  expect(verdicts.size).toBe(2)
})
