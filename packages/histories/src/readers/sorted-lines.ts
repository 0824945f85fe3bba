/**
 * A user may have sorted a log by its timestamps, which puts events with equal timestamps in an arbitrary order. Such a
 * file looks like a log that was written in order, so a violation stands only if the timestamps alone show it.
 */
import type { RecordedEvent } from './recorded-event.ts'

type LineEvent = Pick<RecordedEvent, 'process' | 'isClient' | 'type' | 'time'>

/** Whether the timestamps never decrease, and only the lines say that some operation ended before another began. */
export function mayBeSorted(events: Iterable<LineEvent>): boolean {
  let now: number | bigint | undefined
  /** The processes whose operations ended at that time. */
  const ended = new Set<string>()
  let hasTie = false
  for (const { process, isClient, type, time } of events) {
    if (time === undefined || (now !== undefined && time < now)) return false
    if (now === undefined || time > now) ended.clear()
    now = time
    if (!isClient) continue
    if (type !== 'invoke') ended.add(process)
    else if (ended.size > Number(ended.has(process))) hasTie = true
  }
  return hasTie
}

const advice = 'if the lines are in the order of the events, remove the timestamps'

export const restsOnEqualTimes = `the violation depends on the order of lines with equal timestamps, which is arbitrary if the file was sorted; ${advice}`

interface Checked {
  readonly outcome: {
    readonly verdict: 'linearizable' | 'violated' | 'inconclusive'
    readonly states: number
    readonly reason?: string
  }
}

/** Limits the check by timestamps. Coarse timestamps make so many operations concurrent that it may never finish. */
export function maxStatesByTime({ outcome }: Checked): number {
  return 200_000 + 10 * outcome.states
}

/** The result for a history that its lines show to be violated, given its check in the order of its timestamps. */
export function underBothOrders<ByTime extends Checked>(byTime: ByTime) {
  const { verdict, states, reason: why } = byTime.outcome
  if (verdict === 'violated') return byTime
  const reason =
    verdict === 'linearizable'
      ? restsOnEqualTimes
      : `the order of the lines shows a violation, but the file may have been sorted, and the check by its timestamps is undecided (${why}); ${advice}`
  return { ...byTime, outcome: { verdict: 'inconclusive', states, reason } as const }
}
