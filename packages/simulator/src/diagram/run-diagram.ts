import { refuseRemovedMembers } from '@quorate/primitives/removed-members'
import { commandWords } from '@quorate/properties/value-text'
import { maxOf } from '@quorate/protocol-api'
import type { Reply } from '@quorate/protocol-api/contract/output'
import { ProtocolError } from '@quorate/protocol-api/contract/protocol-error'
import type { NodeRoles } from '@quorate/protocol-api/contract/roles'
import type { Type } from '@quorate/protocol-api/contract/schema/type'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import type { Wording } from '@quorate/reports/diagram/chain-words'
import { DiagramBuilder } from '@quorate/reports/diagram/diagram-builder'
import { singleRowsOf } from '@quorate/reports/diagram/diagram-rows'
import type {
  DiagramMoment,
  MessageDiagram,
  Sending,
} from '@quorate/reports/diagram/message-diagram'
import { rankedRows } from '@quorate/reports/diagram/row-ranking'
import { asRepeated } from '@quorate/reports/diagram/value-words'
import { outputText, replyText } from '@quorate/reports/words/output-words'
import { Experiment, type Plan, type PropertyReport } from '../experiments/index.ts'
import { mainViolation } from '../experiments/verdict/verdict.ts'
import { answerWords, faultEventOf } from '../experiments/words/run-words.ts'
import { noEvent } from '../simulation/causes.ts'
import type { Simulator } from '../simulation/simulator.ts'
import type { TraceEvent } from '../simulation/trace.ts'
import { type RequestEvents, requestEventsOf } from './request-events.ts'
import { advanceTo, effectsOfRun, noteTimers, wordingOfRun } from './run-effects.ts'
import { RunLanes } from './run-lanes.ts'
import {
  candidateEvents,
  defaultMaxEvents,
  type Selection,
  type ShownEvents,
  selectEvents,
  selectRange,
  startsOrStops,
} from './shown-events.ts'
import { WatchedRun } from './watched-run.ts'

/** Selects the events of a run to draw. */
export interface RunDiagramOptions {
  /**
   * The events to draw. By default, the diagram shows the causes of the violation, or the last events if there is no
   * violation.
   */
  readonly shown?: ShownEvents
  /**
   * The maximum number of events to draw (default: 160). If there are more, the latest events are drawn. There is one
   * exception. If you give neither `maxEvents` nor `shown`, the diagram of a violation shows the 160 causes that are
   * most relevant to the violation, instead of the latest causes.
   */
  readonly maxEvents?: number
}

/**
 * Converts a simulated run to a diagram. This replays the run, because a trace does not keep the contents of messages.
 * @param experiment the run so far. If it did not record its events, the run is repeated to record them.
 * @throws RangeError for events that do not exist
 */
export function diagramOfRun(
  experiment: Experiment,
  options: RunDiagramOptions = {},
): MessageDiagram {
  refuseRemovedMembers('diagramOptions', options)
  const broken = brokenIn(experiment)
  const simulator = recordedSimulator(experiment)
  const { shown, maxEvents } = options
  if (shown || maxEvents !== undefined || !broken?.witness) {
    const limit = maxEvents ?? defaultMaxEvents
    const events = shown ?? defaultEvents(simulator.trace.length, broken, limit)
    const selection = selectEvents(simulator, events, limit)
    const watched = new WatchedRun(experiment.plan, selection.events)
    const effects = effectsOfRun(watched.experiment, simulator.trace, selection.events)
    return effects.addedTo(diagramOfWatched(watched, selection, broken))
  }
  const violation = drawnViolation(experiment.plan, simulator, broken)
  if (!violation)
    throw new ProtocolError(
      'the run does not repeat, so it cannot be drawn: take time and randomness from the host',
    )
  const { diagram, selection, diagramOf } = violation
  if (diagram.moments.length <= defaultMaxEvents) return diagram
  const events = relevantEvents(diagram, simulator, selection.events)
  const omitted = `${events.length} of ${(events.at(-1) ?? 0) + 1} events: those that say most about the violation.`
  return diagramOf({ events, omitted })
}

/**
 * Replays a run, and draws the events that may explain a violation.
 * @param simulator the same run, with its trace and causes
 * @returns undefined if the replay ends early, as it may if the protocol is not deterministic
 */
export function drawnViolation(plan: Plan, simulator: Simulator, broken: PropertyReport) {
  const requests = requestEventsOf(simulator, broken.witness)
  const selection = candidateEvents(simulator, broken.witness?.events ?? [], requests)
  const watched = new WatchedRun(plan, selection.events)
  const effects = effectsOfRun(watched.experiment, simulator.trace, selection.events)
  if (watched.experiment.world.trace.length <= (selection.events.at(-1) ?? -1)) return undefined
  if (broken.kind === 'liveness') noteTimers(effects, watched.experiment)
  const diagramOf = (chosen: Selection) =>
    withRequests(effects.addedTo(diagramOfWatched(watched, chosen, broken)), requests)
  return { diagram: diagramOf(selection), selection, diagramOf, replayed: watched.experiment }
}

/** Marks the moments of the requests that the violation is about. */
function withRequests(diagram: MessageDiagram, { arrivals, steps }: RequestEvents): MessageDiagram {
  const moments = diagram.moments.map((moment): DiagramMoment => {
    if (arrivals.has(moment.number)) return { ...moment, request: 'arrival' }
    return steps.has(moment.number) ? { ...moment, request: 'step' } : moment
  })
  return { ...diagram, moments }
}

/** Returns the events of a run that its diagram shows. */
export function eventsToDraw(
  experiment: Experiment,
  { shown, maxEvents = defaultMaxEvents }: RunDiagramOptions = {},
): Selection {
  if (shown?.kind === 'range') return selectRange(shown, experiment.world.trace.length, maxEvents)
  const simulator = recordedSimulator(experiment)
  const byDefault = () => defaultEvents(simulator.trace.length, brokenIn(experiment), maxEvents)
  return selectEvents(simulator, shown ?? byDefault(), maxEvents)
}

/**
 * Draws the selected events of a watched run, which must have reached the last of them.
 * @param broken the violated property, if any
 */
export function diagramOfWatched(
  watched: WatchedRun,
  selection: Selection,
  broken: PropertyReport | undefined,
): MessageDiagram {
  return drawn(watched.experiment.plan, watched, selection, broken)
}

/** The property that is violated in a run so far, if any. */
export function brokenIn(experiment: Experiment): PropertyReport | undefined {
  return mainViolation(experiment.properties())
}

/** The simulator of a run with its trace and causes, which are recorded again if it did not keep them. */
function recordedSimulator({ plan, world: simulator }: Experiment): Simulator {
  if (simulator.causes && simulator.trace.recorded) return simulator
  const again = new Experiment(plan, { recordTrace: true, recordCauses: true })
  advanceTo(again, simulator.trace.length)
  return again.world
}

/** The events of a diagram that say most about its violation. */
function relevantEvents(
  diagram: MessageDiagram,
  { trace }: Simulator,
  events: readonly number[],
): number[] {
  const numbers = rankedRows(diagram, singleRowsOf(diagram)).flatMap(({ moments }) =>
    moments.map((index) => diagram.moments[index]?.number as number),
  )
  // The lanes show who is up, so starts, crashes and restarts stay.
  const kept = new Set(numbers.slice(0, defaultMaxEvents))
  return events.filter((event) => kept.has(event) || startsOrStops(trace.at(event)))
}

/** In a short run, all events up to the violation. In a longer one, the violation's causal past. */
function defaultEvents(
  length: number,
  broken: PropertyReport | undefined,
  maxEvents: number,
): ShownEvents {
  const { events = [] } = broken?.witness ?? {}
  const last = events.length === 0 ? length - 1 : maxOf(events)
  if (last < maxEvents || events.length === 0)
    return { kind: 'range', from: Math.max(0, last - maxEvents + 1), to: last }
  return { kind: 'past', of: events }
}

function drawn(
  plan: Plan,
  watched: WatchedRun,
  { events, omitted }: Selection,
  broken: PropertyReport | undefined,
): MessageDiagram {
  const { world: simulator } = watched.experiment
  const traced = events.map((event) => simulator.trace.at(event))
  const lanes = new RunLanes(plan, simulator.options.clients, traced)
  const drawing = new RunDrawing(plan, watched, lanes)
  for (const event of traced) drawing.add(event)
  const { witness, name = '' } = broken ?? {}
  const last = events.at(-1) ?? 0
  if (witness && (witness.events.length === 0 || maxOf(witness.events) <= last)) {
    drawing.violated(witness.nodes, `${name}: ${witness.message}`)
  }
  const title = `${plan.scenario.protocol}, ${plan.nodes} nodes, seed ${plan.seed}`
  const diagram = drawing.builder.build(title, omitted)
  // A reply is wrong already in the step that sends it.
  const witnesses = (witness?.events ?? []).flatMap((event) =>
    event <= last && simulator.trace.at(event).kind === 'reply'
      ? [event, simulator.causes?.of(event)]
      : [event],
  )
  const moments = diagram.moments.map((moment) => ({
    ...moment,
    ...(moment.marks[0]?.kind !== 'start' && { sends: sendsOf(watched, lanes, moment.number) }),
    ...(witnesses.includes(moment.number) && { witness: true as const }),
  }))
  return { ...diagram, moments }
}

/** The messages that an event sends to the nodes that have a lane. */
function sendsOf({ sent }: WatchedRun, lanes: RunLanes, event: number): Sending[] {
  return (sent.get(event) ?? []).flatMap(({ from, to, message }) => {
    const { kind: label } = message as { readonly kind: string }
    return lanes.has(to) ? [{ label, fromLane: lanes.node(from), toLane: lanes.node(to) }] : []
  })
}

/** Draws the events of a run, which are added one by one. */
class RunDrawing {
  readonly builder: DiagramBuilder
  readonly #plan: Plan
  readonly #watched: WatchedRun
  readonly #lanes: RunLanes
  readonly #roles: NodeRoles
  readonly #wording: Wording
  /** Maps a trace event to the index of its moment. */
  readonly #places = new Map<number, number>()
  readonly #delivered = new Set<string>()
  /** The nodes that have done more than start. */
  readonly #active = new Set<number>()
  #previous: TraceEvent | undefined

  constructor(plan: Plan, watched: WatchedRun, lanes: RunLanes) {
    this.#plan = plan
    this.#watched = watched
    this.#lanes = lanes
    this.#roles = rolesOfNodes(plan.protocol, plan.nodes)
    this.#wording = wordingOfRun(plan)
    this.builder = new DiagramBuilder(lanes.lanes)
  }

  add(event: TraceEvent): void {
    // The starts of all nodes are one moment.
    const goesOn = event.kind === 'start' && this.#previous?.kind === 'start'
    if (!goesOn) {
      this.builder.begin(event.event, event.timeMicros)
      if (event.kind === 'start') this.builder.note('narration', 'every node starts')
      if (event.kind === 'start') this.builder.annotate({ routine: true })
    }
    this.#places.set(event.event, this.builder.now)
    this.#addEvent(event)
    for (const output of this.#watched.outputs.get(event.event) ?? []) {
      this.builder.mark(this.#lanes.node(event.node), 'output', outputText(output, commandWords))
    }
    for (const { request, outcome } of this.#watched.replies.get(event.event) ?? []) {
      const client = this.#lanes.clientName(request.client)
      const text = replyText(
        client,
        outcome,
        this.#plan.protocol,
        this.#wording.result,
        this.#roles,
      )
      this.builder.mark(this.#lanes.node(event.node), 'reply', text)
    }
    if (event.kind !== 'start' && event.kind !== 'durable') this.#active.add(event.node)
    this.#previous = event
  }

  violated(nodes: readonly number[], text: string): void {
    for (const node of new Set(nodes)) this.builder.mark(this.#lanes.node(node), 'violation', '')
    this.builder.note('violation', text)
  }

  #addEvent(event: TraceEvent): void {
    const { builder } = this
    const { kind, node, detail } = event
    const content = this.#watched.contents.get(event.event)
    const lane = this.#lanes.node(node)
    switch (kind) {
      case 'deliver':
      case 'lost':
        return this.#message(event, content)
      case 'propose':
        return this.#request(event, content)
      case 'reply':
        return this.#reply(event, content as Reply)
      case 'start':
        builder.mark(lane, 'start', '')
        return
      case 'timeout':
        return builder.mark(lane, 'timeout', `times out (${this.#plan.node.schema.timers[detail]})`)
      case 'durable':
        // What a node writes as it starts belongs to the start.
        if (!this.#active.has(node)) builder.annotate({ routine: true })
        return builder.mark(lane, 'durable', 'syncs its writes to disk')
      case 'mined':
        return builder.mark(lane, 'mined', 'finds a block')
      case 'crash':
        return builder.mark(lane, 'crash', 'crashes')
      case 'restart':
        return builder.mark(lane, 'restart', 'restarts')
      case 'fault':
        return this.#fault(event, String(content))
    }
  }

  #fault({ timeMicros }: TraceEvent, content: string): void {
    const { injected } = this.#watched.experiment.faults
    const { text, fault } = faultEventOf(content, timeMicros, injected, this.#roles)
    this.builder.note('fault', text)
    // The nodes' own crashes and restarts follow.
    const isCrash = fault?.action.kind === 'crash' || fault?.action.kind === 'restart'
    if (isCrash || timeMicros === 0) this.builder.annotate({ routine: true })
  }

  #message({ event, kind, node, peer, payload }: TraceEvent, content: unknown): void {
    const sentIn = this.#watched.experiment.world.causes?.of(event) ?? noEvent
    const name = `${sentIn} ${peer} ${node} ${payload}`
    // Both twins receive a message that was sent once. That does not make it a copy.
    const isTwin = this.#plan.byzantine.get(node)?.kind === 'twins'
    const copy = kind === 'deliver' && !isTwin && this.#delivered.has(name)
    if (kind === 'deliver') this.#delivered.add(name)
    this.builder.add({
      ...this.#wording.message((this.#plan.node.schema.message as Type<unknown>).view(content)),
      fromLane: this.#lanes.node(peer),
      toLane: this.#lanes.node(node),
      sent: this.#places.get(sentIn),
      ended: this.builder.now,
      fate: kind === 'lost' ? 'lost' : 'delivered',
      copy,
    })
  }

  /** The trace does not say when a client sent a request, so the request is drawn within one moment. */
  #request({ event, node, peer }: TraceEvent, content: unknown): void {
    const { now } = this.builder
    const words = this.#wording.message(
      (this.#plan.node.schema.command as Type<unknown>).view(content),
    )
    this.builder.add({
      ...asRepeated(words, this.#watched.firstArrivals.get(event)),
      fromLane: this.#lanes.client(peer),
      toLane: this.#lanes.node(node),
      sent: now,
      ended: now,
      fate: 'delivered',
      copy: false,
      client: this.#lanes.clientName(peer),
    })
  }

  #reply({ event, node, peer }: TraceEvent, { outcome, request }: Reply): void {
    const sentIn = this.#watched.experiment.world.causes?.of(event) ?? noEvent
    // The step that sent the reply already has its words.
    if (this.#watched.replies.has(sentIn)) this.builder.annotate({ routine: true })
    this.builder.add({
      ...answerWords(
        outcome,
        this.#watched.experiment.plan.protocol,
        this.#roles,
        this.#wording.result,
      ),
      fromLane: this.#lanes.node(node),
      toLane: this.#lanes.client(peer),
      sent: this.#places.get(sentIn),
      ended: this.builder.now,
      fate: 'delivered',
      copy: false,
      client: this.#lanes.clientName(request.client),
    })
  }
}
