import type {
  Caption,
  FaultState,
  Micros,
  NodeId,
  Output,
  Presentation,
  Reply,
} from '@quorate/protocol-api'
import type { NodeRoles } from '@quorate/protocol-api/contract/roles'
import { blockIntervalOf } from '@quorate/protocol-api/system-model/block-interval'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import { Experiment, type Plan } from '@quorate/simulator/experiments'
import { statedScenario } from '@quorate/simulator/experiments/plan/derived-settings'
import { noEvent, type SentMessage } from '@quorate/simulator/simulation/causes'
import type { TraceEvent } from '@quorate/simulator/simulation/trace'
import { CauseTracker } from './cause-tracker.ts'
import { defaultPresentation } from './default-presentation.ts'
import { FamilyRecorder } from './family-recorder.ts'
import { FaultRecorder } from './fault-recorder.ts'
import { faultStateOf } from './fault-state.ts'
import { HeadColours } from './head-colours.ts'
import { MessageRecorder } from './message-recorder.ts'
import { NodeRecorder } from './node-recorder.ts'
import { recordedProtocol } from './recorded-protocol.ts'
import type {
  RecordedChange,
  RecordedMark,
  RecordedProtocol,
  Recording,
  RecordingStep,
} from './recording.ts'
import { RunFields } from './run-fields.ts'
import { eventTitle, hueOf, outputTitle, roleChangeOf, subjectOf } from './step-titles.ts'
import { eventWords } from './step-words.ts'
import { verdictsAtEnd, verdictsSoFar } from './verdicts.ts'

/** The lab can decompress and draw a window of this many events without a noticeable delay. */
export const defaultEventsInWindow = 2_000

/** With more nodes than this, the caption is not recomputed at every step. */
const maxNodesForEveryCaption = 16
/** With more nodes than this, it is not recomputed at every mark either. */
const maxNodesForMarkCaptions = 64

/** Options for `Recorder` and `SeekableRecording`. */
export interface RecorderOptions {
  /** A window ends after this many events, or a few more (default: 2,000). */
  readonly eventsInWindow?: number
  /**
   * Whether a chain's run goes on after a violation, until its time is over (default: false). The verdicts and the
   * trace hash are still those of the run up to the violation.
   */
  readonly playsOn?: boolean
}

type Step = Omit<RecordingStep, 'sent'> & { readonly sent: number[] }

/**
 * Records a simulated run, one window at a time. Recording does not affect the run, so it has the same
 * trace hash as on the command line.
 */
export class Recorder {
  readonly experiment: Experiment
  readonly #presentation: Presentation
  readonly #roles: NodeRoles
  readonly #nodes: readonly NodeRecorder[]
  readonly #messages: MessageRecorder
  readonly #faults: FaultRecorder
  readonly #family: FamilyRecorder
  /** Undefined if the protocol has a presentation. */
  readonly #fields: RunFields | undefined
  readonly #causes = new CauseTracker()
  #faultState: FaultState

  // The contents that the simulator has reported since the last observation.
  readonly #contents = new Map<number, unknown>()
  #taken: SentMessage[] = []
  readonly #outputs = new Map<number, Output[]>()

  /** The number of trace events that have been processed. */
  #seen = 0
  #committedIndex = 0
  #isSkipping = false
  readonly #playsOn: boolean
  /** Undefined until the run has ended for the first time. */
  #ending: Pick<Recording, 'verdicts' | 'traceHash'> | undefined
  readonly #protocol: RecordedProtocol

  // The current window.
  #fromMicros: Micros = 0
  readonly #eventsInWindow: number
  #windowEnd = 0
  #steps: Step[] = []
  #marks: RecordedMark[] = []
  #captions: (Caption & { readonly atMicros: Micros })[] = []
  /** Maps a trace event to the index of its step. */
  readonly #stepIndexes = new Map<number, number>()

  constructor(plan: Plan, options: RecorderOptions = {}) {
    this.#eventsInWindow = options.eventsInWindow ?? defaultEventsInWindow
    this.#playsOn = options.playsOn ?? false
    const blockIntervalMicros = blockIntervalOf(plan)
    this.#protocol = {
      ...recordedProtocol(plan.protocol, plan.nodes, plan.mutant?.name),
      ...(blockIntervalMicros && { blockIntervalMicros }),
    }
    this.#presentation = plan.protocol.presentation ?? defaultPresentation(plan.protocol)
    this.#roles = rolesOfNodes(plan.protocol, plan.nodes)
    this.#messages = new MessageRecorder(plan.node, this.#presentation)
    this.#family = new FamilyRecorder(plan, this.#presentation)
    this.#fields = plan.protocol.presentation ? undefined : new RunFields(plan)
    this.experiment = new Experiment(plan, {
      observers: this.#fields ? [this.#fields.observer] : [],
      recordTrace: true,
      recordCauses: true,
      onContent: (event, content) => {
        // The content of a fault is a string. Faults are tracked even while skipping.
        if (!this.#isSkipping || typeof content === 'string') this.#contents.set(event, content)
      },
      onTaken: (taken) => Number.isFinite(taken.arrivesMicros) && this.#taken.push(taken),
    })
    const { world: simulator } = this.experiment
    const { onOutput } = simulator
    simulator.onOutput = (node, output) => {
      this.#recordOutput(simulator.trace.current, output)
      onOutput?.(node, output)
    }
    const colours = HeadColours.of(this.#presentation)
    this.#nodes = simulator.hosts.map(({ self }) => {
      return new NodeRecorder(simulator, self, this.#presentation, colours)
    })
    this.#faults = new FaultRecorder(
      simulator.hosts.map(({ self }) => self),
      (node) => simulator.network.regionOf(node),
      this.#roles,
    )
    this.#faultState = faultStateOf(simulator, false)
    this.#begin(0)
    this.#observe()
  }

  /**
   * Advances the run by at most `maxEvents` events.
   * @returns true if the window is full or the run is over; then call `takeWindow`
   */
  advance(maxEvents: number): boolean {
    const { experiment } = this
    const { trace } = experiment.world
    const end = Math.min(trace.length + maxEvents, this.#windowEnd)
    let isOver = experiment.isOver
    while (!isOver && trace.length < end) {
      isOver = this.#advanceOne()
      this.#observe()
    }
    return isOver || trace.length >= this.#windowEnd
  }

  /**
   * Advances the run without recording, which is many times faster, and starts a new window there. That
   * window lacks information that depends on the skipped events, such as who mined a block.
   */
  skip(events: number): void {
    const { experiment } = this
    const { world: simulator } = experiment
    const end = simulator.trace.length + events
    this.#isSkipping = true
    while (!experiment.isOver && simulator.trace.length < end) {
      this.#advanceOne()
      if (this.#contents.size === 0) continue
      this.#recordFaults()
      this.#contents.clear()
    }
    this.#isSkipping = false
    this.#fields?.skip()
    this.#seen = simulator.trace.length
    this.#messages.forgetArrived(simulator.nowMicros)
    for (const taken of this.#taken.splice(0))
      if (taken.arrivesMicros >= simulator.nowMicros) this.#messages.take(taken)
    this.#faultState = faultStateOf(simulator, this.#faults.isCut(simulator.nowMicros))
    this.#begin(simulator.nowMicros)
  }

  /** Returns the current window, and starts the next one. */
  takeWindow(): Recording {
    const { experiment } = this
    const { plan, world: simulator, isOver } = experiment
    const { nowMicros } = simulator
    for (const { id, isDown } of this.#nodes) if (isDown) this.#messages.wasDown(id, nowMicros)
    const recording: Recording = {
      protocol: this.#protocol,
      scenario: statedScenario(plan),
      nodes: plan.nodes,
      fromMicros: this.#fromMicros,
      toMicros: nowMicros,
      isOver,
      ...(experiment.isResumable && { isResumable: true }),
      endMicros: isOver ? nowMicros : Math.max(nowMicros, plan.endMicros),
      steps: this.#steps,
      messages: this.#messages.recorded,
      nodeStates: this.#nodes.map(({ nodeStates }) => nodeStates),
      logs: this.#nodes.map(({ log }) => log.recorded),
      family: this.#family.recorded,
      ...(this.#fields && { fields: this.#fields.recorded }),
      captions: this.#captions,
      faults: this.#faults.between(this.#fromMicros, nowMicros),
      marks: this.#marks,
      ...(experiment.submissions && { submissions: experiment.submissions.all }),
      ...(this.#ending ??
        (isOver ? this.#endingNow() : { verdicts: verdictsSoFar(experiment), traceHash: '' })),
    }
    this.#begin(nowMicros)
    return recording
  }

  /** @returns true if the run is over */
  #advanceOne(): boolean {
    const { experiment } = this
    const isOver = experiment.advance(1)
    if (!isOver || !this.#playsOn) return isOver
    this.#ending ??= this.#endingNow()
    return !experiment.playOn()
  }

  #endingNow(): Pick<Recording, 'verdicts' | 'traceHash'> {
    const { experiment } = this
    return { verdicts: verdictsAtEnd(experiment), traceHash: experiment.world.trace.hash }
  }

  #begin(atMicros: Micros): void {
    this.#fromMicros = atMicros
    // Windows end at the same events, no matter where recording started.
    const windows = Math.floor(this.experiment.world.trace.length / this.#eventsInWindow)
    this.#windowEnd = (windows + 1) * this.#eventsInWindow
    this.#steps = []
    this.#marks = []
    this.#stepIndexes.clear()
    this.#messages.begin()
    for (const node of this.#nodes) node.begin(atMicros)
    this.#family.begin(atMicros)
    this.#fields?.begin(this.experiment.world)
    for (const [id, node] of this.experiment.world.alive()) this.#family.observe(id, node, atMicros)
    this.#captions = []
    this.#updateCaption(atMicros)
  }

  /** Records what has happened since the last call: one step of one node, or a fault and its effects. */
  #observe(): void {
    const { trace, nowMicros } = this.experiment.world
    const events: TraceEvent[] = []
    const marks = this.#marks.length
    for (; this.#seen < trace.length; this.#seen += 1) {
      const event = trace.at(this.#seen)
      if (event.kind !== 'lost') events.push(event)
      else this.#messages.lose(event.peer, event.node, this.#contents.get(event.event), nowMicros)
    }
    if (events.some(({ kind }) => kind === 'fault')) this.#recordFaults()
    // If a node took several steps at once, all the changes are attributed to the last one.
    const last = new Map(events.map((event) => [event.node, event.event]))
    for (const event of events) this.#recordStep(event, last.get(event.node) === event.event)
    for (const taken of this.#taken) this.#take(taken)
    this.#taken = []
    this.#contents.clear()
    this.#outputs.clear()
    const { length } = this.#nodes
    // A viewer's cursor stops at marks, so the caption must be up to date there.
    const maxNodes = this.#marks.length > marks ? maxNodesForMarkCaptions : maxNodesForEveryCaption
    if (length <= maxNodes || this.#steps.length % length === 0) this.#updateCaption(nowMicros)
  }

  #recordOutput(event: number, output: Output): void {
    if (this.#isSkipping) {
      if (output.kind === 'committed')
        this.#committedIndex = Math.max(this.#committedIndex, output.index)
      return
    }
    const known = this.#outputs.get(event)
    if (known) known.push(output)
    else this.#outputs.set(event, [output])
  }

  #recordFaults(): void {
    const { faults, world: simulator } = this.experiment
    const { nowMicros } = simulator
    for (const injection of this.#faults.note(faults.injected)) this.#messages.reached(injection)
    if ([...this.#contents.values()].includes('heal for good')) this.#faults.endAll(nowMicros)
    this.#faultState = faultStateOf(simulator, this.#faults.isCut(nowMicros))
    for (const node of this.#nodes) node.observe(nowMicros)
  }

  #recordStep(traced: TraceEvent, isLast: boolean): void {
    const { event, kind, timeMicros: atMicros } = traced
    const index = this.#steps.length
    this.#stepIndexes.set(event, index)
    const content = this.#contents.get(event)
    if (kind === 'fault') {
      const title = this.#faults.titleOf(String(content))
      this.#steps.push({
        event,
        atMicros,
        node: undefined,
        title,
        causes: [],
        changes: [],
        received: undefined,
        sent: [],
      })
      return
    }
    const { node: id, peer } = traced
    const node = this.#nodes[id] as NodeRecorder
    if (kind === 'crash' || kind === 'restart') this.#messages.wasDown(id, atMicros)
    const received =
      kind === 'deliver' ? this.#messages.receive(peer, id, content, atMicros) : undefined
    const before = node.summary
    const changes = isLast && kind !== 'reply' ? this.#observeNode(node, atMicros, index) : []
    const { node: state } = this.experiment.world.hostOf(id)
    if (state && isLast) this.#family.observe(id, state, atMicros)
    const outputs = this.#outputs.get(event) ?? []
    const change = roleChangeOf(this.#roles, id, before, node.summary)
    const words = this.#fields
      ? this.#diagramWords(traced, this.#fields.recordClients(traced, content, index))
      : {
          title:
            change?.text ??
            outputTitle(this.#roles, id, outputs) ??
            this.#titleOf(traced, content, received),
        }
    const causes = this.#stepIndexesOf(this.#causesOf(traced, change !== undefined))
    this.#steps.push({ event, atMicros, node: id, ...words, causes, changes, received, sent: [] })
    this.#causes.stepped(id, event, node.summary)
    this.#causes.wrote(id, event, node.written)
    const mark = { atMicros, node: id, period: hueOf(node.summary), step: index }
    if (change?.mark) this.#marks.push({ ...mark, kind: change.mark, text: change.text })
    if (kind === 'propose') this.#marks.push({ ...mark, kind: 'client', text: words.title })
    this.#markOutputs(mark, outputs)
  }

  /** Records a node after the step with this index, and returns what the step changed. */
  #observeNode(node: NodeRecorder, atMicros: Micros, step: number): RecordedChange[] {
    const changes = node.observe(atMicros)
    return this.#fields?.observe(this.experiment.world, node.id, step) ?? changes
  }

  /** Describes a step of a protocol that has no presentation, as the terminal does. */
  #diagramWords({ event, kind, node }: TraceEvent, replies: Reply[]) {
    // A diagram has one moment for the starts of all nodes.
    if (kind === 'start') return { title: `${subjectOf(this.#roles, node)} starts` }
    const watched = {
      experiment: this.experiment,
      contents: this.#contents,
      outputs: this.#outputs,
      sent: new Map(),
      firstArrivals: new Map(),
      replies: new Map([[event, replies]]),
    }
    return eventWords(watched, event)
  }

  #titleOf(event: TraceEvent, content: unknown, received: number | undefined): string {
    const { plan, world: simulator } = this.experiment
    const message =
      received === undefined
        ? event.kind === 'deliver' && this.#presentation.message(content).text
        : this.#messages.recorded[received]?.summary.text
    return eventTitle(event, content, message || '', plan, simulator.options.clients)
  }

  /** The events that caused this one. A timeout has none, because it is caused by the absence of events. */
  #causesOf({ event, kind, node }: TraceEvent, isRoleChange: boolean): number[] {
    const sentIn = this.experiment.world.causes?.of(event) ?? noEvent
    const wrote = kind === 'durable' ? this.#causes.writingOf(node) : undefined
    const direct = wrote ?? sentIn
    return [...(direct === noEvent ? [] : [direct]), ...(isRoleChange ? this.#causes.of(node) : [])]
  }

  /** The step indexes of those events that are in this window. */
  #stepIndexesOf(events: readonly number[]): number[] {
    return events.flatMap((event) => this.#stepIndexes.get(event) ?? [])
  }

  #markOutputs(mark: Omit<RecordedMark, 'kind' | 'text'>, outputs: readonly Output[]): void {
    const first = this.#committedIndex + 1
    for (const output of outputs) {
      if (output.kind === 'committed')
        this.#committedIndex = Math.max(this.#committedIndex, output.index)
      else if (output.kind === 'decided' || output.kind === 'mined') {
        const text = outputTitle(this.#roles, mark.node as NodeId, [output]) ?? ''
        this.#marks.push({ ...mark, kind: output.kind === 'mined' ? 'block' : 'decided', text })
      }
    }
    const last = this.#committedIndex
    if (last < first) return
    const text =
      first === last ? `Entry ${first} is committed` : `Entries ${first} to ${last} are committed`
    this.#marks.push({ ...mark, kind: 'committed', text })
  }

  #take(taken: SentMessage): void {
    const index = this.#messages.take(taken)
    if (index === undefined) return
    const step = this.#stepIndexes.get(taken.sentIn)
    if (step !== undefined) this.#steps[step]?.sent.push(index)
  }

  #updateCaption(atMicros: Micros): void {
    const caption = this.#presentation.caption(this.experiment.world.alive(), this.#faultState)
    const last = this.#captions.at(-1)
    if (last?.title === caption.title && last.reason === caption.reason) return
    // Keep only the last of several changes at the same instant.
    if (last?.atMicros === atMicros) this.#captions.pop()
    this.#captions.push({ atMicros, title: caption.title, reason: caption.reason })
  }
}
