import { secondsText } from '@quorate/primitives/quantity'
import { examined } from '@quorate/protocol-api/contract/verdict'
import { probingMicrosOf } from '../harness/backoff.ts'
import { majorityStores } from '../harness/commit-quorums.ts'
import { oneLeaderPerTerm } from '../harness/facts.ts'
import { withoutLateReplies } from '../harness/late-replies.ts'
import { stopsCrashing } from '../harness/system-supervisor.ts'
import type { TestRun } from '../harness/test-run.ts'
import { propertyResult } from '../history/properties.ts'
import type { HistoryEvent } from '../messages/workload.ts'
import { withoutFullStop } from './event-words.ts'
import { faultCoverage } from './fault-coverage.ts'
import { majorityProgress } from './majority-progress.ts'
import type { TestProperty } from './test-property.ts'

export const followsProtocol = 'nodes follow the protocol'
/** The same for a system, whose programs have no protocol to follow. */
export const keepsRunning = 'no process exits or hangs'
export const keepsRunningOrRestarts = 'no process hangs, or exits without being restarted'
export const everyClientIsServed = 'every client is served after the faults'

/** The properties that a run has with any workload, if no node has ended it. */
export function runProperties(run: TestRun): TestProperty[] {
  const { always, leader, confirmations } = run.facts
  const { checked } = run.quorums
  const { supervisor } = run
  const reported = [...(leader === undefined ? [] : [oneLeaderPerTerm]), ...always]
  return [
    ...reported.map((name) =>
      propertyResult(name, examined(confirmations.get(name) ?? 0, 'report')),
    ),
    ...run.facts.replicas.evidence.map(({ name, reports, undecided, needsOneSeed }) => ({
      ...propertyResult(name, examined(reports, 'report'), undefined, undecided),
      ...(needsOneSeed && { needsOneSeed }),
    })),
    ...(checked > 0 ? [propertyResult(majorityStores, examined(checked, 'commit'))] : []),
    ...(supervisor.supervisedHosts > 0
      ? [propertyResult(stopsCrashing, examined(supervisor.supervisedHosts, 'host'))]
      : []),
    ...majorityProgress(run),
    ...progress(run),
    ...eachTypeWorks(run),
    ...eachNodeRecovers(run),
    ...faultCoverage(run),
  ]
}

function progress(run: TestRun): TestProperty[] {
  const { clients, workload, injector } = run
  const name = 'the cluster makes progress after the faults'
  const completions = withoutLateReplies(clients.history).filter(
    ({ isFinal, type }) => isFinal && type !== 'invoke',
  )
  const last = completions.at(-1)
  if (workload.system)
    return workload.system.clients.length > 0 ? [systemProgress(run, completions)] : []
  if (injector.hasLastingCrash)
    return [propertyResult(name, { count: 0, text: 'a --fault has crashed a node permanently' })]
  if (!last) return []
  if (completions.some(({ type }) => type === 'ok'))
    return [propertyResult(name, examined(completions.length, 'final operation'))]
  const what = workload.probes
    ? `no operation succeeded on any node in ${secondsText(probingMicrosOf(run), { maxDecimals: 6 })}`
    : 'no final operation succeeded on any node'
  const detail = `${what}; the last one, on ${last.node}, ended with ${last.error}`
  return [{ name, verdict: 'violated', detail, node: last.node, events: [last.index] }]
}

function systemProgress(run: TestRun, completions: readonly HistoryEvent[]): TestProperty {
  const name = everyClientIsServed
  if (
    completions.length === 0 &&
    run.workload.finalInvocations &&
    run.injector.stayingDown.size > 0
  ) {
    const detail =
      'no client sent the final requests, since the server of each stayed down: raise --clients'
    return { name, verdict: 'inconclusive', detail }
  }
  if (completions.length === 0)
    return propertyResult(name, { count: 0, text: 'the system has no finalRequests' })
  const failed = completions.find(({ type }) => type !== 'ok')
  if (!failed) return propertyResult(name, examined(completions.length, 'final operation'))
  const { node, f, error, index, timeMicros } = failed
  const end = secondsText(timeMicros, { decimals: 0 })
  const detail = `the final ${f} of ${node} was retried until ${end}, and still ended with ${error}`
  return { name, verdict: 'violated', detail, events: [index] }
}

function eachTypeWorks({ fresh, clients }: TestRun): TestProperty[] {
  const name = 'every type of request works again after the faults'
  const { attempts, comparison, failingTypes } = fresh
  if (attempts.size === 0) return []
  if (failingTypes.length === 0) return [propertyResult(name, examined(attempts.size, 'type'))]
  const last = clients.history.at(-1)
  if (!comparison || !last) return []
  const { type, control, isBlamed } = comparison
  const all = `all ${attempts.get(type)?.count} new ${type} requests`
  const some = `${control.successes} of ${control.count} succeeded`
  if (!isBlamed)
    return [propertyResult(name, { count: 0, text: `${all} failed, and without faults ${some}` })]
  const until = secondsText(last.timeMicros, { decimals: 0 })
  const detail = `${all} until ${until} failed, the last with ${withoutFullStop(last.error)}. After the same requests without faults, ${some}`
  return [{ name, verdict: 'violated', detail, events: [last.index] }]
}

function eachNodeRecovers(run: TestRun): TestProperty[] {
  const { catchUp, facts, plan, clients, operator } = run
  if (!catchUp) return []
  const { target, mustAllServe, lagging, notServing, livelocked } = catchUp
  const waited = `${secondsText(probingMicrosOf(run), { maxDecimals: 6 })} after the others had recovered`
  const resultOf = (
    name: string,
    [node]: readonly string[],
    why: (node: string) => string,
    evidence = examined(plan.settings.nodeIds.length, 'node'),
  ): TestProperty => {
    if (node === undefined) return propertyResult(name, evidence)
    const absent = operator.absent.has(node)
      ? '. It was removed, and no node has accepted add_member for it'
      : ''
    return { name, verdict: 'violated', detail: `${node} ${why(node)}${absent}`, node }
  }
  const { replicas } = facts
  const when = livelocked
    ? `and ${livelocked.messages} more messages did not move it, which looks like a livelock`
    : waited
  const behind = (node: string) =>
    replicas.hasReported(node)
      ? `had ${replicas.measure} only index ${replicas.indexOf(node)} of ${target}, ${when}`
      : `had not reported "${replicas.measure}" since its start, ${when}. The others are at index ${target}`
  const hasNothingToCopy = target === 0n || plan.settings.nodeIds.length < 2
  const copies = hasNothingToCopy ? examined(0, 'entry to copy', 'entries to copy') : undefined
  const stuck = livelocked ? [livelocked.node] : lagging
  const lastError = (node: string) =>
    withoutLateReplies(clients.history).findLast((event) => event.node === node)?.error
  const refusing = (node: string) =>
    `served before the faults, but not in the ${waited}; its last operation ended with ${lastError(node)}`
  return [
    ...(target === undefined
      ? []
      : [resultOf('every replica catches up after the faults', stuck, behind, copies)]),
    // After a livelock, the other nodes have not had their full time.
    ...(mustAllServe && !livelocked
      ? [resultOf('every node serves again after the faults', notServing, refusing)]
      : []),
  ]
}
