import { Random } from '@quorate/primitives/random'
import type { KeyValueCommand, KeyValueResult } from '@quorate/state-machines/key-value-command'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { HistoryRecorder } from '../history.ts'
import { LinearizationPoints, type OpenOperation } from './linearization-points.ts'
import { isLinearizable, StoreObject } from './testing/brute-force.ts'

/** One call of a method of the proof. Operations are numbered in the order of their calls. */
type Step =
  | { readonly kind: 'call'; readonly command: KeyValueCommand }
  | { readonly kind: 'takeEffect' | 'refuse'; readonly operation: number }
  | { readonly kind: 'return'; readonly operation: number; readonly result: KeyValueResult }

const values = ['1', '2', '', undefined]
const results: readonly KeyValueResult[] = [
  ...values.map((value) => ({ kind: 'get', value }) as const),
  { kind: 'put' },
  ...[true, false].map((existed) => ({ kind: 'delete', existed }) as const),
  ...[true, false].map((swapped) => ({ kind: 'compareAndSwap', swapped }) as const),
  { kind: 'range', entries: [], more: false },
]

function drawCommand(random: Random): KeyValueCommand {
  const key = random.pick(['a', 'a', 'a', 'b'])
  const value = random.pick(['1', '2', ''])
  if (random.bernoulli(0.04)) return { kind: 'range', prefix: '', limit: 1 }
  return random.pick<KeyValueCommand>([
    { kind: 'get', key },
    { kind: 'get', key },
    { kind: 'put', key, value },
    { kind: 'put', key, value },
    { kind: 'delete', key },
    { kind: 'compareAndSwap', key, expected: random.pick(values), value },
  ])
}

function isProved(steps: readonly Step[]): boolean {
  const points = new LinearizationPoints()
  const operations: OpenOperation[] = []
  for (const step of steps) {
    if (step.kind === 'call') operations.push(points.call(step.command))
    else if (step.kind === 'return')
      points.return(operations[step.operation] as OpenOperation, step.result)
    else points[step.kind](operations[step.operation] as OpenOperation)
  }
  return points.holds
}

function historyOf(steps: readonly Step[]) {
  const history = new HistoryRecorder<KeyValueCommand, KeyValueResult>()
  for (const [time, step] of steps.entries()) {
    // Each operation has a separate client, named after the time of its call.
    if (step.kind === 'call') history.call(time, time, step.command)
    else if (step.kind === 'return') history.return(step.operation, time, step.result)
    else if (step.kind === 'refuse') history.refuse(step.operation)
  }
  return history.history()
}

const maxOperations = 6

/**
 * Attacks the proof with random steps that no real store produced. Each step is kept if the proof still
 * holds, so the history ends up with whatever the proof lets through.
 */
function adversarialSteps(random: Random): Step[] {
  const steps: Step[] = []
  const open = new Set<number>()
  let called = 0
  for (let attempt = 0; attempt < 50; attempt++) {
    if (open.size === 0 || (open.size < 3 && random.bernoulli(0.2))) {
      if (called === maxOperations) continue
      steps.push({ kind: 'call', command: drawCommand(random) })
      open.add(called++)
    } else if (random.bernoulli(0.35)) {
      // A suggestion may also be repeated, or come after the operation has ended.
      const operation = random.bernoulli(0.6) ? random.pick([...open]) : random.below(called)
      steps.push({ kind: 'takeEffect', operation })
    } else {
      const operation = random.pick([...open])
      const step: Step = random.bernoulli(0.06)
        ? { kind: 'refuse', operation }
        : { kind: 'return', operation, result: random.pick(results) }
      // A few failing steps stay, because a proof that has failed must not recover.
      if (!isProved([...steps, step]) && !random.bernoulli(0.01)) continue
      steps.push(step)
      open.delete(operation)
    }
  }
  return steps
}

test('every history that the proof accepts is linearizable by brute force', () => {
  let provedAnswers = 0
  const numRuns = 4_000
  fc.assert(
    fc.property(fc.noBias(fc.noShrink(fc.nat())), (seed) => {
      const steps = adversarialSteps(new Random(seed))
      if (!isProved(steps)) return
      provedAnswers += steps.filter(({ kind }) => kind === 'return').length
      if (!isLinearizable(historyOf(steps), new StoreObject())) expect.fail(JSON.stringify(steps))
    }),
    { numRuns },
  )
  // A proof that accepts nothing would be sound too.
  expect(provedAnswers).toBeGreaterThan(numRuns)
})
