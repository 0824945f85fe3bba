import { addAll, maxOf } from '@quorate/protocol-api'
import { risingTokens, uniqueTokens } from '../harness/holders/token-order.ts'
import { isClient } from '../harness/message.ts'
import { faultNodes } from '../harness/test-fault.ts'
import type { TestRun } from '../harness/test-run.ts'
import type { TraceEvent } from '../harness/test-trace.ts'
import type { TracedMessage } from '../harness/traced-message.ts'
import type { Operation } from '../history/operations.ts'
import { operationsOf } from '../history/operations.ts'
import type { PropertyResult } from '../messages/workload.ts'
import { servicesOf } from '../messages/workload.ts'
import { idsOf, mentions } from './evidence-ids.ts'
import { type HolderEvidence, holderEvidenceOf } from './holder-evidence.ts'
import { logWords } from './log-words.ts'
import { isControl, isHandshake, isInsideService } from './routine-events.ts'
import { type Silence, silencesIn } from './silent-hosts.ts'
import { sqlSteps } from './sql-steps.ts'

/** The events of a test that explain its violation, by their numbers in the trace. */
export interface CausalEvents {
  /** Those in which the violation shows. */
  readonly witnesses: ReadonlySet<number>
  /** Those that serve the operations of the violation. */
  readonly ofEvidence: ReadonlySet<number>
  /** Those that are folded last: these operations' SQL, the mentions of their ids, the faults that matter, and the steps of `silences`. */
  readonly preferred: ReadonlySet<number>
  /** The hosts that had fallen silent before the violation showed. */
  readonly silences: readonly Silence[]
  /** Those and all others that may matter: other requests, faults, and what the nodes have logged. */
  readonly causes: ReadonlySet<number>
  /** The last event of a node that has failed, if one has. */
  readonly failure: number | undefined
  /** The last event that may matter. */
  readonly end: number
}

/** An operation is followed through this many events. A consensus library's heartbeats would never end the chain. */
const maxEventsPerOperation = 40
const maxEventsAfterReply = 8
/** A shrunk run needs all its requests. In a longer one, only those of the violation are followed. */
const maxOtherOperations = 8
const maxExchanges = 6
const maxLogLines = 12
const maxSparseMessages = 16
/** Of the events that mention an id, this many of each kind are kept, and this many in all. */
const [maxMentionsPerKind, maxMentions] = [3, 12]
/** A mention is shown with the exchange before it and the exchange after it, if there is room. */
const eventsAroundMention = 2
const maxExchangesAfterFault = 2
const maxExplainedCrashes = 2
/** A shrunk run needs each of its faults, and seldom has more than this. */
const maxPreferredFaults = 4

/**
 * A program's state is not known, so its messages are followed instead: forwards from each request, and backwards from
 * each reply.
 * @param evidence the operations that show the violation, if any
 * @param isSufficient whether they are known to fail alone, so that nothing after them matters
 */
export function causalEvents(
  run: TestRun,
  violation: PropertyResult,
  evidence: readonly Operation[],
  isSufficient = false,
): CausalEvents {
  const ofHolders = holderEvidenceOf(run, violation.name)
  if (ofHolders) return causesOfHolders(run, ofHolders)
  const { events } = run.trace
  const { history } = run.clients
  const causeOf = causesIn(run)
  const failed = run.failure && events.findLastIndex(({ who }) => who === run.failure?.node)
  const { end, lastFinal } = endOf(run, evidence, isSufficient)
  const follow = (operation: Operation) => {
    const [from, to] = spanOf(run, operation)
    const last = Math.min(to, end)
    const chain = operation.completion.type === 'ok' ? chainTo(last, from, causeOf) : []
    // A write may be passed on after its reply, and be lost then.
    const isWrite = !run.workload.readOnly.includes(operation.invocation.f)
    const effects = effectsOf(from, isWrite ? end : last, events, causeOf)
    const afterReply = effects.filter((event) => event > last).slice(0, maxEventsAfterReply)
    // The chain goes back only to the timer of a client's last retry, so it lacks the error that caused the retry.
    const errors = run.connections ? lastErrorOf(operation.invocation.node, from, last, events) : []
    return [...effects.filter((event) => event <= last), ...afterReply, ...chain, ...errors]
  }
  const isEvidence = ({ invocation }: Operation) =>
    evidence.some((one) => one.invocation.index === invocation.index)
  // A request after the plan's matters only if it was under way when a node failed.
  const planned = new Set(run.plan.requests.map((one) => run.clients.invokedMicros.get(one)))
  const mayMatter = ({ invocation, completion }: Operation) =>
    planned.has(invocation.timeMicros) ||
    (run.failure !== undefined && completion.index === invocation.index)
  const others = operationsOf(history).filter((one) => mayMatter(one) && !isEvidence(one))
  const blamed = failed === undefined || failed < 0 ? [] : [failed]
  const ofEvidence = new Set([
    ...evidence.flatMap(follow),
    ...blamed.flatMap((event) => chainTo(event, 0, causeOf)),
  ])
  const replies = evidence.flatMap((one) =>
    one.completion.type === 'ok' ? [spanOf(run, one)[1]] : [],
  )
  const mentioning = mentionsOf(run, violation, evidence, causeOf, end)
  const interrupted = interruptedWork(run, violation, [...ofEvidence, ...mentioning], causeOf, end)
  const silences = isSufficient || run.failure ? [] : silencesIn(run, end)
  const ofSilences = silences.flatMap(({ steps }) => steps)
  const ofSql = sqlSteps(run, evidence, follow, fewFaults(events, end)).filter((one) => one <= end)
  const causes = new Set([
    ...ofEvidence,
    ...ofSql,
    ...mentioning.flatMap((event) => around(event, end, events, causeOf)),
    ...interrupted,
    ...ofSilences,
    ...(others.length <= maxOtherOperations ? others.flatMap(follow) : []),
    ...(lastFinal ? follow(lastFinal) : []),
    ...faultsAndLogs(events.slice(0, end + 1)),
    ...sparseTraffic(events.slice(0, end + 1), run.plan.endMicros),
  ])
  const witnesses = new Set([...replies, ...blamed])
  const faults = [...faultsBetween(mentioning, events), ...fewFaults(events, end)]
  const preferred = new Set([...ofSql, ...mentioning, ...interrupted, ...faults, ...ofSilences])
  return { witnesses, ofEvidence, preferred, silences, causes, failure: blamed[0], end }
}

/** The start of each fault, if there are only a few. A kill is drawn as the crashes that follow it. */
function fewFaults(events: readonly TraceEvent[], end: number): number[] {
  const starts = [...events.slice(0, end + 1).entries()].filter(
    ([, { fault, isEnd }]) => fault && !isEnd,
  )
  if (starts.length > maxPreferredFaults) return []
  return starts.map(([number]) => (events[number + 1]?.kind === 'crash' ? number + 1 : number))
}

/**
 * The messages, logs and files that mention an id of the operations which a user's own property has returned. The cause is
 * often the work of a background job, to which no chain of messages leads from those operations.
 */
function mentionsOf(
  { trace: { events }, clients, workload }: TestRun,
  { name, detail = '' }: PropertyResult,
  evidence: readonly Operation[],
  causeOf: readonly number[],
  end: number,
): number[] {
  if (!workload.userProperties?.includes(name)) return []
  const ids = idsOf(evidence, operationsOf(clients.history), detail)
  const isRead = (number: number) => {
    const { message } = events[number] as TraceEvent
    return message && isClient(message.from) && workload.readOnly.includes(message.type)
  }
  const counts = new Map<string, number>()
  const found: number[] = []
  for (let number = 0; number <= end && ids.length > 0 && found.length < maxMentions; number += 1) {
    const { message, log, files } = events[number] as TraceEvent
    const sent = message && !isClient(message.from) && !isClient(message.dest) ? message : undefined
    const text = [sent?.type, sent?.fields, log, ...(files?.keys() ?? [])].join(' ')
    if (!ids.some((id) => mentions(text, id))) continue
    const request = events[causeOf[number] ?? -1]?.message
    const isReply = sent !== undefined && request?.from === sent.dest && request.isData
    // A read through a database may take many steps.
    const chain = chainTo(number, 0, causeOf)
    const hasSql = chain.some((one) => events[one]?.message?.sql)
    if (hasSql ? chain.some(isRead) : isReply && chain.slice(0, 4).some(isRead)) continue
    const kind = `${sent?.from} ${isReply ? request.type : sent?.type}`
    counts.set(kind, (counts.get(kind) ?? 0) + 1)
    if ((counts.get(kind) ?? 0) <= maxMentionsPerKind) found.push(number)
  }
  return found
}

/**
 * For a user's own property: what each crashed host was doing, and the replies that it has lost. A job may vanish there
 * without any message that has its id. Of many crashes, those are taken that come soonest after the host's part in
 * the violation.
 * @param involved the events that serve the violation's operations, or mention their ids
 */
function interruptedWork(
  { trace: { events }, workload }: TestRun,
  { name }: PropertyResult,
  involved: readonly number[],
  causeOf: readonly number[],
  end: number,
): number[] {
  const { system, userProperties } = workload
  if (!system || !userProperties?.includes(name)) return []
  const crashes = [...events.slice(0, end + 1).entries()].filter(
    ([, { kind, who }]) => kind === 'crash' && !servicesOf(workload).includes(who),
  )
  const gapBefore = ([number, { who, atMicros }]: (typeof crashes)[number]) => {
    const own = involved.filter((event) => event < number && events[event]?.who === who)
    return own.length > 0 ? atMicros - (events[maxOf(own)] as TraceEvent).atMicros : Infinity
  }
  const nearest = crashes
    .filter((crash) => crashes.length <= maxExplainedCrashes || gapBefore(crash) < Infinity)
    .sort((one, other) => gapBefore(one) - gapBefore(other))
  return nearest.slice(0, maxExplainedCrashes).flatMap(([number, { who }]) => {
    const last = lastWork(events, who, number)
    const inFlight = last.filter((event) => event > number)
    return [number, ...last, ...inFlight.flatMap((event) => around(event, end, events, causeOf))]
  })
}

/** The first fault after each of some events, if it strikes before the next of them. */
function faultsBetween(numbers: readonly number[], events: readonly TraceEvent[]): number[] {
  return numbers.flatMap((from, i) => {
    const at = events
      .slice(from, numbers[i + 1] ?? from)
      .findIndex((one) => one.fault && !one.isEnd)
    return at < 0 ? [] : [from + at]
  })
}

/** An event with its nearest causes and effects. */
function around(
  event: number,
  end: number,
  events: readonly TraceEvent[],
  causeOf: readonly number[],
): number[] {
  return [chainTo(event, 0, causeOf), effectsOf(event, end, events, causeOf)].flatMap((chain) =>
    chain.slice(0, 1 + eventsAroundMention),
  )
}

/** The same for the acquisitions and actions of holders. Each is followed back to the request that it began with. */
function causesOfHolders(
  run: TestRun,
  { property, holders, actions, endMicros = Infinity }: HolderEvidence,
): CausalEvents {
  const { events } = run.trace
  const causeOf = causesIn(run)
  const isKept = (event: number) => event < events.length
  const acquisitions = holders.map(({ acquired }) => acquired.event).filter(isKept)
  const spans = actions
    .map(({ begun, to }) => [begun.event, to.event] as const)
    .filter(([, to]) => isKept(to))
  const witnesses = new Set([...acquisitions, ...spans.map(([, to]) => to)])
  const ofEvidence = new Set([
    ...acquisitions.flatMap((event) => chainTo(event, 0, causeOf)),
    ...spans.flatMap(([from, to]) => [
      ...effectsOf(from, to, events, causeOf),
      ...chainTo(to, from, causeOf),
    ]),
    ...(actions.length > 0 ? afterOutages(events, holders) : []),
  ])
  // A violation by an action or a token is complete at that step. Any other lasts, at most until the end of the run.
  const isOver = actions.length > 0 || property === uniqueTokens || property === risingTokens
  const last = events.findLastIndex(({ atMicros }) => atMicros <= endMicros)
  const end = isOver && witnesses.size > 0 ? maxOf([...witnesses]) : last
  const stale = actions.at(-1)
  const exchanges = stale
    ? lastExchanges(events, stale.holder.host, stale.holder.acquired.event, stale.begun.event)
    : isOver
      ? []
      : holders.flatMap(({ host, acquired }) => lastExchanges(events, host, acquired.event, end))
  const silences = isOver ? [] : silencesIn(run, end)
  const ofSilences = silences.flatMap(({ steps }) => steps)
  const ofFaults = faultsAndLogs(events.slice(0, end + 1))
  const causes = new Set([...ofEvidence, ...exchanges, ...ofSilences, ...ofFaults])
  return {
    witnesses,
    ofEvidence,
    preferred: new Set([...fewFaults(events, end), ...ofSilences]),
    silences,
    causes,
    failure: undefined,
    end: maxOf([...causes], 0),
  }
}

/** The first data of each host whose outage ends between two grants. A late release of the lock is among it. */
function afterOutages(events: readonly TraceEvent[], holders: HolderEvidence['holders']): number[] {
  const [first = 0, second = 0] = holders
    .map(({ acquired }) => acquired.event)
    .sort((a, b) => a - b)
  const left = new Map<string, number>()
  return events.slice(first, second).flatMap((event, i) => {
    const { fault, isEnd, message } = event
    for (const node of fault && isEnd ? faultNodes(fault) : [])
      left.set(`n${node}`, maxExchangesAfterFault)
    const count = left.get(message?.from ?? '') ?? 0
    if (!message?.isData || count === 0 || isControl(event, events)) return []
    left.set(message.from, count - 1)
    return [first + i]
  })
}

/** The last data that a host has sent or received within a range of events, which shows why it behaves as it does. */
function lastExchanges(
  events: readonly TraceEvent[],
  host: string,
  from: number,
  to: number,
): number[] {
  const numbers: number[] = []
  for (
    let number = Math.min(to, events.length - 1);
    number > from && numbers.length < maxExchanges;
    number -= 1
  ) {
    const event = events[number] as TraceEvent
    const { message } = event
    const isOfHost = message?.from === host || message?.dest === host
    if (message?.isData && isOfHost && !isControl(event, events)) numbers.push(number)
  }
  return numbers
}

/** The events from an operation's call to its end. One with an unknown outcome lasts until the end of the run. */
function spanOf(
  { clients: { traceEvents }, trace }: TestRun,
  { invocation, completion }: Operation,
): [from: number, to: number] {
  const hasEnded = completion.type === 'ok' || (completion.type === 'fail' && completion.code !== 0)
  return [
    traceEvents[invocation.index] ?? 0,
    hasEnded ? (traceEvents[completion.index] ?? 0) : trace.events.length - 1,
  ]
}

/**
 * The last event that may matter. A property may name only a lost write. The fault that loses it then comes later, and
 * so does the final request that misses it.
 */
function endOf(
  run: TestRun,
  evidence: readonly Operation[],
  isSufficient: boolean,
): { readonly end: number; readonly lastFinal?: Operation | undefined } {
  const { events } = run.trace
  const last = events.length - 1
  if (!evidence.some(({ completion }) => completion.type === 'ok')) return { end: last }
  const ends = evidence.map((one) => spanOf(run, one)[one.completion.type === 'info' ? 0 : 1])
  if (isSufficient) return { end: Math.min(last, maxOf(ends)) }
  const lastFinal = evidence.some(({ invocation }) => invocation.isFinal)
    ? undefined
    : operationsOf(run.clients.history).findLast(
        ({ invocation, completion }) => invocation.isFinal && completion.type === 'ok',
      )
  const lastFault = events.findLastIndex(({ kind }) => kind === 'fault')
  return {
    end: Math.min(last, maxOf([...ends, lastFault, lastFinal ? spanOf(run, lastFinal)[1] : 0])),
    lastFinal,
  }
}

/**
 * For each event, the event that sent its message or began its asynchronous work; −1 if there is none. What a ready role
 * sends after some work of its own is taken for the reply to the receiver's last data. A database answers the last data
 * of the same session, even if another session's commit has ended the wait.
 */
function causesIn({ trace: { events }, workload }: TestRun): number[] {
  const services = servicesOf(workload)
  const latest = new Map<string, number>()
  const requests = new Map<string, number>()
  const requestOf = ({ from, dest, sentIn, isData, sql }: TracedMessage) => {
    if (sql?.sender === 'server' && sql.kind !== 'notification') return requests.get(sql.session)
    const origin = events[sentIn]
    const isLateReply = isData && origin && isInsideService(origin, services)
    return isLateReply ? requests.get(`${dest} ${from}`) : undefined
  }
  return events.map(({ kind, who, message, work }, number) => {
    const cause =
      (message && requestOf(message)) ??
      message?.sentIn ??
      (work ? latest.get(who) : undefined) ??
      -1
    if (kind === 'deliver' && message?.sql?.sender === 'client')
      requests.set(message.sql.session, number)
    if (kind !== 'lost') latest.set(who, number)
    if (kind === 'deliver' && message?.isData && !services.includes(message.from))
      requests.set(`${message.from} ${who}`, number)
    return cause
  })
}

/** The first events that follow from an event. A message that is sent again unchanged counts once. */
function effectsOf(
  from: number,
  to: number,
  events: readonly TraceEvent[],
  causeOf: readonly number[],
): number[] {
  const found = new Set([from])
  const distinct = new Map<string, number>()
  for (let number = from + 1; number <= to && distinct.size < maxEventsPerOperation; number += 1) {
    if (!found.has(causeOf[number] as number)) continue
    found.add(number)
    const event = events[number] as TraceEvent
    const { kind, message } = event
    const key = message ? keyOf(kind, message) : `${number}`
    if (!isHandshake(event) && !distinct.has(key)) distinct.set(key, number)
  }
  return [...distinct.values()]
}

/** The last reset, refusal or end of a connection that a host gets within a range of events, if any. */
function lastErrorOf(
  host: string,
  from: number,
  to: number,
  events: readonly TraceEvent[],
): number[] {
  const numbers = events.slice(from, to + 1).flatMap((event, i) => {
    const { kind, who, message } = event
    const isReceipt = kind === 'deliver' && who === host && message && !isClient(message.from)
    return isReceipt && !message.isData && !isHandshake(event) ? [from + i] : []
  })
  return numbers.slice(-1)
}

/** The chain of messages that ends in an event. */
function chainTo(last: number, from: number, causeOf: readonly number[]): number[] {
  const chain: number[] = []
  for (let number = last; number >= from && chain.length < maxEventsPerOperation / 2; ) {
    chain.push(number)
    const cause = causeOf[number] ?? -1
    number = cause < number ? cause : -1
  }
  return chain
}

/** If the nodes have told each other only a few different things while there were requests, each of those may matter. */
function sparseTraffic(events: readonly TraceEvent[], endMicros: number): number[] {
  const distinct = new Map<string, number>()
  for (const [number, event] of events.entries()) {
    const { kind, message, atMicros } = event
    if (atMicros > endMicros) break
    if (!message || isHandshake(event) || isClient(message.from) || isClient(message.dest)) continue
    if (!distinct.has(keyOf(kind, message))) distinct.set(keyOf(kind, message), number)
    if (distinct.size > maxSparseMessages) return []
  }
  return [...distinct.values()]
}

function keyOf(kind: TraceEvent['kind'], { from, dest, type, fields }: TracedMessage): string {
  return [kind, from, dest, type, fields].join()
}

/** The last exchange of a host before a fault, and what the host has sent in its last step. */
function lastWork(events: readonly TraceEvent[], host: string, fault: number): number[] {
  const step = events.findLastIndex(({ who }, number) => number < fault && who === host)
  const sent = events.findIndex(({ message }) => message?.isData && message.sentIn === step)
  const before = lastExchanges(events, host, 0, fault).slice(0, eventsAroundMention)
  return sent < 0 ? before : [...before, sent]
}

/** The faults, signals, crashes and restarts, and the last lines that say something new. */
function faultsAndLogs(events: readonly TraceEvent[]): number[] {
  const first = events.findIndex(({ kind }) => kind === 'propose' || kind === 'fault')
  const logged = new Map<string, number>()
  const faults: number[] = []
  const hasCrashed = new Set<string>()
  for (const [number, { kind, who, log, work, fault, isEnd }] of events.entries()) {
    if (fault?.moment !== undefined && !isEnd)
      addAll(faults, lastWork(events, `n${faultNodes(fault)[0]}`, number))
    if (kind === 'crash') hasCrashed.add(who)
    const isRestart = kind === 'start' && hasCrashed.has(who)
    if (kind === 'fault' || kind === 'crash' || isRestart || work === 'terminate')
      faults.push(number)
    const key = log && `${who} ${logWords(log)}`
    if (key && !logged.has(key)) logged.set(key, number)
  }
  const logs = [...logged.values()].filter((number) => number >= first)
  return [...faults, ...logs.slice(-maxLogLines)]
}
