import { Random } from '@quorate/primitives/random'
import {
  decodeResult,
  encodeCommand,
  type KeyValueCommand,
  type KeyValueResult,
} from '@quorate/state-machines/key-value-command'
import { KeyValueStore } from '@quorate/state-machines/key-value-store'
import { expect, test } from 'vitest'
import { HistoryRecorder } from '../history.ts'
import { keyValueModel } from './key-value-model.ts'
import { checkLinearizability } from './linearizability.ts'
import { LinearizationPoints, type OpenOperation } from './linearization-points.ts'

const values = ['1', '2', undefined]

function drawCommand(random: Random): KeyValueCommand {
  const key = random.pick(['a', 'a', 'b'])
  const value = random.pick(['1', '2'])
  return random.pick<KeyValueCommand>([
    { kind: 'get', key },
    { kind: 'put', key, value },
    { kind: 'delete', key },
    { kind: 'compareAndSwap', key, expected: random.pick(values), value },
  ])
}

function drawResult({ kind }: KeyValueCommand, random: Random): KeyValueResult {
  if (kind === 'get') return { kind, value: random.pick(values) }
  if (kind === 'delete') return { kind, existed: random.bernoulli(0.5) }
  return kind === 'compareAndSwap' ? { kind, swapped: random.bernoulli(0.5) } : { kind: 'put' }
}

/**
 * Generates a history of three clients. `mistakes` is the probability that a response is made up, a suggested
 * point is wrong, or an operation is rejected.
 */
function simulateHistory(seed: number, mistakes: number) {
  const random = new Random(seed)
  const store = new KeyValueStore()
  const history = new HistoryRecorder<KeyValueCommand, KeyValueResult>()
  const points = new LinearizationPoints()
  const all: OpenOperation[] = []
  const waiting = new Map<number, { readonly number: number; result?: KeyValueResult }>()
  for (let time = 0; time < 40; time++) {
    if (all.length > 0 && random.bernoulli(mistakes)) points.takeEffect(random.pick(all))
    const client = random.below(3)
    const asked = waiting.get(client)
    if (!asked) {
      const command = drawCommand(random)
      waiting.set(client, { number: history.call(client, time, command) })
      all.push(points.call(command))
      continue
    }
    const open = all[asked.number] as OpenOperation
    if (random.bernoulli(asked.result ? mistakes : 0.1)) {
      history.refuse(asked.number)
      points.refuse(open)
      waiting.delete(client)
    } else if (!asked.result) {
      asked.result = decodeResult(store.apply(encodeCommand(open.command)))
      if (open.command.kind !== 'get') points.takeEffect(open)
    } else {
      const result = random.bernoulli(mistakes) ? drawResult(open.command, random) : asked.result
      history.return(asked.number, time, result)
      points.return(open, result)
      waiting.delete(client)
    }
  }
  const { verdict } = checkLinearizability(history.history(), keyValueModel)
  return { seed, holds: points.holds, verdict }
}

test('proves the history of a correct store linearizable', () => {
  for (let seed = 1; seed <= 200; seed++)
    expect(simulateHistory(seed, 0)).toEqual({ seed, holds: true, verdict: 'linearizable' })
})

test('never accepts a history that the search rejects, whatever points are suggested', () => {
  const runs = Array.from({ length: 3_000 }, (_, seed) => simulateHistory(seed, 0.08))
  const refuted = runs.filter(({ verdict }) => verdict === 'violated')
  expect(refuted.filter(({ holds }) => holds)).toEqual([])
  expect(refuted.length).toBeGreaterThan(500)
  expect(runs.filter(({ holds }) => holds).length).toBeGreaterThan(500)
})

test('a range or an error response is left to the search', () => {
  const holdsAfter = (command: KeyValueCommand, result: KeyValueResult) => {
    const points = new LinearizationPoints()
    const open = points.call(command)
    points.takeEffect(open)
    points.return(open, result)
    return points.holds
  }
  const range = { kind: 'range', prefix: '', limit: 1 } as const
  expect(holdsAfter(range, { kind: 'range', entries: [], more: false })).toBe(false)
  expect(holdsAfter({ kind: 'put', key: 'a', value: '1' }, { kind: 'error', reason: '' })).toBe(
    false,
  )
})
