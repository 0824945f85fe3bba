import { Random } from '@quorate/core/base/random'
import { expect, test } from 'vitest'
import type { SeedResult } from './seed-result.ts'
import { type FastResult, SeedSchedule, type SeedTask } from './seed-schedule.ts'

/** What the seeds of a program do. Each member lists seeds, which here equal their indexes. */
interface Program {
  readonly violatesInProcesses?: readonly number[]
  readonly violatesOnFastPath?: readonly number[]
  readonly loadsRareModule?: readonly number[]
  readonly givesUp?: readonly number[]
}

const seeds = 60

function resultOf(seed: number, violating: readonly number[] = []): SeedResult {
  const verdict = violating.includes(seed) ? 'violated' : 'held'
  const empty = { property: undefined, detail: undefined, sometimes: {}, evidence: {} }
  return { ...empty, seed, verdict, traceHash: verdict, lacksOnlyEvidence: false, wallSeconds: 0 }
}

function fastResultOf(seed: number, program: Program): FastResult {
  if (program.givesUp?.includes(seed)) return { reason: 'a node exited' }
  const modules = program.loadsRareModule?.includes(seed) ? ['main', 'rare'] : ['main']
  return { result: resultOf(seed, program.violatesOnFastPath), modules }
}

/** Runs a search whose threads finish their tasks in a random order. */
function search(program: Program, threads = 1, random = new Random(1)) {
  const isWanted = (index: number) => index < seeds
  const schedule = new SeedSchedule({ usesFastPath: true, isWanted, stopsAtViolation: () => true })
  const inProcesses: number[] = []
  const running: SeedTask[] = []
  for (;;) {
    const task = running.length < threads && schedule.takeTask(running.length === 0)
    if (task) running.push(task)
    else if (running.length === 0) break
    else {
      const { index, isFastPath } = random.shuffle(running).pop() as SeedTask
      if (isFastPath) schedule.noteFastPath(index, fastResultOf(index, program))
      else schedule.noteProcesses(index, resultOf(index, program.violatesInProcesses))
      if (!isFastPath) inProcesses.push(index)
    }
  }
  const results = [...schedule.results.values()]
  const violating = results.find(({ verdict }) => verdict === 'violated')?.seed
  return { results, violating, inProcesses, obstacle: schedule.obstacle }
}

const sample = search({}).inProcesses.slice(1)
const unsampled = Array.from({ length: seeds }, (_, seed) => seed).filter(
  (seed) => seed > 0 && !sample.includes(seed),
)
const [early = 0, middle = 0, late = 0] = [unsampled[2], unsampled[20], unsampled[40]]

test('the first seed and a small sample run in processes, and every seed has a result', () => {
  const { results, inProcesses } = search({})
  expect(results).toHaveLength(seeds)
  expect(inProcesses[0]).toBe(0)
  expect(sample.length).toBeGreaterThan(0)
  expect(sample.length).toBeLessThan(seeds / 4)
})

test('only the first seed that loads a module runs in processes because of that module', () => {
  const { inProcesses } = search({ loadsRareModule: [early, middle] })
  expect(inProcesses).toContain(early)
  expect(inProcesses).not.toContain(middle)
})

test('after a comparison has differed, the earlier seeds run again in processes', () => {
  const found = search({ violatesInProcesses: [early, late], loadsRareModule: [late] })
  expect(found.violating).toBe(early)
  expect(found.obstacle).toBe(`seed ${late} gave another trace in one process`)
})

test('a violation that only the fast path shows does not stand, and nor do its other results', () => {
  const { violating, inProcesses } = search({ violatesOnFastPath: [middle] })
  expect(violating).toBeUndefined()
  expect(inProcesses).toHaveLength(seeds)
})

test('the fast path is left if it gives up on the first seed, but not if it gives up on one later seed', () => {
  expect(search({ givesUp: [0] }).obstacle).toBe('a node exited')
  expect(search({ givesUp: [middle] }).obstacle).toBeUndefined()
})

test('the results do not depend on the number of threads, nor on which finishes first', () => {
  const random = new Random(1)
  for (let trial = 0; trial < 100; trial += 1) {
    const some = (max: number) =>
      Array.from({ length: random.below(max + 1) }, () => random.below(seeds))
    const violations = some(1)
    const program = {
      violatesInProcesses: [...violations, ...some(3)],
      violatesOnFastPath: [...violations, ...some(1)],
      loadsRareModule: some(2),
      givesUp: some(30),
    }
    expect(search(program, 8, random).results).toEqual(search(program).results)
  }
})
