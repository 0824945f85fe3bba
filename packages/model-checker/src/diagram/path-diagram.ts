import { timeSpan } from '@quorate/primitives/quantity'
import { commandWords } from '@quorate/properties/value-text'
import type { OpeningEvent } from '@quorate/protocol-api/contract/check-world'
import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import { type NodeRoles, nodeName } from '@quorate/protocol-api/contract/roles'
import type { Type } from '@quorate/protocol-api/contract/schema/type'
import { listText } from '@quorate/protocol-api/text/caption-text'
import type { Wording } from '@quorate/reports/diagram/chain-words'
import { DiagramBuilder } from '@quorate/reports/diagram/diagram-builder'
import { cycleNote, type MessageDiagram } from '@quorate/reports/diagram/message-diagram'
import { laneOf } from '@quorate/reports/diagram/node-lane'
import { asRepeated, messageWords, valueWords } from '@quorate/reports/diagram/value-words'
import { outputText, replyText } from '@quorate/reports/words/output-words'
import { reachesDownNode } from '../counterexample/replay.ts'
import type { ReplayedStep } from '../index.ts'
import type { Opening } from '../setup/options.ts'
import { sameRequest } from '../world/linearizability.ts'
import type { EnvelopeView } from '../world/step.ts'
import { envelopeKey } from '../world/step.ts'
import { withCommandLists } from './command-lists.ts'

/** A path found by the model checker, with the annotations for its diagram. */
export interface DrawnPath {
  readonly title: string
  /** The number of nodes. */
  readonly nodes: number
  /** Each node's role, if the protocol declares roles with counts. */
  readonly roles?: readonly string[] | undefined
  /** The nodes that run as twins: two copies with one identity. */
  readonly twins?: readonly NodeId[]
  /** Those of them without fixed sides. The second copy of each gets a lane of its own. */
  readonly twinsWithoutSides?: readonly NodeId[]
  /** The events before the path, if any. */
  readonly opening?: Opening
  /** The nodes that run the code of an attack. */
  readonly attackers?: readonly NodeId[]
  readonly steps: readonly ReplayedStep<AnyNode>[]
  /** The violation at the end of the path. */
  readonly violation?: { readonly nodes: readonly NodeId[]; readonly text: string }
  /** For a liveness violation, the index of the step at which the cycle starts. */
  readonly lasso?: number
  /** The index of the first step of a fair run beyond the bounds of the world. */
  readonly beyondBounds?: number
  /** The type in which the results of replies are encoded, if the protocol declares one. */
  readonly result?: Type<unknown>
  /** @internal By default, `pathWording`. */
  readonly wording?: Wording
  /** Describes the current state in one sentence, which is shown whenever it changes. */
  readonly narrate?: (nodes: ReadonlyMap<NodeId, AnyNode>) => string
}

const maxResultLength = 120

function openingText({ opening = 'started', roles }: DrawnPath): string {
  if (typeof opening === 'string') return 'every node has started'
  const count = opening.length === 1 ? '1 event' : `${opening.length} events`
  const events = opening.map((event) => openingEventText(event, roles))
  return `every node has started, and then came an opening of ${count}: ${events.join('; ')}`
}

export function openingEventText(event: OpeningEvent, roles: NodeRoles): string {
  const name = (node: NodeId) => nodeName(roles, node)
  if ('timeout' in event) return `${name(event.node)} times out (${event.timeout})`
  if ('put' in event)
    return `command ${event.put} is sent${event.node === undefined ? '' : ` to ${name(event.node)}`}`
  if ('crash' in event) return `${name(event.crash)} crashes`
  if ('restart' in event) return `${name(event.restart)} restarts`
  if ('mine' in event) return `${name(event.mine)} finds a block`
  if ('deliver' in event) return `${name(event.deliver[1])} hears from ${name(event.deliver[0])}`
  if ('lose' in event) return 'all messages are lost'
  if (event.settle === 'all') return 'all messages arrive'
  return `only the messages among ${listText(event.settle.map(name))} arrive`
}

/** The note on the lane of a twin. Any other note on a lane says how its node is Byzantine. */
export const secondCopyNote = 'its second copy'

function byzantineNote({ twins, attackers }: DrawnPath, node: NodeId): string | undefined {
  if (twins?.includes(node)) return 'Byzantine: twins'
  return attackers?.includes(node) ? 'Byzantine: attack' : undefined
}

/**
 * Converts a model checker's path to a diagram. The initial state is moment 0, and steps are counted from
 * 1. An arrow joins the step that sent a message to the step that delivers it. Identical messages are
 * delivered in the order they were sent.
 */
export function diagramOfPath(path: DrawnPath): MessageDiagram {
  const lanes = Array.from({ length: path.nodes }, (_, node) =>
    laneOf(path.roles, node, byzantineNote(path, node)),
  )
  const { twinsWithoutSides = [] } = path
  for (const node of twinsWithoutSides) {
    const lane = laneOf(path.roles, node, secondCopyNote)
    lanes.push({ ...lane, name: `${lane.name}'`, label: `${node}'` })
  }
  const builder = new DiagramBuilder(lanes)
  const copies = new CopyLanes(path.nodes, twinsWithoutSides)
  builder.begin(0)
  for (const lane of lanes.keys()) builder.mark(lane, 'start', '')
  builder.note('narration', openingText(path))
  if (typeof (path.opening ?? 'started') === 'string') builder.annotate({ routine: true })
  let lastNarration = ''
  let lastMicros = 0
  for (const [i, replayed] of path.steps.entries()) {
    builder.begin(i + 1)
    addStep(builder, replayed, copies, path)
    const { timeMicros = 0 } = replayed
    if (timeMicros > lastMicros) builder.note('narration', `the time is ${timeSpan(timeMicros)}`)
    if (replayed.timeMicros !== undefined) builder.annotate({ clockMicros: timeMicros })
    lastMicros = timeMicros
    const now = path.narrate?.(replayed.nodes) ?? ''
    if (now !== '' && now !== lastNarration) builder.note('narration', now)
    lastNarration = now
    if (i === path.beyondBounds)
      builder.note('narration', 'from here on, the run is fair and has no bounds')
    if (i === path.lasso) builder.note('violation', cycleNote)
  }
  if (path.violation) {
    if (path.beyondBounds !== undefined && path.lasso === undefined)
      builder.note('violation', 'no message, timer or retry changes anything after this')
    for (const node of new Set(path.violation.nodes)) builder.mark(node, 'violation', '')
    builder.note('violation', path.violation.text)
  }
  return builder.build(path.title)
}

/** Finds the lanes of the copies of twins. A delivery does not say which copy sent its message. */
class CopyLanes {
  readonly #nodes: number
  readonly #twins: readonly NodeId[]
  /** For each envelope, the lanes that have sent it, oldest first. */
  readonly #senders = new Map<string, number[]>()

  constructor(nodes: number, twins: readonly NodeId[]) {
    this.#nodes = nodes
    this.#twins = twins
  }

  of(node: NodeId, copy: 'second' | undefined): number {
    return copy && this.#twins.includes(node) ? this.#nodes + this.#twins.indexOf(node) : node
  }

  addSent(lane: number, envelope: EnvelopeView): void {
    const key = envelopeKey(envelope)
    this.#senders.set(key, [...(this.#senders.get(key) ?? []), lane])
  }

  /** The last sender stays known, for duplicates. */
  senderOf(envelope: EnvelopeView, isTaken: boolean): number {
    const lanes = this.#senders.get(envelopeKey(envelope)) ?? []
    return (isTaken && lanes.length > 1 ? lanes.shift() : lanes[0]) ?? envelope.from
  }
}

/** A read of the model checker's state machine returns a list, which may be empty. */
const listWords = (hex: string) =>
  hex === '00' ? '[]' : valueWords(withCommandLists(hex), maxResultLength)

export const pathWording: Wording = {
  message: (view) => messageWords(withCommandLists(view)),
  result: listWords,
  shown: withCommandLists,
}

function addStep(
  builder: DiagramBuilder,
  replayed: ReplayedStep<AnyNode>,
  copies: CopyLanes,
  path: DrawnPath,
): void {
  const { step, sent, outputs, replies, thrown } = replayed
  const { message: wordsOf, result } = path.wording ?? pathWording
  const lane = copies.of('node' in step ? step.node : step.to, step.copy)
  addEvent(builder, replayed, lane, copies, path)
  for (const output of outputs) builder.mark(lane, 'output', outputText(output, commandWords))
  for (const reply of replies)
    builder.mark(
      lane,
      'reply',
      replyText(`client ${reply.request.client}`, reply.outcome, path, result, path.roles),
    )
  if (thrown !== undefined) builder.mark(lane, 'violation', `throws an exception: ${thrown}`)
  for (const envelope of sent) {
    const { to, copy, message } = envelope
    copies.addSent(lane, envelope)
    builder.send(lane, copies.of(to, copy), JSON.stringify(message), wordsOf(message))
  }
}

function addEvent(
  builder: DiagramBuilder,
  replayed: ReplayedStep<AnyNode>,
  lane: number,
  copies: CopyLanes,
  { roles, steps, wording = pathWording }: DrawnPath,
): void {
  const wordsOf = wording.message
  const { step, invoked } = replayed
  const draws = step.drawn ? `, drawing ${step.drawn.join(' and ')}` : ''
  const sharesLane = step.copy === 'second' && 'node' in step && lane === step.node
  const drawn = sharesLane ? ` (in its second copy)${draws}` : draws
  switch (step.kind) {
    case 'deliver':
    case 'lose': {
      const { kind, to, message } = step
      const arrival = reachesDownNode(replayed) ? 'receiver down' : 'delivered'
      const ending = kind === 'lose' ? 'lost' : arrival
      const sender = copies.senderOf(step, true)
      builder.end(ending, sender, lane, JSON.stringify(message), wordsOf(message))
      if (step.drawn)
        builder.note('narration', `${nodeName(roles, to)} draws ${step.drawn.join(' and ')}`)
      return
    }
    case 'duplicate': {
      const { from, to, message } = step
      const words = wordsOf(message)
      builder.duplicate(copies.senderOf(step, false), lane, JSON.stringify(message), words)
      return builder.note(
        'network',
        `${words.label} from ${nodeName(roles, from)} to ${nodeName(roles, to)} is duplicated`,
      )
    }
    case 'timeout':
      return builder.mark(lane, 'timeout', `times out (${step.timer})${drawn}`)
    case 'propose': {
      const request = step.request ?? invoked?.request
      const first = steps.findIndex(
        (one) => request && one.invoked && sameRequest(one.invoked.request, request),
      )
      const isRepeated = first >= 0 && first + 1 < builder.now
      const { label, detail } = asRepeated(
        wordsOf(step.command),
        isRepeated ? first + 1 : undefined,
      )
      const by = request ? ` from client ${request.client}` : ''
      const fields = detail === '' ? '' : `: ${detail}`
      return builder.mark(
        lane,
        'command',
        `receives ${request ? '' : 'the request '}${label}${by}${fields}${drawn}`,
      )
    }
    case 'mine':
      return builder.mark(lane, 'mined', `finds a block${drawn}`)
    case 'sync':
      return builder.mark(lane, 'durable', `syncs its oldest write to disk${drawn}`)
    case 'crash': {
      const survivors =
        step.survivors === 0 ? '' : `; ${step.survivors} of its unfinished writes survive`
      return builder.mark(lane, 'crash', `crashes${survivors}`)
    }
    case 'restart':
      return builder.mark(lane, 'restart', `restarts${drawn}`)
    case 'lie':
      return builder.mark(lane, 'lie', `lies: ${step.change}`)
  }
}
