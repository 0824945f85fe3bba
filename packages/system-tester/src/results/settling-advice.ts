import { secondsText } from '@quorate/primitives/quantity'
import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import type { TestRun } from '../harness/test-run.ts'
import { isOk, operationsOf } from '../history/operations.ts'
import { errorCodes } from '../maelstrom/errors.ts'
import { canonicalText, type Json } from '../messages/json.ts'
import { type PropertyResult, servicesOf } from '../messages/workload.ts'
import { eventuallyOneLeader, lockIsAcquiredAgain } from './holder-evidence.ts'
import { isControl } from './routine-events.ts'
import { everyClientIsServed } from './run-properties.ts'
import { silencesIn } from './silent-hosts.ts'

const seconds = (micros: Micros) => secondsText(micros, { decimals: 0 })

/** The last rounds of final requests are 30 s apart, so this includes a whole wait between two of them. */
const recentMicros = 60 * microsPerSecond

/** For a run that has not held: how the length of its waits may have decided that. */
export function settlingAdvice(
  run: TestRun,
  properties: readonly PropertyResult[],
): string | undefined {
  const { finalRounds, timeline, failure, workload } = run
  const { heldMicros, waitedMicros, gaveUp } = finalRounds
  const violations = properties.filter(({ verdict }) => verdict === 'violated')
  // The fresh requests come only once the second look has held.
  if (run.fresh.hasBegun) return undefined
  if (heldMicros !== undefined) {
    const when =
      waitedMicros === undefined
        ? 'while it then waited'
        : `after a further wait of ${seconds(waitedMicros)}`
    const fact = `everything held at ${seconds(heldMicros)}, and the run failed only ${when}`
    if (workload.system?.settleMicros) return `${fact}. The wait is never shorter than settleMs`
    return !failure && !run.holders?.deferred.length && hasOnlyLostData(run, heldMicros)
      ? `${fact}. If your data is meant to expire, give settleMs: 0 in the system's file`
      : fact
  }
  const mayHelp = gaveUp && !failure && mayAllEnd(run, violations) && wasStillWorking(run)
  return mayHelp
    ? `the run gave up waiting at ${seconds(timeline.testMicros)}. If the system can take longer to settle after the faults, say how long with settleMs in its file`
    : undefined
}

/** Whether a later round could undo all these violations. No wait undoes what is already in the history. */
function mayAllEnd(run: TestRun, violations: readonly PropertyResult[]): boolean {
  const { workload, clients } = run
  const eventual = [everyClientIsServed, eventuallyOneLeader, lockIsAcquiredAgain]
  const namesFinal = ({ name, events = [] }: PropertyResult) =>
    workload.userProperties?.includes(name) && events.some((one) => clients.history[one]?.isFinal)
  const others = violations.filter((one) => !eventual.includes(one.name) && !namesFinal(one))
  if (others.length === 0) return true
  // A later round would make the final operations so far ordinary ones.
  const history = clients.history.map(({ isFinal: _, ...event }) => event)
  try {
    const { properties } = workload.check(history, run.plan.settings)
    return others.every(({ name }) =>
      properties.some((one) => one.name === name && one.verdict !== 'violated'),
    )
  } catch {
    // A user's property may rely on finding a final operation, and then it depends on that operation.
    return true
  }
}

/** Whether the final replies were still changing, a host was waiting for a long timer, or the hosts were busy by themselves. */
function wasStillWorking(run: TestRun): boolean {
  const { trace, timeline, nodes, clients, workload } = run
  const { events } = trace
  const hasChanged = finalReplies(run).some(
    ([before, now]) => canonicalText(before) !== canonicalText(now),
  )
  // Only a busy system has more events than the trace keeps.
  if (hasChanged || trace.length > events.length) return true
  const sinceMicros = timeline.testMicros - recentMicros
  const recent = events.filter(({ atMicros }) => atMicros >= sinceMicros)
  const hasLongTimer = [...nodes.values()].some(
    ({ name, hasTimer }) =>
      hasTimer &&
      !servicesOf(workload).includes(name) &&
      !recent.some(({ kind, who, work }) => kind === 'timeout' && !work && who === name),
  )
  if (hasLongTimer) return true
  const calls = operationsOf(clients.history).filter(
    ({ completion }) =>
      completion.code !== errorCodes.timeout && completion.timeMicros >= sinceMicros,
  )
  const isWithinCall = (micros: Micros) =>
    calls.some((one) => one.invocation.timeMicros <= micros && micros <= one.completion.timeMicros)
  const isBusy = recent.some(
    (event) =>
      event.message?.isData && !isWithinCall(event.message.sentMicros) && !isControl(event, events),
  )
  // A host that has stopped its work explains the violation, whatever heartbeats go on.
  return isBusy && silencesIn(run, events.length - 1).length === 0
}

/** Whether the final replies have lost values since that time, and gained none, as they do when data expires. */
function hasOnlyLostData(run: TestRun, heldMicros: Micros): boolean {
  const pairs = finalReplies(run, heldMicros).map((replies) => replies.map(valuesIn))
  const hasGained = pairs.some(([before = [], now = []]) => !isContained(now, before))
  return !hasGained && pairs.some(([before = [], now = []]) => now.length < before.length)
}

/** Each final reply, after the last earlier reply that its client got to the same request by a time. */
function finalReplies({ clients }: TestRun, byMicros = Infinity): [before: Json, now: Json][] {
  const earlier = new Map<string, Json>()
  const pairs: [Json, Json][] = []
  for (const { invocation, completion } of operationsOf(clients.history).filter(isOk)) {
    const request = `${invocation.node} ${invocation.f} ${canonicalText(invocation.value)}`
    const before = earlier.get(request)
    if (invocation.isFinal && before !== undefined) pairs.push([before, completion.value])
    if (!invocation.isFinal && completion.timeMicros <= byMicros)
      earlier.set(request, completion.value)
  }
  return pairs
}

/** A reply says with null, false, 0 or an empty text that something is absent. */
function valuesIn(json: Json | undefined): string[] {
  if (!json) return []
  return typeof json === 'object' ? Object.values(json).flatMap(valuesIn) : [String(json)]
}

/** A value that occurs twice must be there twice. */
function isContained(values: readonly string[], all: readonly string[]): boolean {
  const left = new Map<string, number>()
  for (const value of all) left.set(value, (left.get(value) ?? 0) + 1)
  for (const value of values) left.set(value, (left.get(value) ?? 0) - 1)
  return [...left.values()].every((count) => count >= 0)
}
