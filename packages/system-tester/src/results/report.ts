import { percentText } from '@quorate/primitives/quantity'
import { microsPerSecond } from '@quorate/protocol-api'
import { examined, judge } from '@quorate/protocol-api/contract/verdict'
import type { LostWrite } from '../harness/fault-injector.ts'
import { withoutLateReplies } from '../harness/late-replies.ts'
import { isAnswerAboutState } from '../harness/minority-outages.ts'
import type { Restart } from '../harness/restored-data.ts'
import type { TestSettings } from '../harness/settings.ts'
import type { TestRun } from '../harness/test-run.ts'
import { propertyFinding, propertyResult } from '../history/properties.ts'
import { errorCodes } from '../maelstrom/errors.ts'
import type { HistoryEvent, PropertyResult, WorkloadResult } from '../messages/workload.ts'
import { departuresFromPlan, faultsAsTheyWere, outagesPastLimit } from './departures.ts'
import { withoutFullStop } from './event-words.ts'
import { exceptionsIn, type LoggedException } from './exceptions.ts'
import { holderProperties } from './holder-properties.ts'
import { hungRequestOf } from './hung-requests.ts'
import {
  followsProtocol,
  keepsRunning,
  keepsRunningOrRestarts,
  runProperties,
} from './run-properties.ts'
import { settlingAdvice } from './settling-advice.ts'
import type { TestProperty } from './test-property.ts'

interface OperationCounts {
  readonly invoked: number
  readonly ok: number
  readonly fail: number
  readonly info: number
}

/** The result of one run. */
export interface TestReport extends Omit<WorkloadResult, 'properties'> {
  readonly seed: number
  readonly verdict: PropertyResult['verdict']
  readonly properties: readonly TestProperty[]
  readonly testSeconds: number
  readonly operations: OperationCounts & {
    readonly byFunction: { readonly [f: string]: OperationCounts }
  }
  /**
   * The numbers of messages. `servers` counts the messages that involve no client. `perOperation` is `servers` divided
   * by the number of all invocations, as in Maelstrom.
   */
  readonly messages: {
    readonly clients: number
    readonly servers: number
    readonly perOperation: number
  }
  /** The faults of the plan. One that the end of the run has cut short has the duration that it really had. */
  readonly faults: readonly string[]
  /**
   * The faults that had no effect, because their trigger did not fire or the message that they target was not in
   * flight.
   */
  readonly missedFaults: readonly string[]
  /** The writes that were lost or torn by a power loss. */
  readonly lostWrites: readonly LostWrite[]
  /** What each Redis came back with after a restart. */
  readonly restarts: readonly Restart[]
  /** For each `sometimes` assertion of the nodes, whether it held at least once in this run. */
  readonly sometimes: { readonly [name: string]: boolean }
  /** The first few exceptions that each node logged. An exception is not a violation by itself. */
  readonly exceptions: readonly LoggedException[]
  /**
   * Warnings about things that are not violations by themselves, such as the use of an address that is not a host of
   * the system.
   */
  readonly warnings: readonly string[]
  /**
   * The nodes that seem to hang. Each of them got a request at the time `sinceSeconds`, and has printed nothing since.
   * A silent node is not a violation by itself.
   */
  readonly silentNodes: readonly { readonly node: string; readonly sinceSeconds: number }[]
}

const maxExceptionsPerNode = 10

export function testReportOf(run: TestRun): TestReport {
  return reportOf(run, false)
}

function reportOf(run: TestRun, isStoredPlan: boolean): TestReport {
  const { plan, failure, messageCounts, connections } = run
  const ofSystem = run.supervisor.supervisedHosts > 0 ? keepsRunningOrRestarts : keepsRunning
  const ofNodes = connections ? ofSystem : followsProtocol
  const judged = run.clients.history.filter(({ isFresh }) => !isFresh)
  // Probes fail until the cluster has recovered, which says nothing about its availability.
  const history = judged.filter(({ isFinal }) => !(isFinal && run.workload.probes))
  const timely = withoutLateReplies(history)
  const operations = {
    ...countsOf(history),
    byFunction: Object.fromEntries(
      [...byFunctionOf(history)].map(([f, events]) => [f, countsOf(events)]),
    ),
  }
  const messages = {
    ...messageCounts,
    perOperation: messageCounts.servers / Math.max(1, operations.invoked),
  }
  const fatal = fatalViolation(run, ofNodes)
  const result: Omit<WorkloadResult, 'properties'> & { properties: readonly TestProperty[] } = fatal
    ? { properties: [fatal] }
    : run.workload.check(judged, plan.settings)
  const properties: readonly TestProperty[] = fatal
    ? result.properties
    : [
        propertyResult(ofNodes, examined(messages.clients + messages.servers, 'message')),
        ...result.properties,
        ...holderProperties(run),
        ...(plan.isFurtherRun || (run.holders && result.properties.length === 0)
          ? []
          : missingEvidence(result, isStoredPlan)),
        ...availability(timely, plan.settings),
        ...(plan.settings.concurrency > 0 && !plan.isFurtherRun
          ? [eachFunctionSucceeds(run, timely, isStoredPlan)]
          : []),
        ...runProperties(run),
        ...passMarks(plan.settings, messages.perOperation, result),
      ]
  const verdict = worstVerdict(properties)
  return {
    seed: plan.seed,
    verdict,
    ...result,
    properties,
    testSeconds: run.timeline.testMicros / microsPerSecond,
    operations,
    messages,
    faults: faultsAsTheyWere(run),
    missedFaults: run.injector.missed,
    lostWrites: run.injector.lostWrites,
    restarts: run.restored.restarts,
    sometimes: Object.fromEntries(run.facts.sometimes),
    exceptions: [...run.nodes.values()].flatMap(({ name, log }) =>
      exceptionsIn(name, log).slice(0, maxExceptionsPerNode),
    ),
    warnings: [...departuresFromPlan(run, isStoredPlan), ...warningsOf(run, properties)],
    silentNodes: failure || connections ? [] : silentNodesOf(run),
  }
}

function warningsOf(run: TestRun, properties: readonly TestProperty[]): string[] {
  const { connections, failure } = run
  const isViolated = worstVerdict(properties) === 'violated'
  const hasServed = run.clients.history.some(({ type }) => type === 'ok')
  const isInDoubt = run.finalRounds.gaveUp && worstVerdict(properties) !== 'held'
  return [
    isViolated || isInDoubt ? settlingAdvice(run, properties) : undefined,
    hasServed || !isViolated ? hungRequestOf(run) : undefined,
    ...(isViolated ? outagesPastLimit(run) : []),
    ...run.warnings,
    ...(connections?.wrongPorts ?? []),
    // Many programs do without an optional package.
    ...(isViolated ? run.incidents.missingModules : []),
    // Half-open connections are common after a power loss, and matter only as a possible cause of a violation.
    ...(isViolated && !failure ? (connections?.halfOpen ?? []) : []),
  ].filter((sentence) => sentence !== undefined)
}

function byFunctionOf(history: readonly HistoryEvent[]): Map<string, HistoryEvent[]> {
  const byFunction = new Map<string, HistoryEvent[]>()
  for (const event of history) {
    const events = byFunction.get(event.f)
    if (events) events.push(event)
    else byFunction.set(event.f, [event])
  }
  return byFunction
}

/** A violation that makes the history worthless, so that nothing else is judged. */
function fatalViolation(
  { failure, connections, clients, injector, plan }: TestRun,
  ofNodes: string,
): TestProperty | undefined {
  // A run that a node cut short has open operations and no final reads.
  if (failure) {
    const { property: name = ofNodes, text: detail, node, isSlowToFind } = failure
    return {
      name,
      verdict: 'violated',
      detail,
      node,
      ...(isSlowToFind && { isNotShrinkable: true }),
    }
  }
  const history = withoutLateReplies(clients.history)
  const first = history.find(({ type }) => type !== 'invoke')
  if (plan.isFurtherRun) return undefined
  if (!connections || !first || history.some(({ type }) => type === 'ok')) return undefined
  if (first.timeMicros >= (injector.struck[0]?.atMicros ?? Number.POSITIVE_INFINITY))
    return undefined
  const when = injector.struck.length > 0 ? 'not even before a fault' : 'although no fault struck'
  const detail = `no request ever succeeded, ${when}. The first was ${first.f} on ${first.node}, which ended with ${first.error}`
  return {
    name: eachKindSucceeds,
    verdict: 'violated',
    detail,
    node: first.node,
    events: [first.index],
    isNotShrinkable: true,
  }
}

function silentNodesOf({ nodes }: TestRun): TestReport['silentNodes'] {
  return [...nodes.values()].flatMap(({ name: node, silentSinceMicros: micros }) =>
    micros === undefined ? [] : [{ node, sinceSeconds: micros / microsPerSecond }],
  )
}

export function worstVerdict(properties: readonly PropertyResult[]): PropertyResult['verdict'] {
  return judge(properties.map(propertyFinding)).verdict
}

const workloadIsExercised = 'the workload is exercised'
export const eachKindSucceeds = 'each kind of operation succeeds at least once'
/** The flags that make a run longer do not go with a stored plan. */
const remedyForPlan = 'add requests to the plan, or run the test without --plan'

/** A shrunk plan may need no request to fail. After a fix, it is judged by its faults and final operations alone. */
export function reportOfStoredPlan(run: TestRun): TestReport {
  const report = reportOf(run, true)
  if (run.plan.requests.length > 0 || firstViolation(report)) return report
  const ofWorkload = run.workload.check(run.clients.history, run.plan.settings).properties
  const needRequests = [
    workloadIsExercised,
    eachKindSucceeds,
    ...ofWorkload.map(({ name }) => name),
  ]
  const properties = report.properties.filter(
    ({ name, verdict }) => verdict !== 'inconclusive' || !needRequests.includes(name),
  )
  return { ...report, verdict: worstVerdict(properties), properties }
}

/** Only the workload's properties are evidence: a node that merely acknowledges requests has all the others. */
function missingEvidence({ properties }: WorkloadResult, isStoredPlan: boolean): TestProperty[] {
  const remedy = isStoredPlan ? remedyForPlan : 'raise --for or --rate'
  const detail = `no reply put a property of the workload to the test; check that the nodes store what they acknowledge, or ${remedy}`
  const { verdict, because } = judge(properties.map(propertyFinding), detail)
  return because === detail ? [{ name: workloadIsExercised, verdict, detail }] : []
}

export function firstViolation({ properties }: TestReport): TestProperty | undefined {
  return properties.find(({ verdict }) => verdict === 'violated')
}

function countsOf(events: readonly HistoryEvent[]): OperationCounts {
  const counts = { invoke: 0, ok: 0, fail: 0, info: 0 }
  for (const { type } of events) counts[type] += 1
  const { invoke: invoked, ...completions } = counts
  return { invoked, ...completions }
}

/** Without this, a node that does nothing would violate nothing. */
function eachFunctionSucceeds(
  run: TestRun,
  timely: readonly HistoryEvent[],
  isStoredPlan: boolean,
): TestProperty {
  const name = eachKindSucceeds
  const byFunction = byFunctionOf(timely)
  const remedy = (flags: string) => (isStoredPlan ? remedyForPlan : `raise ${flags}`)
  if (byFunction.size === 0)
    return { name, verdict: 'inconclusive', detail: `no operation was invoked; ${remedy('--for')}` }
  for (const [f, events] of byFunction) {
    const { ok, invoked } = countsOf(events)
    const last = events.at(-1)
    if (ok > 0 || !last) continue
    const isLate = run.clients.history[last.index]?.type === 'ok'
    const detail = `none of ${invoked} ${f} operations succeeded${isLate ? ' in time' : ''}; the last one, on ${last.node}, ended with ${withoutFullStop(last.error)}`
    const isRejected =
      last.code === errorCodes['not-supported'] || last.code === errorCodes['malformed-request']
    const { length: answered } = events.filter(isAnswerAboutState)
    if (answered > 0 && !isRejected) {
      const unlucky = `${detail}. ${answered} failed because of what the key held, which may be chance: ${remedy('--for or --rate')}`
      return { name, verdict: 'inconclusive', detail: unlucky, needsOneSeed: true }
    }
    const [firstFault] = run.injector.struck
    if (firstFault && !isRejected) {
      const early = events.find(({ type }) => type !== 'invoke')
      const starved =
        early && early.timeMicros < firstFault.atMicros
          ? `${detail}. The first one ended with ${early.error} before any fault: --log-stderr shows what the nodes print`
          : `${detail}. The faults may have left no time for it: ${remedy('--for or --fault-interval')}`
      return { name, verdict: 'inconclusive', detail: starved, needsOneSeed: true }
    }
    return {
      name,
      verdict: 'violated',
      detail,
      node: last.node,
      events: [last.index],
      isNotShrinkable: true,
    }
  }
  const undecided = isStoredPlan ? whyKindIsUntried(run) : undefined
  const result = propertyResult(name, examined(byFunction.size, 'kind'), undefined, undecided)
  return { ...result, needsOneSeed: true }
}

/** A busy client skips requests, and a shrunk plan may have only one of a kind. */
function whyKindIsUntried({ plan, clients }: TestRun): string | undefined {
  const sent = new Set(clients.history.map(({ f }) => f))
  const unsent = plan.requests.find(({ f }) => !sent.has(f))
  return (
    unsent &&
    `no ${unsent.f} request of the plan was sent, since its client was busy: add one to the end of the plan’s requests, with a later atMicros`
  )
}

function availability(
  history: readonly HistoryEvent[],
  { availability: share }: TestSettings,
): TestProperty[] {
  if (share === undefined) return []
  const name =
    share === 1
      ? 'every operation succeeds'
      : `${percentText(share, { maxDecimals: 4 })} of the operations succeed`
  const { ok, invoked } = countsOf(history)
  const first = history.find(({ error }) => error !== undefined)
  if (!first || ok >= share * invoked) return [propertyResult(name, examined(invoked, 'operation'))]
  const detail = `${invoked - ok} of ${invoked} did not; the first was ${first.f} on ${first.node}, which ended with ${first.error}`
  return [
    {
      name,
      verdict: 'violated',
      detail,
      events: [first.index],
      ...(share < 1 && { isNotShrinkable: true }),
    },
  ]
}

function passMarks(
  settings: TestSettings,
  messagesPerOperation: number,
  { stableLatenciesMs }: WorkloadResult,
): TestProperty[] {
  const marks = [
    ['messages per operation', '', settings.maxMessagesPerOperation, messagesPerOperation],
    ['median stable latency', ' ms', settings.maxMedianLatencyMs, stableLatenciesMs?.['0.5']],
    ['max stable latency', ' ms', settings.maxLatencyMs, stableLatenciesMs?.['1']],
  ] as const
  return marks.flatMap(([what, unit, mark, measured]): TestProperty[] => {
    if (mark === undefined) return []
    const name = `${what}: at most ${mark}${unit}`
    if (measured === undefined)
      return [{ name, verdict: 'inconclusive', detail: 'this run has no stable latencies' }]
    if (measured <= mark) return [propertyResult(name, examined(1, 'measurement'))]
    return [
      {
        name,
        verdict: 'violated',
        detail: `it was ${Number(measured.toFixed(2))}${unit}`,
        isNotShrinkable: true,
      },
    ]
  })
}
