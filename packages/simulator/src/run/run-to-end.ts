import type { Ended, Job } from '@quorate/jobs/job'
import { formatInteger, secondsText } from '@quorate/primitives/quantity'
import { HeapMonitor } from '@quorate/user-code/threads/heap-monitor'
import type { Experiment, RunReport } from '../experiments/index.ts'

/** Events between two checks of the clock, the terminal and the signals. */
const eventsPerSlice = 4_000

/** How long an interrupted run may take to decide its properties. */
const verdictTimeoutMs = 1_000

/**
 * Runs an experiment to its end, or until `untilEvent` events have happened.
 * It ends early if the job is aborted, or when memory is nearly used up.
 * @param isEnough asked now and then whether to end the run
 */
export async function runToEnd(
  experiment: Experiment,
  job: Job,
  untilEvent = Number.POSITIVE_INFINITY,
  isEnough: () => boolean = () => false,
): Promise<Ended> {
  const { trace } = experiment.world
  const heap = new HeapMonitor()
  const slice = () => {
    if (heap.nearLimit !== undefined) experiment.halt(heap.nearLimit)
    const left = untilEvent - trace.length
    return left <= 0 || experiment.advance(Math.min(eventsPerSlice, left)) || isEnough()
  }
  try {
    return await job.inSlices(slice, (seconds) => liveLine(experiment, seconds))
  } finally {
    heap.stop()
  }
}

/**
 * Runs an experiment to its end and decides its properties, so that its report is ready. An abort ends
 * either early. The wall time is that of the run alone.
 */
export async function runToVerdict(experiment: Experiment, job: Job): Promise<Ended> {
  return toVerdict(experiment, await runToEnd(experiment, job), job)
}

/** Decides the properties of a finished run, within a second if it was interrupted. */
export async function toVerdict(experiment: Experiment, run: Ended, job: Job): Promise<Ended> {
  if (run.interrupted) {
    const until = performance.now() + verdictTimeoutMs
    while (performance.now() < until && !experiment.decide());
    experiment.leaveUndecided()
    return run
  }
  const { interrupted } = await job.inSlices(
    () => experiment.decide(),
    () => `linearizability: ${experiment.deciding}`,
  )
  if (interrupted) experiment.leaveUndecided()
  return { ...run, interrupted }
}

/** The report of a run. An interruption makes any run inconclusive, so it must not satisfy `expect: inconclusive`. */
export function runReport(experiment: Experiment, { wallSeconds, interrupted }: Ended): RunReport {
  const report = experiment.report(wallSeconds)
  return interrupted && report.asExpected && report.verdict === 'inconclusive'
    ? { ...report, asExpected: false }
    : report
}

function liveLine(
  { world: simulator, plan, chain, decisions }: Experiment,
  seconds: number,
): string {
  const what = chain ? 'blocks' : 'decisions'
  const virtual = (simulator.nowMicros / 1_000_000).toFixed(1)
  const end = secondsText(plan.endMicros)
  const parts =
    plan.until === undefined
      ? [`${virtual} of ${end}`, `${formatInteger(decisions)} ${what}`]
      : [`${formatInteger(decisions)} of ${formatInteger(plan.until)} ${what}`, `${virtual} s`]
  const events = simulator.trace.length
  const speed = `${formatInteger(Math.round(events / seconds))} per second`
  return [...parts, `${formatInteger(events)} events`, speed].join(', ')
}
