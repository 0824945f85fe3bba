import { DiagramBuilder } from '../../diagram/diagram-builder.ts'
import type { Lane, MessageDiagram } from '../../diagram/message-diagram.ts'
import { maxOf } from '../../model/index.ts'
import { isClient } from '../harness/message.ts'
import type { TestRun } from '../harness/test-run.ts'
import type { TraceEvent } from '../harness/test-trace.ts'
import type { TracedMessage } from '../harness/traced-message.ts'
import type { HistoryEvent } from '../protocol/workload.ts'
import { faultWords, workWords } from './event-words.ts'
import { firstViolation } from './report.ts'
import type { CheckedRun } from './shrink.ts'

/**
 * Draws a run. It leaves out the set-up, messages that repeat earlier ones, and final reads that show nothing.
 * Of a long run it keeps the events from the first that the violation names, and all the others that it names.
 */
export function diagramOfTest({ run, report }: CheckedRun, maxMoments: number): MessageDiagram {
  const { events } = run.trace
  const { history, traceEvents } = run.clients
  const violation = firstViolation(report)
  const evidence = new Set(
    (violation?.events ?? []).flatMap((index) => withCause(events, traceEvents[index] ?? 0)),
  )
  // A final request may be what makes a node fail.
  const firstFinal = run.failure ? -1 : history.findIndex((event) => isRecovery(event, run))
  const finalFrom = traceEvents[firstFinal] ?? events.length
  const relevant = withoutRepeats(
    events,
    violation?.node === undefined || history.length > 0 ? firstOfTest(events) : 0,
    finalFrom,
    // Without a violation only the beginning is drawn.
    violation ? Number.POSITIVE_INFINITY : maxMoments,
  )
  const start = run.failure
    ? relevant.length - maxMoments
    : startOf(events, relevant, evidence, violation !== undefined)
  const first = relevant.length <= maxMoments ? 0 : Math.max(0, start)
  const context =
    run.connections && violation ? contextOf(events, maxOf(evidence, relevant.at(-1) ?? 0)) : []
  const chosen = [
    ...new Set([...context, ...relevant.slice(first, first + maxMoments), ...evidence]),
  ].filter((number) => events[number]?.kind !== 'propose' && number < events.length)
  const shown = [
    ...new Set(
      chosen.flatMap((number) => [...withTimer(events, number), ...restartAfter(events, number)]),
    ),
  ].sort((one, other) => one - other)
  const lanes = lanesOf(
    shown.map((number) => events[number] as TraceEvent),
    run,
  )
  const builder = drawEvents(run, shown, lanes)
  if (violation && shown.length > 0) builder.note('violation', violation.detail ?? violation.name)
  const omitted = `${shown.length} of ${run.trace.length} events are drawn. The set-up and messages that repeat earlier ones are left out.`
  return builder.build(
    violation ? `${violation.name}: violated` : `The beginning of the ${run.workload.name} test`,
    omitted,
  )
}

function drawEvents(
  run: TestRun,
  shown: readonly number[],
  lanes: readonly Lane[],
): DiagramBuilder {
  const { events } = run.trace
  const laneOf = (name: string) =>
    isClient(name) ? lanes.length - 1 : lanes.findIndex((lane) => lane.name === name)
  const builder = new DiagramBuilder(lanes)
  for (const number of shown) {
    const event = events[number] as TraceEvent
    const { atMicros, kind, who, message, fault, isEnd, note, log } = event
    builder.begin(number, atMicros)
    if (fault) builder.note('fault', faultWords(fault, isEnd))
    if (note) builder.note('fault', note)
    if (kind === 'timeout') builder.mark(laneOf(who), 'timeout', workWords(event) ?? 'wakes up')
    if (kind === 'crash') builder.mark(laneOf(who), 'crash', 'is killed')
    if (kind === 'start') builder.mark(laneOf(who), 'restart', 'starts')
    if (log && run.connections)
      builder.mark(laneOf(who), 'output', `logs: ${log.trim().split('\n', 1)[0]}`)
    if (!message) continue
    const { from, dest, type: label, fields: detail, sentIn } = message
    const client = [from, dest].find(isClient)
    const sent = isClient(from) ? builder.now : shown.indexOf(sentIn)
    if (client && run.connections) markCall(builder, laneOf, message)
    else if (run.connections && from === dest) markLocal(builder, laneOf(dest), message)
    else {
      const ends = { fromLane: laneOf(from), toLane: laneOf(dest), ended: builder.now }
      const fate = kind === 'lost' ? 'lost' : 'delivered'
      const arrow = { label, detail, ...ends, sent: sent < 0 ? undefined : sent, copy: false }
      builder.add({ ...arrow, fate, ...(client && { client }) })
    }
  }
  return builder
}

const maxContextEvents = 6

/** A system's traffic is dense, so the cause of a violation lies far back: in the last faults, the lost writes, and the log lines that followed. */
function contextOf(events: readonly TraceEvent[], end: number): number[] {
  const numbers = Array.from({ length: Math.min(end, events.length) }, (_, number) => number)
  const starts = numbers.filter((number) => events[number]?.fault && !events[number].isEnd)
  const since = numbers.slice(starts.slice(-maxContextEvents)[0] ?? end)
  const faults = since.filter((number) => events[number]?.fault)
  const lostWrites = since.filter((number) => events[number]?.note).slice(-maxContextEvents)
  const logged = since.filter((number) => events[number]?.log)
  const distinct = new Map(logged.toReversed().map((number) => [events[number]?.log, number]))
  return [
    ...faults,
    ...lostWrites,
    ...[...distinct.values()].sort((one, other) => one - other).slice(0, maxContextEvents),
  ]
}

/** Of a system's final requests, only the last attempt is marked as final. */
function isRecovery(
  { isFinal, type, timeMicros }: HistoryEvent,
  { connections, plan }: TestRun,
): boolean {
  return isFinal ?? (connections !== undefined && type === 'invoke' && timeMicros > plan.endMicros)
}

/** An event that no other host has sent, such as a timeout, has no arrow. */
function markLocal(builder: DiagramBuilder, lane: number, { type, fields }: TracedMessage): void {
  builder.mark(
    lane,
    'output',
    type === 'timeout' ? `gives up on connection ${fields}` : `receives ${type} locally: ${fields}`,
  )
}

/** In a system, a request is the call of a function on a client's host, and no message. */
function markCall(
  builder: DiagramBuilder,
  laneOf: (name: string) => number,
  message: TracedMessage,
): void {
  const { from, dest, type, fields } = message
  const value = fields.replace(
    /^(request|result) (null|\{\})?|^code \d+, text |, refused true$/g,
    '',
  )
  if (type === 'init' || type === 'init_ok')
    builder.mark(
      laneOf(isClient(from) ? dest : from),
      'output',
      type === 'init' ? 'loads its program' : 'is ready',
    )
  else if (isClient(from)) builder.mark(laneOf(dest), 'command', `calls ${type} ${value}`.trimEnd())
  else if (type === 'error') builder.mark(laneOf(from), 'reply', `fails with ${value}`)
  else
    builder.mark(
      laneOf(from),
      'reply',
      `returns ${value && `${value} `}from ${type.replace(/_ok$/, '')}`,
    )
}

/** A cluster that never recovers has its evidence in the final operations. What led to that began with the last fault. */
function startOf(
  events: readonly TraceEvent[],
  relevant: readonly number[],
  evidence: ReadonlySet<number>,
  isViolated: boolean,
): number {
  const first = relevant.findIndex((number) => evidence.has(number) || evidence.has(number - 1))
  if (first >= 0 || !isViolated) return first
  return relevant.findLastIndex((number) => events[number]?.fault && !events[number].isEnd)
}

function firstOfTest(events: readonly TraceEvent[]): number {
  return events.findIndex(({ kind }) => kind === 'propose' || kind === 'fault')
}

function withoutRepeats(
  events: readonly TraceEvent[],
  from: number,
  to: number,
  maxCount: number,
): number[] {
  const seen = new Set<string>()
  const numbers: number[] = []
  for (let number = Math.max(0, from); number < Math.min(to, events.length); number += 1) {
    const { kind, message } = events[number] as TraceEvent
    if (kind === 'timeout' || kind === 'propose' || message?.isAcknowledgement) continue
    const isBetweenServers = message && !isClient(message.from) && !isClient(message.dest)
    const content = isBetweenServers
      ? [kind, message.from, message.dest, message.type, message.fields].join(' ')
      : `${number}`
    if (!seen.has(content)) numbers.push(number)
    if (numbers.length >= maxCount) break
    seen.add(content)
  }
  return numbers
}

/** An event of a client, and for a reply the event in which the node sent it. */
function withCause(events: readonly TraceEvent[], number: number): number[] {
  const { kind, who, message } = events[number] ?? {}
  if (kind !== 'propose') return message ? [message.sentIn, number] : []
  const arrival = events.findIndex((event, index) => index > number && event.message?.from === who)
  return arrival < 0 ? [] : [arrival]
}

/** An event, and before it the timer that sent its message. */
function withTimer(events: readonly TraceEvent[], number: number): number[] {
  const sentIn = events[number]?.message?.sentIn
  return sentIn !== undefined && events[sentIn]?.kind === 'timeout' ? [sentIn, number] : [number]
}

/** A node that is drawn as killed must be drawn as started again. */
function restartAfter(events: readonly TraceEvent[], number: number): number[] {
  const { kind, who } = events[number] as TraceEvent
  if (kind !== 'crash') return []
  const start = events.findIndex(
    (one, index) => index > number && one.kind === 'start' && one.who === who,
  )
  return start < 0 ? [] : [start]
}

function lanesOf(events: readonly TraceEvent[], { plan, workload: { system } }: TestRun): Lane[] {
  const { nodeIds } = plan.settings
  const names = new Set(events.flatMap(({ who, message }) => [who, message?.from ?? '']))
  const services = [...names].filter(
    (name) => name !== '' && !isClient(name) && !nodeIds.includes(name),
  )
  const servers = [...nodeIds.filter((name) => names.has(name)), ...services.sort()]
  const lanes = servers.map((name): Lane => ({ name, label: name, role: 'node' }))
  return system ? lanes : [...lanes, { name: 'clients', label: 'c', role: 'client' }]
}
