import { shortened } from '@quorate/primitives/shortened-text'
import { plainValueWords } from '@quorate/properties/specification/request-text'
import { DiagramBuilder } from '@quorate/reports/diagram/diagram-builder'
import type { Lane, MessageDiagram } from '@quorate/reports/diagram/message-diagram'
import { isClient } from '../harness/message.ts'
import { faultNodes, type TestFault } from '../harness/test-fault.ts'
import type { TestRun } from '../harness/test-run.ts'
import type { FileUse, TraceEvent } from '../harness/test-trace.ts'
import type { TracedMessage } from '../harness/traced-message.ts'
import { isObject, parseJson } from '../messages/json.ts'
import { servicesOf } from '../messages/workload.ts'
import { type CausalEvents, causalEvents } from './causal-events.ts'
import { faultWords, workWords } from './event-words.ts'
import { HostNames } from './host-names.ts'
import { logWords } from './log-words.ts'
import { firstViolation } from './report.ts'
import { isCommandTag, isControl, isHandshake, isInsideService, isSetUp } from './routine-events.ts'
import { type CheckedRun, operationsInEvidence } from './shrink.ts'

/** The operations of an explanation have the replies that matter in full. */
const maxReplyLength = 60

/** Draws the last causes of a run's violation, or the beginning of a run without one. Set-up and handshakes are left out. */
export function diagramOfTest(checked: CheckedRun, maxMoments: number): MessageDiagram {
  const { run, report } = checked
  const { events } = run.trace
  const violation = firstViolation(report)
  const services = servicesOf(run.workload)
  const isTold = (event: TraceEvent) =>
    !isSetUp(event) && !isHandshake(event) && !isInsideService(event, services)
  const first = events.findIndex(({ kind }) => kind === 'propose' || kind === 'fault')
  const chosen = violation
    ? [...causalEvents(run, violation, operationsInEvidence(checked)).causes].sort((a, b) => a - b)
    : [...events.keys()].slice(Math.max(0, first), Math.max(0, first) + 20 * maxMoments)
  const told = chosen.filter((number) => isTold(events[number] as TraceEvent))
  const shown = violation ? told.slice(-maxMoments) : told.slice(0, maxMoments)
  const builder = drawEvents(run, shown)
  if (violation && shown.length > 0)
    builder.note(
      'violation',
      new HostNames(run).inDetail(violation.detail ?? violation.name, violation.name),
    )
  return builder.build(
    violation ? `${violation.name}: violated` : `The beginning of the ${run.workload.name} test`,
    `${shown.length} of ${run.trace.length} events are drawn.`,
  )
}

/**
 * Draws events of a test. The calls between the harness and a system's clients are no messages, so each reply is
 * drawn in the step that gives it.
 * @param numbers in ascending order
 * @param causal if given, all events but its causes are marked as routine
 */
export function drawEvents(
  run: TestRun,
  numbers: readonly number[],
  causal?: CausalEvents,
): DiagramBuilder {
  const drawing = new TestDrawing(run, numbers, causal)
  for (const number of numbers) drawing.add(number)
  return drawing.builder
}

class TestDrawing {
  readonly builder: DiagramBuilder
  readonly #events: readonly TraceEvent[]
  readonly #isSystem: boolean
  readonly #nodeIds: readonly string[]
  readonly #powerLosses: readonly TestFault[]
  readonly #services: readonly string[]
  /** The last words of a failed node's last step: `exits`, or none. */
  readonly #failure: string
  readonly #names: HostNames
  readonly #causal: CausalEvents | undefined
  /** The ids of the lanes. All of Maelstrom's clients share one more. */
  readonly #ids: readonly string[]
  /** By event: the index of its moment. */
  readonly #places = new Map<number, number>()
  /** By event of a system's client: the event in which the harness got its reply. */
  readonly #replies = new Map<number, number>()

  constructor(run: TestRun, numbers: readonly number[], causal: CausalEvents | undefined) {
    this.#events = run.trace.events
    this.#isSystem = run.connections !== undefined
    this.#services = servicesOf(run.workload)
    this.#failure = run.failure?.kind === 'exit' ? 'exits' : ''
    this.#names = new HostNames(run)
    this.#causal = causal
    const events = numbers.map((number) => this.#events[number] as TraceEvent)
    const ids = new Set(events.flatMap(({ who, message }) => [who, message?.from ?? '']))
    const { nodeIds } = run.plan.settings
    this.#nodeIds = nodeIds
    this.#powerLosses = run.injector.struck.filter(({ losesPower }) => losesPower)
    const services = [...ids].filter((id) => id !== '' && !isClient(id) && !nodeIds.includes(id))
    this.#ids = [...nodeIds.filter((id) => ids.has(id)), ...services.sort()]
    const lanes: Lane[] = this.#ids.map((id) => this.#names.laneOf(id))
    if (!this.#isSystem) lanes.push({ name: 'clients', label: 'c', role: 'client' })
    this.builder = new DiagramBuilder(lanes)
    const drawn = new Set(numbers)
    for (const [i, event] of events.entries()) {
      const { message } = event
      const isReply = this.#isSystem && message && isClient(message.dest) && !isSetUp(event)
      if (isReply && drawn.has(message.sentIn) && !this.#replies.has(message.sentIn))
        this.#replies.set(message.sentIn, numbers[i] as number)
    }
  }

  add(number: number): void {
    const { builder } = this
    const event = this.#events[number] as TraceEvent
    const { atMicros, kind, who, message, fault, isEnd, note, description } = event
    if (kind === 'propose' || (message && this.#replies.get(message.sentIn) === number)) return
    builder.begin(number, atMicros)
    this.#places.set(number, builder.now)
    const lane = this.#laneOf(who)
    if (fault) builder.note('fault', faultWords(fault, isEnd, this.#names.roles))
    if (note) builder.note('fault', this.#names.within(note))
    if (kind === 'timeout')
      builder.mark(lane, 'timeout', workWords(event) ?? 'runs an expired timer')
    if (kind === 'crash') builder.mark(lane, 'crash', description ?? this.#crashWords(event))
    if (kind === 'start')
      builder.mark(lane, 'restart', description ?? (atMicros > 0 ? 'restarts' : 'starts'))
    if (message) this.#addMessage(event, message)
    const isFailure = number === this.#causal?.failure
    // The files and the log of a ready role say nothing about the user's code.
    if (isFailure || !this.#services.includes(who)) this.#addEffects(event, lane, isFailure)
    else
      for (const words of event.marks ?? []) builder.mark(lane, 'output', this.#names.within(words))
    const reply = this.#replies.get(number)
    const replied = this.#events[reply ?? -1]?.message
    if (replied) this.#addCall(replied)
    this.#classify(event, reply === undefined ? [number] : [number, reply])
  }

  #crashWords({ atMicros, who }: TraceEvent): string {
    const node = this.#nodeIds.indexOf(who)
    const isCause = (fault: TestFault) =>
      fault.atMicros === atMicros && faultNodes(fault).includes(node)
    return this.#powerLosses.some(isCause) ? 'loses power' : 'crashes'
  }

  #addEffects(
    { kind, log, marks = [], files = new Map<string, FileUse>() }: TraceEvent,
    lane: number,
    isFailure: boolean,
  ): void {
    const { builder } = this
    const uses = [...files]
    const writes = uses.flatMap(([path, use]) =>
      use === 'synced' ? [] : [use === 'written' ? `${path} (not synced)` : path],
    )
    const synced = uses.filter(([, use]) => use === 'synced').map(([path]) => path)
    if (writes.length > 0) builder.annotate({ writes })
    if (synced.length > 0 && kind !== 'start')
      builder.mark(
        lane,
        'durable',
        `syncs ${synced.map((path) => (path === '.' ? 'its directory' : path)).join(', ')}`,
      )
    for (const words of marks) builder.mark(lane, 'output', words)
    // The explanation has the whole end of a failed node's log.
    if (isFailure) builder.mark(lane, 'violation', this.#failure)
    else if (log?.trim()) builder.mark(lane, 'output', `logs: ${logWords(log)}`)
  }

  #classify(event: TraceEvent, numbers: readonly number[]): void {
    if (!this.#causal) return
    const { witnesses, ofEvidence, preferred, causes } = this.#causal
    const isIn = (set: ReadonlySet<number>) => numbers.some((number) => set.has(number))
    // The nodes' own crashes and restarts follow.
    const kind = event.fault?.action.kind
    const isCrash = kind === 'crash' || (kind === 'shutdown' && event.isEnd)
    const hasEffects = numbers.length > 1 || (event.log ?? event.files ?? event.marks) !== undefined
    const isQuiet =
      ((isHandshake(event) || isControl(event, this.#events) || isCommandTag(event)) &&
        event.kind !== 'lost' &&
        !hasEffects) ||
      (isSetUp(event) && event.log === undefined) ||
      isInsideService(event, this.#services)
    // A crash closes every connection of its host.
    const isSentByCrash = this.#events[event.message?.sentIn ?? -1]?.kind === 'crash'
    const isImplied = isSentByCrash && !hasEffects && !isIn(ofEvidence) && !isIn(preferred)
    if (!isIn(causes) || isCrash || isQuiet || isImplied) this.builder.annotate({ routine: true })
    if (isIn(witnesses)) this.builder.annotate({ witness: true })
    const isCall = event.message !== undefined && isClient(event.message.from)
    if (isIn(ofEvidence)) this.builder.annotate({ request: isCall ? 'arrival' : 'step' })
    if (isIn(preferred)) this.builder.annotate({ request: 'arrival' })
  }

  #addMessage(event: TraceEvent, message: TracedMessage): void {
    const { builder } = this
    const { from, dest, type: label, fields } = message
    const client = [from, dest].find(isClient)
    if (this.#isSystem && client) return this.#addCall(message)
    if (this.#isSystem && from === dest) {
      const text =
        label === 'timeout'
          ? `gives up on ${connectionWords(fields)}`
          : `receives ${label} locally: ${connectionWords(fields)}`
      return builder.mark(this.#laneOf(dest), 'output', text)
    }
    const origin = this.#originOf(message)
    const isOfKernel = this.#isSystem && !message.isData
    // A step does not list handshakes, ends of connections or folded traffic among the messages that it sends.
    const isUntold =
      isOfKernel || isControl(event, this.#events) || isInsideService(event, this.#services)
    builder.add({
      label,
      detail: this.#isSystem ? segmentDetail(message) : fields,
      fromLane: this.#laneOf(from),
      toLane: this.#laneOf(dest),
      sent: isClient(from) ? builder.now : isUntold ? undefined : this.#places.get(origin),
      ended: builder.now,
      fate: event.kind === 'lost' ? 'lost' : 'delivered',
      copy: false,
      ...(client && { client: this.#names.of(client) }),
    })
  }

  /** Data that waits for a handshake was sent in the event that opened the connection. */
  #originOf({ sentIn, from }: TracedMessage): number {
    const accepted = this.#events[sentIn]?.message
    const connect = accepted?.type === 'accept' ? this.#events[accepted.sentIn]?.message : undefined
    return connect?.type === 'connect' && connect.from === from ? connect.sentIn : sentIn
  }

  /** In a system, a request is the call of a function on a client's host. */
  #addCall({ from, dest, type, fields }: TracedMessage): void {
    const lane = this.#laneOf(isClient(from) ? dest : from)
    const value = fields.replace(/^(request|result) ?|^code \d+, text |, refused true$/g, '')
    const mark = (kind: 'command' | 'reply' | 'output', text: string) =>
      this.builder.mark(lane, kind, text)
    if (type === 'init' || type === 'init_ok')
      mark('output', type === 'init' ? 'loads its program' : 'is ready')
    else if (isClient(from)) mark('command', `sends the request ${requestWords(type, value)}`)
    else if (type === 'error') mark('reply', `fails with ${value}`)
    else mark('reply', `gets the reply ${shortened(value, maxReplyLength) || 'null'}`)
  }

  #laneOf(id: string): number {
    return isClient(id) ? this.#ids.length : this.#ids.indexOf(id)
  }
}

/** The number of a connection matters only where it begins and ends, and for the sessions of a database, which interleave. */
function segmentDetail({ isData, sql, fields }: TracedMessage): string {
  if (!isData) return connectionWords(fields)
  return sql ? fields.replace('#', 'session ') : fields.replace(/^#\d+(, )?/, '')
}

function connectionWords(fields: string): string {
  return fields.replace(/^#(?=\d)/, 'connection ')
}

/** @param json the request's fields, which may be cut off */
function requestWords(type: string, json: string): string {
  try {
    const fields = parseJson(json)
    return plainValueWords({ ...(isObject(fields) && fields), kind: type })
  } catch {
    return `${type} ${json}`.trimEnd()
  }
}
