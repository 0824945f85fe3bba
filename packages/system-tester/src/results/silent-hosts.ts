import { timeText } from '@quorate/primitives/quantity'
import { type Micros, maxOf, microsPerSecond } from '@quorate/protocol-api'
import { listText } from '@quorate/protocol-api/text/caption-text'
import { isClient } from '../harness/message.ts'
import type { TestRun } from '../harness/test-run.ts'
import type { TraceEvent } from '../harness/test-trace.ts'
import type { TracedMessage } from '../harness/traced-message.ts'
import { servicesOf } from '../messages/workload.ts'
import { isControl, isSetUp } from './routine-events.ts'

/** A host that has stopped doing something. Such a cause leaves no chain of messages that leads to it. */
export interface Silence {
  readonly sentence: string
  /** The numbers of the events that show it. */
  readonly steps: readonly number[]
}

/** An event with a message between two hosts. */
interface Exchange extends TraceEvent {
  readonly number: number
  readonly message: TracedMessage
  /** The host or the client whose initiative has led to the message. What a host does for others rightly ends with their requests. */
  readonly initiator: string | undefined
}

const minSilenceMicros = 10 * microsPerSecond
/** A host has stopped after this many of its longest intervals. One interval would mistake a backoff for that. */
const maxSilentIntervals = 3
/** The messages that follow each other more closely belong to one round of work. */
const minIntervalMicros = 100_000
const minIntervals = 2
/** A loop that waits for something has no more than two requests, each with its reply. */
const loop = { maxMessages: 4, minRounds: 3 }
const maxSilences = 3
const maxLastSteps = 3

/** The running hosts of a system that had fallen silent by an event. A host that only waits for requests is not among them. */
export function silencesIn(run: TestRun, end: number): Silence[] {
  const { trace, connections, nodes, workload } = run
  if (!connections || trace.length > trace.events.length) return []
  const events = trace.events.slice(0, end + 1)
  const endMicros = events.at(-1)?.atMicros ?? 0
  const all = exchangesIn(events)
  const silences = [...nodes.keys()].flatMap((host) => {
    const isDown = events.findLast(({ who }) => who === host)?.kind === 'crash'
    if (isDown || servicesOf(workload).includes(host)) return []
    const own = all.filter(({ message }) => message.from === host || message.dest === host)
    const isCalled = events.some(
      (event) => event.who === host && isClient(event.message?.from ?? '') && !isSetUp(event),
    )
    const isServer = own.some(({ who, message }) => who === host && message.type === 'connect')
    // A new process owes no answer to a request that the previous process got.
    const start = events.findLastIndex(({ kind, who }) => kind === 'start' && who === host)
    const ofProcess = own.filter(({ number }) => number > start)
    const isRestarted = events.some(({ kind, who }) => kind === 'crash' && who === host)
    return (
      unansweredCaller(host, ofProcess, endMicros) ??
      endOfRounds(host, own, endMicros) ??
      (isCalled || isServer ? undefined : abandonedRequest(host, own, events)) ??
      (isRestarted ? repeatedRequests(host, ofProcess) : undefined) ??
      []
    )
  })
  return silences.slice(0, maxSilences)
}

/** The messages between hosts, without those that only set up or maintain a connection. */
function exchangesIn(events: readonly TraceEvent[]): Exchange[] {
  const initiators: (string | undefined)[] = []
  // A step that gets no data, such as that of a timer, is taken for the continuation of its host's previous step.
  const ofHost = new Map<string, string | undefined>()
  return events.flatMap((event, number) => {
    const { kind, who, message } = event
    const isCall = message !== undefined && isClient(message.from)
    const inherited = message?.isData ? initiators[message.sentIn] : ofHost.get(who)
    const initiator = kind === 'start' || isSetUp(event) ? who : isCall ? message.from : inherited
    initiators.push(initiator)
    if (kind !== 'lost') ofHost.set(who, initiator)
    if (!message || isCall || isClient(message.dest) || message.isAcknowledgement) return []
    return isControl(event, events) ? [] : [{ ...event, number, message, initiator }]
  })
}

/** A server that has stopped answering. */
function unansweredCaller(
  host: string,
  own: readonly Exchange[],
  endMicros: Micros,
): Silence | undefined {
  const last = own.findLast((one) => isDataFrom(host, one))
  const accepted = new Set(
    own.filter(({ who, message }) => who === host && message.type === 'connect').map(connectionOf),
  )
  const request = own.find(
    (one) =>
      last !== undefined &&
      one.number > last.number &&
      one.kind === 'deliver' &&
      one.message.isData &&
      accepted.has(connectionOf(one)),
  )
  if (!last || !request || endMicros - request.atMicros < minSilenceMicros) return undefined
  const { type, from } = request.message
  return {
    sentence: `${sentNothingSince(host, last)}, although it got ${type} from ${from} at ${timeText(request.atMicros)}.`,
    steps: [last.number, request.number],
  }
}

/** A host that sent data again and again by itself, as a worker that polls does, and has stopped. */
function endOfRounds(
  host: string,
  own: readonly Exchange[],
  endMicros: Micros,
): Silence | undefined {
  const sent = own.filter((one) => isDataFrom(host, one))
  const times = sent
    .filter((one) => one.initiator === host)
    .map(({ message }) => message.sentMicros)
  const intervals = times
    .slice(1)
    .map((micros, i) => micros - (times[i] as Micros))
    .filter((micros) => micros >= minIntervalMicros)
  const last = sent.at(-1)
  if (!last || intervals.length < minIntervals) return undefined
  const limitMicros = Math.max(minSilenceMicros, maxSilentIntervals * maxOf(intervals))
  if (endMicros - last.message.sentMicros < limitMicros) return undefined
  const later = own.filter(({ number, who }) => number > last.number && who === host)
  return {
    sentence: `${sentNothingSince(host, last)}.`,
    steps: [last, ...later.slice(1 - maxLastSteps)].map(({ number }) => number),
  }
}

/**
 * A worker whose request was cut off by a fault, and that has never sent such a request again. It need not be silent
 * otherwise: a worker that no longer asks for jobs may still send its heartbeats.
 */
function abandonedRequest(
  host: string,
  own: readonly Exchange[],
  events: readonly TraceEvent[],
): Silence | undefined {
  const endMicros = events.at(-1)?.atMicros ?? 0
  const firstFault = events.findIndex(({ fault }) => fault)
  const lastData = new Map<string, Exchange>()
  const lastOfType = new Map<string, Exchange>()
  const cutOff: [request: Exchange, end: Exchange][] = []
  for (const one of own) {
    const { message, who, number } = one
    const request = lastData.get(connectionOf(one))
    if (message.isData) lastData.set(connectionOf(one), one)
    else if (who === host && request?.message.from === host && number > firstFault)
      cutOff.push([request, one])
    if (isDataFrom(host, one)) for (const type of typesOf(one)) lastOfType.set(type, one)
  }
  const [request, end] =
    cutOff.find(([one]) => typesOf(one).every((type) => lastOfType.get(type) === one)) ?? []
  if (!request || !end || firstFault < 0 || endMicros - end.atMicros < minSilenceMicros)
    return undefined
  const { type, dest, sentMicros } = request.message
  return {
    sentence: `${host} has not sent ${type} to ${dest} since ${timeText(sentMicros)}. That request had no reply when its connection ended at ${timeText(end.atMicros)}.`,
    steps: [request.number, end.number],
  }
}

/** A restarted host that asks the same thing again and again, as when it waits for a lock that its crash has left behind. */
function repeatedRequests(host: string, ofProcess: readonly Exchange[]): Silence | undefined {
  const data = ofProcess.filter(({ kind, message }) => kind === 'deliver' && message.isData)
  const textOf = ({ message }: Exchange) =>
    `${message.from} ${message.type} ${message.fields.replace(/^#\d+/, '')}`
  const texts = new Set(data.slice(-loop.maxMessages).map(textOf))
  const repeated = data.slice(data.findLastIndex((one) => !texts.has(textOf(one))) + 1)
  const requests = repeated.filter((one) => isDataFrom(host, one))
  const [first] = requests
  const isLong = first && (requests.at(-1)?.atMicros ?? 0) - first.atMicros >= minSilenceMicros
  const isOwn = requests.some(({ initiator }) => initiator === host)
  if (!isLong || !isOwn || repeated.length < loop.minRounds * texts.size) return undefined
  const types = listText([...new Set(requests.map(({ message }) => message.type))])
  return {
    sentence: `${host} has only repeated ${types} since ${timeText(first.message.sentMicros)}, and has always got the same reply.`,
    steps: repeated.slice(-loop.maxMessages).map(({ number }) => number),
  }
}

function isDataFrom(host: string, { message }: Exchange): boolean {
  return message.isData && message.from === host
}

/** Several requests may arrive as one message. */
function typesOf({ message }: Exchange): string[] {
  return message.type.split(' + ')
}

/** The fields of a segment begin with the number of its connection. */
function connectionOf({ message }: Exchange): string {
  return /^#\d+/.exec(message.fields)?.[0] ?? ''
}

function sentNothingSince(host: string, { message }: Exchange): string {
  return `${host} has sent nothing since ${timeText(message.sentMicros)}`
}
