import { decodeAnswer } from '@quorate/state-machines/etcd'
import { expect, test } from 'vitest'
import { MachineStore } from '../machine-store.ts'
import { currentCommand, newSeed } from './current-command.ts'
import { type Entry, encodeEntry, unpack } from './formats.ts'

const first = {
  state: { bornMs: 0 },
  commands: {
    time: () => currentCommand().timeMs,
    draw: () => [currentCommand().random.next(), currentCommand().random.next()],
    nothing() {},
  },
}
const second = {
  ...first,
  version: 2,
  previous: first,
  migrate: () => ({ bornMs: currentCommand().timeMs }),
}

function apply(store: MachineStore<object>, entry: Entry): unknown {
  const answer = decodeAnswer(store.apply(encodeEntry(entry)))
  return (unpack(answer.body) as { result: unknown }).result
}
const run = (store: MachineStore<object>, name: string, stamp: object) =>
  apply(store, { name, arguments: [], version: 2, ...stamp })

test("the time is the entry's, and does not go back, even after a snapshot", () => {
  const [store, restored] = [new MachineStore(first), new MachineStore(first)]
  const times = [500, 300, 700].map((timeMs) => run(store, 'time', { timeMs }))
  restored.restore(store.snapshot())
  // An earlier release writes no time.
  times.push(run(restored, 'time', { timeMs: 600 }), run(restored, 'time', {}))
  expect(times).toEqual([500, 500, 700, 700, 700])
})

test('a machine that never asks for the time has the snapshot that it had without one', () => {
  const [stamped, plain] = [new MachineStore(first), new MachineStore(first)]
  run(stamped, 'nothing', { timeMs: 500, seed: 1 })
  run(plain, 'nothing', {})
  expect(stamped.snapshot()).toEqual(plain.snapshot())
})

test('a migration has a time too', () => {
  const store = new MachineStore(second)
  run(store, 'time', { timeMs: 500 })
  apply(store, { kind: 'migrate', from: 1, to: 2, timeMs: 900 })
  expect([store.machine.state, run(store, 'time', { timeMs: 800 })]).toEqual([{ bornMs: 900 }, 900])
})

test("random numbers follow the entry's seed", () => {
  const draw = (seed: number) => run(new MachineStore(first), 'draw', { seed }) as number[]
  const seed = newSeed()
  expect(draw(seed)).toEqual(draw(seed))
  expect(new Set([...draw(1), ...draw(2)]).size).toBe(4)
})

test('outside a command, it says what to use', () => {
  run(new MachineStore(first), 'time', {})
  expect(currentCommand).toThrow('Elsewhere, use Date.now()')
})
