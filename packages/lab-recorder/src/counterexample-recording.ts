import type { Counterexample, ReplayedStep } from '@quorate/model-checker'
import type { CounterexampleReplay } from '@quorate/model-checker/counterexample/counterexample-replay'
import { stepsWithLoop } from '@quorate/model-checker/counterexample/counterexample-replay'
import { reachesDownNode } from '@quorate/model-checker/counterexample/replay'
import { withCommandLists } from '@quorate/model-checker/diagram/command-lists'
import { diagramOfCounterexample } from '@quorate/model-checker/diagram/counterexample-diagram'
import type { EnvelopeView } from '@quorate/model-checker/world/step'
import {
  type AnyNode,
  type Micros,
  microsPerSecond,
  type NodeId,
  type Presentation,
} from '@quorate/protocol-api'
import type { NodeRoles } from '@quorate/protocol-api/contract/roles'
import { beforeViolation } from '@quorate/protocol-api/contract/verdict'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import { explainCounterexample } from '@quorate/protocol-checker/explanation/explain-counterexample'
import type { MessageDiagram } from '@quorate/reports/diagram/message-diagram'
import { messageWords } from '@quorate/reports/diagram/value-words'
import { defaultPresentation, messageText } from './default-presentation.ts'
import { FamilyRecorder } from './family-recorder.ts'
import { FieldChanges } from './field-changes.ts'
import { HeadColours } from './head-colours.ts'
import { LogChanges } from './log-changes.ts'
import { PathFields } from './path-fields.ts'
import { recordedProtocol } from './recorded-protocol.ts'
import type {
  RecordedChange,
  RecordedMark,
  RecordedMessage,
  RecordedNodeState,
  Recording,
  RecordingStep,
} from './recording.ts'
import { emptyRecording } from './recording.ts'
import { hueOf, outputTitle, roleChangeOf } from './step-titles.ts'
import { stepWords } from './step-words.ts'

/**
 * Converts a counterexample to a recording. The model checker has no notion of time, so each step takes one
 * second.
 * @throws RangeError if its steps do not violate its property
 */
export function recordCounterexample(
  found: Counterexample,
  replay: CounterexampleReplay,
): Recording {
  const { broken } = replay
  if (!broken) {
    throw new RangeError(
      `${found.property} holds at the end: another version found it (${found.quorate}), or it was changed`,
    )
  }
  const recording = recordPath(found, { ...replay, broken }, diagramOfCounterexample(found, replay))
  return { ...recording, explanation: explainCounterexample(found, replay) }
}

/**
 * Converts the steps of a replay to a recording, without running any of them again.
 * @param diagram has the words of the steps
 */
export function recordPath(
  found: Counterexample,
  replay: CounterexampleReplay & { readonly broken: object },
  diagram: MessageDiagram,
): Recording {
  const { options, broken } = replay
  const { property } = found
  const { steps, lasso } = stepsWithLoop(found, replay)
  const endMicros = steps.length * microsPerSecond
  const recorder = new PathRecorder(replay, diagram, endMicros)
  for (const step of steps) recorder.take(step)
  const bug = options.protocol?.mutants.find(({ name }) => found.protocol.endsWith(`+${name}`))
  const cycle = lasso === undefined ? '' : `; the steps from ${lasso + 1} on repeat for ever`
  return {
    ...emptyRecording,
    ...recorder.recorded,
    protocol: options.protocol
      ? recordedProtocol(options.protocol, options.nodes, bug?.name)
      : { ...emptyRecording.protocol, title: found.protocol },
    nodes: options.nodes,
    toMicros: endMicros,
    endMicros,
    verdicts: [
      { property, atMicros: 0, status: beforeViolation, detail: '', events: [], moments: [] },
      {
        property,
        atMicros: endMicros,
        status: 'violated',
        detail: broken.message + cycle,
        events: [steps.length],
        moments: [endMicros],
      },
    ],
  }
}

/** A reference model is not a protocol, so it has no presentation. */
const modelPresentation: Presentation = {
  summary: () => ({ status: 'follower', role: '' }),
  message: () => ({ kind: 'data', text: '' }),
  caption: () => ({ title: '', reason: '' }),
}

type Nodes = ReadonlyMap<NodeId, AnyNode>

class PathRecorder {
  readonly #presentation: Presentation
  readonly #colours: HeadColours | undefined
  readonly #roles: NodeRoles
  readonly #byzantine: readonly NodeId[]
  readonly #endMicros: Micros
  readonly #diagram: MessageDiagram
  /** Undefined if the protocol has a presentation. */
  readonly #fields: PathFields | undefined
  readonly #family: FamilyRecorder
  readonly #nodes: readonly {
    readonly nodeStates: RecordedNodeState[]
    readonly log: LogChanges
    readonly fields: FieldChanges
  }[]
  readonly #steps: RecordingStep[] = []
  readonly #messages: RecordedMessage[] = []
  readonly #marks: RecordedMark[] = []
  readonly #captions: Recording['captions'][number][] = []
  /**
   * The indexes of the messages in flight, keyed by content. Identical messages arrive in the order they
   * were sent.
   */
  readonly #inFlight = new Map<string, number[]>()

  constructor(replay: CounterexampleReplay, diagram: MessageDiagram, endMicros: Micros) {
    const { options, opening } = replay
    const { protocol, nodes, twins = [], attackers = [] } = options
    this.#presentation = protocol
      ? (protocol.presentation ?? defaultPresentation(protocol))
      : modelPresentation
    this.#colours = HeadColours.of(this.#presentation)
    this.#roles = protocol && rolesOfNodes(protocol, nodes)
    this.#byzantine = [...twins, ...attackers].map(({ node }) => node)
    this.#endMicros = endMicros
    this.#diagram = diagram
    this.#fields = protocol?.presentation ? undefined : new PathFields(replay)
    this.#nodes = Array.from({ length: nodes }, () => ({
      nodeStates: [],
      log: new LogChanges(),
      fields: new FieldChanges(),
    }))
    const hashShares = this.#nodes.map(() => 1 / nodes)
    this.#family = new FamilyRecorder(
      { nodes, hashShares, byzantine: new Map() },
      this.#presentation,
    )
    this.#observe(opening, 0)
    this.#steps.push({
      event: 0,
      atMicros: 0,
      node: undefined,
      ...stepWords(diagram, 0),
      causes: [],
      changes: [],
      received: undefined,
      sent: [],
    })
  }

  get recorded(): Pick<
    Recording,
    'steps' | 'messages' | 'marks' | 'captions' | 'nodeStates' | 'logs' | 'family' | 'fields'
  > {
    return {
      steps: this.#steps,
      messages: this.#messages,
      marks: this.#marks,
      captions: this.#captions,
      nodeStates: this.#nodes.map(({ nodeStates }) => nodeStates),
      logs: this.#nodes.map(({ log }) => log.recorded),
      family: this.#family.recorded,
      ...(this.#fields && { fields: this.#fields.recorded }),
    }
  }

  take(replayed: ReplayedStep<AnyNode>): void {
    const { step, nodes, sent, outputs } = replayed
    const event = this.#steps.length
    const atMicros = event * microsPerSecond
    const node = 'node' in step ? step.node : step.to
    const before = this.#summaryOf(node)
    const changes = this.#observe(nodes, atMicros)[node] ?? []
    const isArrival = step.kind === 'deliver' || step.kind === 'lose'
    const lost = step.kind === 'lose' ? 'loss' : reachesDownNode(replayed) ? 'down' : undefined
    const received = isArrival ? this.#arrive(step, lost, atMicros) : undefined
    const message = this.#messages[received ?? -1]
    const change = roleChangeOf(this.#roles, node, before, this.#summaryOf(node))
    const concluded = outputTitle(this.#roles, node, outputs)
    this.#steps.push({
      event,
      atMicros,
      node,
      ...stepWords(this.#diagram, event),
      causes: message ? [message.sentMicros / microsPerSecond] : [],
      changes: this.#fields?.take(replayed, event) ?? changes,
      received,
      sent: (step.kind === 'duplicate' ? [step] : sent).map((one) => this.#send(one, atMicros)),
    })
    const kind = change?.mark ?? (concluded ? 'decided' : undefined)
    const period = hueOf(this.#summaryOf(node))
    const text = change?.text ?? concluded ?? ''
    if (kind) this.#marks.push({ atMicros, kind, node, period, text, step: event })
  }

  #summaryOf(node: NodeId) {
    return this.#nodes[node]?.nodeStates.at(-1)?.summary
  }

  /** Records the state of every node, and returns the fields that changed in each. */
  #observe(nodes: Nodes, atMicros: Micros): RecordedChange[][] {
    const all = [...this.#nodes.keys()]
    const down = all.filter((id) => !nodes.has(id))
    const faultState = { sides: [all], down, paused: [], byzantine: this.#byzantine }
    this.#captions.push({ atMicros, ...this.#presentation.caption(nodes, faultState) })
    return this.#nodes.map(({ nodeStates, log, fields }, id) => {
      const node = nodes.get(id)
      const summary = node && this.#presentation.summary(node)
      nodeStates.push({
        atMicros,
        condition: node ? 'up' : 'down',
        summary: summary && (this.#colours?.coloured(`${id}`, summary) ?? summary),
        timer: undefined,
        byzantineStrategy: this.#byzantine.includes(id) ? 'Byzantine' : undefined,
      })
      if (!node) return []
      if (this.#presentation.log) log.observe(this.#presentation.log(node), atMicros)
      this.#family.observe(id, node, atMicros)
      return fields.since(node)
    })
  }

  #send({ from, to, message }: EnvelopeView, sentMicros: Micros): number {
    const index = this.#messages.length
    this.#messages.push({
      from,
      to,
      kind: messageWords(message).label,
      summary: {
        kind: 'heartbeat',
        period: hueOf(this.#summaryOf(from)),
        text: messageText(withCommandLists(message)),
      },
      sentMicros,
      // Unless a step delivers or drops it, it is still in flight at the end.
      arrivesMicros: 2 * this.#endMicros,
      lost: undefined,
      name: '',
    })
    const key = JSON.stringify([from, to, message])
    this.#inFlight.set(key, [...(this.#inFlight.get(key) ?? []), index])
    return index
  }

  #arrive(envelope: EnvelopeView, lost: RecordedMessage['lost'], arrivesMicros: Micros): number {
    const key = JSON.stringify([envelope.from, envelope.to, envelope.message])
    // A message that no step sent was already in flight in the initial state.
    if (!this.#inFlight.get(key)?.length) this.#send(envelope, 0)
    const index = this.#inFlight.get(key)?.shift() as number
    const message = this.#messages[index] as RecordedMessage
    this.#messages[index] = { ...message, arrivesMicros, lost }
    return index
  }
}
