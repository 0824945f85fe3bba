import { durationText } from '@quorate/primitives/quantity'
import { maxOf } from '@quorate/protocol-api'
import { longerRunAdvice } from '@quorate/simulator/experiments/verdict/progress'
import type { FinishedRun } from './result-rows.ts'

/** Gives the reason for each verdict other than "held". */
export function verdictNotes(runs: readonly FinishedRun[]): string[] {
  return runs.flatMap((run) => {
    const { verdict, because } = run.outcome.report
    if (verdict === 'held' || !because) return []
    // The advice names a flag of the command line. This page has a button instead.
    const reason = neededSecondsOf(run)
      .map(longerRunAdvice)
      .reduce((text, advice) => text.replace(advice, ''), because)
    return [`The verdict on ${run.title} is “${verdict}” (${reason}).`]
  })
}

/** The duration that would decide every run that was too short for a verdict, or undefined if none was. */
export function advisedSeconds(runs: readonly FinishedRun[]): number | undefined {
  const needed = runs.flatMap(neededSecondsOf)
  return needed.length > 0 ? maxOf(needed) : undefined
}

function neededSecondsOf({ outcome: { report } }: FinishedRun): number[] {
  if (report.verdict !== 'inconclusive') return []
  return report.properties.flatMap(({ neededSeconds }) => neededSeconds ?? [])
}

/** Says where the columns of the table cannot be compared at face value. */
export function resultNotes(runs: readonly FinishedRun[]): string[] {
  return [
    ...faultNotes(runs),
    ...clientNotes(runs),
    ...new Set(runs.flatMap(slowChainNotes)),
    ...new Set(runs.flatMap(missingLatencyNotes)),
  ]
}

function faultNotes(runs: readonly FinishedRun[]): string[] {
  const faults = runs.map(({ outcome }) =>
    JSON.stringify([outcome.faults, outcome.report.byzantine]),
  )
  if (new Set(faults).size <= 1) return []
  const why = runs.some(({ outcome }) => outcome.report.scenario.chaos)
    ? 'Each protocol gets random faults within its own assumptions. For the same faults in every run, choose another entry after “while”, or add faults by hand.'
    : 'A fault may aim at a role, such as the leader, or come after the end of a run. Open a run in the lab to see its faults.'
  return [`These runs have different faults, so their figures do not rank the protocols. ${why}`]
}

function clientNotes(runs: readonly FinishedRun[]): string[] {
  const shapes = new Set(runs.map(({ protocol }) => protocol.shape))
  const hasChainLatency = runs.some(
    ({ protocol, outcome: { report } }) =>
      protocol.shape === 'chain' && report.metrics.latencyMs && report.scenario.awaits !== 'final',
  )
  return [
    ...(shapes.size > 1
      ? ['These protocols do different jobs, so they have different clients.']
      : []),
    ...(hasChainLatency
      ? [
          'A blockchain’s latency ends when a transaction is in a block, which may not be final yet.',
        ]
      : []),
  ]
}

function missingLatencyNotes({ title, outcome }: FinishedRun): string[] {
  if (outcome.report.metrics.latencyMs) return []
  return [`The table shows no latency for ${title}, because no client sent it a request.`]
}

/** The page can speed up only the blocks of the built-in chains, whose parameters it knows. */
function slowChainNotes({ title, protocol, outcome }: FinishedRun): string[] {
  const { blockIntervalMicros = 0 } = protocol
  if (blockIntervalMicros <= outcome.endMicros) return []
  return [
    `${title} makes a block every ${durationText(blockIntervalMicros / 1000)} on average, so this run is too short for it.`,
  ]
}
