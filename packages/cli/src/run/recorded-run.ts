import type { Ended } from '@quorate/jobs/job'
import {
  Experiment,
  type ExperimentOptions,
  type Plan,
  planOf,
  type RecordedRun,
} from '@quorate/simulator/experiments'
import { runToEnd } from '@quorate/simulator/run/run-to-end'
import type { TraceEvent } from '@quorate/simulator/simulation'
import { exitCodes } from '../exit-codes.ts'
import { untilInterrupted } from '../process/terminal-job.ts'
import { eventNamesOfPlan, eventText } from './event-text.ts'

/** The part of a recording that is replayed. */
export interface Part {
  /** How many events are compared, from the first on. */
  readonly events: number
  /**
   * Whether the run must end there too. The replay then tries to take one more event, which must not
   * exist.
   */
  readonly toEnd: boolean
}

/** All of a recording. */
export function wholeOf({ events, complete }: RecordedRun): Part {
  return { events, toEnd: complete }
}

/** A recording up to and including one of its events. */
export function partUpTo(event: number, recorded: RecordedRun): Part {
  return event === recorded.events - 1 ? wholeOf(recorded) : { events: event + 1, toEnd: false }
}

/** A replay that was the same as the recording. */
export interface Replayed extends Ended {
  readonly experiment: Experiment
}

/**
 * Replays a recording and compares it event for event. It ends at the first difference, and reports that on
 * stderr. Events that were compared are dropped from memory, unless the causes of events are wanted.
 * @returns the exit code, if there was a difference
 */
export async function replayed(
  recorded: RecordedRun,
  part: Part,
  options: ExperimentOptions = {},
): Promise<Replayed | number> {
  const plan = planOf(recorded.scenario)
  return compared(recorded, part, new Experiment(plan, { ...options, recordTrace: true }))
}

/** The same with an experiment that the caller made and did not start. */
export async function compared(
  recorded: RecordedRun,
  { events, toEnd }: Part,
  experiment: Experiment,
): Promise<Replayed | number> {
  const { world: simulator, plan } = experiment
  // A list of steps refers to events that may be long past, so these must be kept.
  const mayForget = !simulator.causes && !plan.steps
  let same = 0
  const isDifferent = (): boolean => {
    const until = Math.min(events, simulator.trace.length)
    while (same < until && isSame(recorded.at(same), simulator.trace.at(same))) same++
    if (mayForget) simulator.trace.forget(same)
    return same < until
  }
  const ended = await untilInterrupted((job) =>
    runToEnd(experiment, job, toEnd ? events + 1 : events, isDifferent),
  )
  const different = isDifferent() || (!ended.interrupted && same < events)
  const longer = same === recorded.events && simulator.trace.length > same && toEnd
  if (!different && !longer) return { ...ended, experiment }
  process.stderr.write(`quorate: ${differenceText(recorded, experiment, same)}\n`)
  return exitCodes.violated
}

function isSame(then: TraceEvent, now: TraceEvent): boolean {
  return (
    then.timeMicros === now.timeMicros &&
    then.kind === now.kind &&
    then.node === now.node &&
    then.peer === now.peer &&
    then.detail === now.detail &&
    then.payload === now.payload
  )
}

function differenceText(
  recorded: RecordedRun,
  { plan, world: simulator }: Experiment,
  event: number,
): string {
  const then = event < recorded.events ? eventText(recorded.at(event), recorded.names) : nothing
  const now = event < simulator.trace.length ? textNow(simulator.trace.at(event), plan) : nothing
  const what = then === now ? `its payload at ${then}` : `now ${now}, recorded ${then}`
  return `the replay differs from the recording at event ${event} (${what}): another version recorded it, or it was changed; --events lists what was recorded`
}

const nothing = 'nothing more'

function textNow(event: TraceEvent, plan: Plan): string {
  return eventText(event, eventNamesOfPlan(plan))
}
