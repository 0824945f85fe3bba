import { expect, test } from 'vitest'
import type { Task } from '../task.ts'
import { Batches } from './batches.ts'
import { maxInBatch } from './sweep-queue.ts'

/** Run r belongs to point r mod 2. Each point's seeds start at 1. */
function task(run: number): Task {
  const scenario = { protocol: 'paxos', nodes: 3 + (run % 2), seed: 1 + Math.floor(run / 2) }
  return { kind: 'run', run, scenario }
}

function batches(runs: readonly number[], kind: Task['kind'] = 'run'): Batches {
  const tasks = runs.map((run) => ({ ...task(run), kind }))
  return new Batches(tasks.values(), (run) => run % 2)
}

const upTo = (count: number) => Array.from({ length: count }, (_, run) => run)
const runsOf = (all: readonly (readonly Task[])[]) =>
  all.map((tasks) => tasks.map(({ run }) => run))

test('each run is a separate job until the duration of a run is known', () => {
  const all = batches(upTo(3))
  expect(runsOf(all.take(10, 10))).toEqual([[0], [1], [2]])
  expect(all.ended).toBe(true)
})

test('short runs of one scenario with consecutive seeds form one job', () => {
  const all = batches(upTo(12))
  all.learn(0, 1, 50)
  all.learn(1, 1, 100)
  expect(runsOf(all.take(10, 12))).toEqual([
    [1, 3],
    [0, 2, 4, 6],
    [5, 7],
    [9, 11],
    [8, 10],
  ])
})

test('a job never exceeds the maximum number of runs', () => {
  const all = batches(upTo(4 * maxInBatch))
  all.learn(0, 1, 0)
  all.learn(1, 1, 0)
  expect(runsOf(all.take(100, 1_000)).map(({ length }) => length)).toEqual(
    Array(4).fill(maxInBatch),
  )
})

test('an already completed run splits a job', () => {
  const all = batches([0, 2, 6, 8])
  all.learn(0, 1, 1)
  expect(runsOf(all.take(10, 10))).toEqual([
    [0, 2],
    [6, 8],
  ])
})

test('shrinking is a separate job', () => {
  const all = batches([0, 2], 'shrink')
  all.learn(0, 1, 1)
  expect(runsOf(all.take(10, 10))).toEqual([[0], [2]])
})

test('returns no more jobs than requested, and the rest on the next call', () => {
  const all = batches(upTo(10))
  expect(runsOf(all.take(2, 10))).toEqual([[0], [1]])
  all.learn(0, 1, 1)
  all.learn(1, 1, 1)
  expect(runsOf(all.take(10, 5))).toEqual([
    [2, 4, 6],
    [3, 5],
  ])
  expect(all.ended).toBe(false)
  expect(runsOf(all.take(10, 10))).toEqual([[7, 9], [8]])
  expect(all.ended).toBe(true)
})

test('one delayed job does not reduce the batch size for long', () => {
  const all = batches([0, 2, 4, 6, 8, 10, 12, 14, 16])
  all.learn(0, 1, 400)
  all.learn(0, 1, 50)
  expect(runsOf(all.take(1, 10))).toEqual([[0, 2, 4, 6]])
  all.learn(0, 1, 150)
  // The estimate is now 100 ms per run.
  expect(runsOf(all.take(1, 10))).toEqual([[8, 10]])
})
