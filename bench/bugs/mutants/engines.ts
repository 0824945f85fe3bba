import { Random } from '@quorate/protocol-api'
import { isWithinRates, ratesOf } from '@quorate/simulator/sweep-rows/rates'
import { type RunRow, sweepRun } from '@quorate/simulator/sweep-rows/run-row'
import { loadProtocols } from '@quorate/user-code/loader/user-protocol'
import { type CheckOptions, check } from 'quorate/engines'
import { variantNamed } from 'quorate/protocols'
import { stopwatch } from '../processor-time.ts'
import { violatedProperty } from '../violated-property.ts'
import type { Findings, Task, Violation } from './task.ts'

/** Far from the seeds that plain check uses. */
const firstSeed = 1_000_001

export function runEngine(task: Task): Promise<Findings> {
  switch (task.engine) {
    case 'plain check':
      return checkWithin(task, { parameters: task.parameters })
    case 'chaos':
      return chaos(task)
    case 'deep search':
      return checkWithin(task, {
        parameters: { ...task.parameters, ...withValues(task.counts, () => 2) },
        search: 'deep',
        seed: firstSeed,
        liveness: true,
        steps: Number.MAX_SAFE_INTEGER,
      })
  }
}

async function checkWithin(
  { file, budgetSeconds }: Task,
  options: CheckOptions,
): Promise<Findings> {
  const signal = budgetSeconds === undefined ? undefined : abortedAfter(budgetSeconds)
  const report = await check(file, { threads: 1, ...options, ...(signal && { signal }) })
  const because = report.because ?? ''
  const violation = { property: violatedProperty(report)?.name ?? because, because }
  return {
    violations: report.verdict === 'violated' ? [violation] : [],
    isAborted: signal?.aborted === true,
  }
}

function abortedAfter(budgetSeconds: number): AbortSignal {
  const controller = new AbortController()
  const seconds = stopwatch()
  setInterval(() => seconds() >= budgetSeconds && controller.abort(), 100).unref()
  return controller.signal
}

/** A sweep without shrinking and coverage, which would take most of the budget. */
async function chaos(task: Task): Promise<Findings> {
  const { file, budgetSeconds = 0, suspects } = task
  const seconds = stopwatch()
  await loadProtocols([file])
  const { shape, rateBounds = [] } = variantNamed(file).protocol
  const firstSeeds = new Set(suspects?.flatMap(({ seed }) => seed ?? []))
  const rows: RunRow[] = []
  const violations = () => violationsIn(rows, ratesOf(rateBounds, rows))
  for (const seed of seedsAfter(firstSeeds)) {
    const row = sweepRun(rows.length, chaosScenario(task, shape === 'log', seed))
    rows.push(row)
    if (seconds() >= budgetSeconds || (row.violated && violations().length > 0)) break
  }
  return { violations: violations(), isAborted: false }
}

function* seedsAfter(first: ReadonlySet<number>): Generator<number> {
  yield* first
  for (let seed = firstSeed; ; seed += 1) if (!first.has(seed)) yield seed
}

function chaosScenario({ file, parameters, counts }: Task, isLog: boolean, seed: number) {
  const random = new Random(seed)
  const lowered = counts.filter(() => random.bernoulli(0.75))
  // Without a think time, a run of a log on a LAN takes fifty times as long.
  const thinks = isLog && seed % 16 !== 0
  return {
    protocol: file,
    seed,
    chaos: true,
    parameters: { ...parameters, ...withValues(lowered, () => random.pick([1, 2, 3, 10])) },
    ...(thinks && { thinkTime: random.pick(['20ms', '50ms', '200ms']) }),
    ...(thinks && random.bernoulli(0.5) && { variedRequests: true }),
  }
}

function withValues(names: readonly string[], value: () => number) {
  return Object.fromEntries(names.map((name) => [name, value()]))
}

/** The first violation of each property. As in a sweep, one that stays within its rate bound does not count. */
function violationsIn(rows: readonly RunRow[], rates: ReturnType<typeof ratesOf>): Violation[] {
  const first = new Map<string, Violation>()
  for (const row of rows) {
    const { violated: [property] = [], seed, because = '' } = row
    if (property !== undefined && !first.has(property) && !isWithinRates(row, rates))
      first.set(property, { property, because, seed })
  }
  return [...first.values()]
}
