import type { Job } from '@quorate/jobs/job'
import { durationText, formatInteger, formatNumber, pluralize } from '@quorate/primitives/quantity'
import type { SweepPlan } from '../sweep-rows/index.ts'
import type { Engine } from './engine.ts'
import type { SweepResults } from './sweep-results.ts'

const refreshMs = 250

/**
 * Runs the rest of a sweep. First the missing runs; then it is known which
 * failures are to be listed, and those are shrunk.
 */
export async function runSweep(
  plan: SweepPlan,
  results: SweepResults,
  engine: Engine,
  job: Job,
): Promise<void> {
  const signal = AbortSignal.any([job.signal, results.hopeless])
  const started = performance.now()
  const before = results.done
  let shrinking = 0
  const refresh = setInterval(() => {
    job.progress(() => {
      const seconds = (performance.now() - started) / 1000
      return shrinking > 0
        ? `${formatInteger(plan.runs)} runs; shrinking ${pluralize(shrinking, 'failure')}, ${engine.workers}`
        : liveLine(plan, results, engine, (results.done - before) / seconds)
    })
  }, refreshMs)
  try {
    await engine.perform(results.repeatedRun(), results, signal)
    if (!signal.aborted) await engine.perform(results.missingRuns(), results, signal)
    const shrinks = [...results.missingShrinks()]
    shrinking = shrinks.length
    if (shrinking > 0 && !signal.aborted) await engine.perform(shrinks.values(), results, signal)
  } finally {
    clearInterval(refresh)
    await engine.close()
  }
}

function liveLine(
  { runs }: SweepPlan,
  { done, failed, crashed }: SweepResults,
  { workers }: Engine,
  rate: number,
): string {
  return [
    `${formatInteger(done)} of ${formatInteger(runs)} runs`,
    `${formatNumber(rate)} per second`,
    ...(rate > 0 ? [`${durationText(1_000 * Math.ceil((runs - done) / rate))} left`] : []),
    ...(failed > 0 ? [`${formatInteger(failed)} failed`] : []),
    ...(crashed > 0 ? [`${formatInteger(crashed)} crashed`] : []),
    workers,
  ].join(', ')
}
