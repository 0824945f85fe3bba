import { expect, test } from 'vitest'
import { CompiledModel } from './command-model.ts'

const codec = {
  commandKey: String,
  commandWords: String,
  resultKey: String,
  resultWords: String,
  clientWords: String,
}

/** Thirty pairs of concurrent additions to a set, which can be in 2^30 orders, and then a read. */
function verdictOnRead(read: (set: Set<number>) => number[], result: readonly number[]): string {
  const model = new CompiledModel(
    {
      initial: new Set<number>(),
      step: (set, command) => (command === 'read' ? [set, read(set)] : [set.add(command), 'added']),
    },
    codec,
  )
  const additions = elements.map((element) => ({
    client: element % 2,
    call: 2 * Math.floor(element / 2),
    return: 2 * Math.floor(element / 2) + 1,
    command: model.commandKey(element),
    result: 'added',
  }))
  const command = model.commandKey('read')
  const last = { client: 0, call: 100, return: 101, command, result: String(result) }
  return model.verdictOn([...additions, last], { maxStates: 1_000 }).verdict
}

const elements = Array.from({ length: 60 }, (_, element) => element)

test('a long history is decided if the model ignores the order of its set', () => {
  const sorted = (set: Set<number>) => [...set].sort((left, right) => left - right)
  expect(verdictOnRead(sorted, elements)).toBe('linearizable')
  expect(verdictOnRead(sorted, elements.slice(1))).toBe('violated')
})

test('a long history is not blamed if another order of the set explains it', () => {
  const swapped = [1, 0, ...elements.slice(2)]
  expect(verdictOnRead((set) => [...set], swapped)).not.toBe('violated')
})

test('a partition key may be half an emoji', () => {
  const model = new CompiledModel(
    { initial: 0, step: (count) => [count + 1, count], partition: (command) => command[0] },
    codec,
  )
  const history = ['😀', '😁', 'a'].map((command, i) => ({
    client: 0,
    call: 2 * i,
    return: 2 * i + 1,
    command: model.commandKey(command),
    result: command === '😁' ? '1' : '0',
  }))
  expect(model.verdictOn(history).verdict).toBe('linearizable')
})
