import type { View } from '@quorate/protocol-api/contract/schema/type'

/**
 * A message sequence chart (space-time diagram) of a run or a counterexample, as plain data. It has a lane
 * for each participant and a sequence of moments. A moment is one step of one node, or one fault, so at
 * most one message is delivered or lost in it.
 */
export interface MessageDiagram {
  readonly title: string
  readonly lanes: readonly Lane[]
  readonly moments: readonly DiagramMoment[]
  readonly arrows: readonly Arrow[]
  /** A sentence that describes what the diagram omits. */
  readonly omitted?: string
  /** The state of each correct node at the end of the diagram. */
  readonly finalStates?: readonly LaneState[]
}

/** The state of a node. */
export interface LaneState {
  /** The index of its lane. */
  readonly lane: number
  /** If the node is down, the fields are those before its crash. */
  readonly down: boolean
  /** Fields that have their initial value on every node of the role are omitted. */
  readonly fields: { readonly [name: string]: View }
  /** The records that it has written, but that are not yet durable. */
  readonly unsynced: readonly View[]
  /** In a stall of a protocol with timers: those that are set. */
  readonly timers?: readonly string[]
}

/** A change of a node's state, in words. */
export interface FieldChange {
  /** A field, or the path to a part of it: `progress[1].next`. */
  readonly field: string
  /** Absent if a collection only gains elements. */
  readonly before?: string
  /** Absent if a collection only loses elements. */
  readonly after?: string
  /** Whether the field must survive a crash. */
  readonly durable?: true
}

/** A node or a client. */
export interface Lane {
  /** Its name in a sentence: `node 0`, `client 2`. */
  readonly name: string
  /** A character or two: `0`, `c2`. */
  readonly label: string
  readonly role: 'node' | 'client'
  /** The node's role, if the protocol declares roles with counts. */
  readonly nodeRole?: string
  /** An annotation, such as that the node is Byzantine. */
  readonly note?: string
}

/** One row of a diagram: a step of one node, or a fault. */
export interface DiagramMoment {
  /** The number of the step or event, as in `quorate replay`. */
  readonly number: number
  /** Virtual time; absent in a counterexample. */
  readonly timeMicros?: number
  /** In a counterexample whose clocks advance: the latest time on any clock. */
  readonly clockMicros?: number
  readonly marks: readonly Mark[]
  readonly notes: readonly Note[]
  /** The number of moments that are omitted before this one. */
  readonly omittedBefore?: number
  /** What the step changes in its node. A restart is compared with the state before the crash. */
  readonly changes?: readonly FieldChange[]
  /** What the step writes to its node's disk: the kinds of its records, or the names of its files. */
  readonly writes?: readonly string[]
  /** Set for a sync after which later records of the node are still not durable. */
  readonly partialSync?: true
  /** Set if the moment explains nothing by itself, such as a start or a handshake. */
  readonly routine?: true
  /** In a simulated run: the step's messages that enter the network, even if no arrow shows them. */
  readonly sends?: readonly Sending[]
  /** Whether the violation names this event. */
  readonly witness?: true
  /** Set if a request that the violation is about reaches a node in this event, or is handled in it. */
  readonly request?: 'arrival' | 'step'
}

export type MarkKind =
  | 'start'
  | 'timeout'
  | 'command'
  | 'reply'
  | 'durable'
  | 'mined'
  | 'lie'
  | 'crash'
  | 'restart'
  | 'output'
  | 'violation'

/** Something that happens in one lane. */
export interface Mark {
  /** The index of its lane. */
  readonly lane: number
  readonly kind: MarkKind
  /** The text that follows the lane's name: `decides 02`. Empty if a note describes the event. */
  readonly text: string
}

/** The note on the first step of the cycle of a counterexample. */
export const cycleNote = 'the steps from here on repeat for ever'

/** A sentence about a moment. */
export interface Note {
  /** `fault`: a fault was injected. `network`: a message was duplicated. `violation`: a property is violated. */
  readonly kind: 'fault' | 'network' | 'narration' | 'violation'
  readonly text: string
}

/** The outcome of a message within the diagram. */
export type Fate = 'delivered' | 'lost' | 'in flight'

/** A message between two lanes. */
export interface Arrow {
  /** The kind of message. */
  readonly label: string
  /** Its fields, in words; empty if it has none. */
  readonly detail: string
  readonly fromLane: number
  readonly toLane: number
  /** The index of the moment in which it was sent; undefined if that moment is not shown. */
  readonly sent: number | undefined
  /** The index of the moment in which it was delivered or lost; undefined while it is in flight. */
  readonly ended: number | undefined
  readonly fate: Fate
  /** Set if it is lost because it arrives while its receiver is down. */
  readonly isReceiverDown?: true
  /** Whether it is a copy that the network made. */
  readonly copy: boolean
  /** The client that sends or receives it, if several clients share the lane. */
  readonly client?: string
}

/** The kind of a message, and its way. */
export type Sending = Pick<Arrow, 'label' | 'fromLane' | 'toLane' | 'client'>

/** One line of the text that describes a moment. */
export interface MomentLine {
  readonly kind: MarkKind | Note['kind'] | 'receipt' | 'loss' | 'sending'
  /** The name of the lane that acted, or empty. */
  readonly who: string
  readonly what: string
  /** More about it, such as the fields of a message. */
  readonly detail: string
  /** The index of its mark in the moment, if it has one. */
  readonly mark?: number
}

/**
 * The lines that describe a moment, in reading order.
 * @param sendings whether to list the messages that are sent, which is needed if no arrows show them
 */
export function linesOf(
  diagram: MessageDiagram,
  index: number,
  sendings: 'with sendings' | 'without sendings',
): MomentLine[] {
  const moment = diagram.moments[index]
  if (!moment) throw new RangeError(`no moment ${index}: there are ${diagram.moments.length}`)
  const endings = diagram.arrows
    .filter((arrow) => arrow.ended === index)
    .map((arrow) => endingLine(diagram, arrow, sentText(diagram, arrow.sent, index)))
  const marks = moment.marks.flatMap(({ kind, lane, text }, mark): MomentLine[] => {
    const who = diagram.lanes[lane]?.name ?? ''
    return text === '' ? [] : [{ kind, who, what: text, detail: '', mark }]
  })
  const notes = moment.notes.map(({ kind, text }) => ({ kind, who: '', what: text, detail: '' }))
  // A request that arrives in the same moment is omitted, because its receipt is already listed.
  const leaving = diagram.arrows.filter(
    ({ sent, ended, copy }) => sent === index && ended !== index && !copy,
  )
  const hasReplied = moment.marks.some(({ kind }) => kind === 'reply')
  const listed = leaving.filter(({ client }) => !hasReplied || client === undefined)
  const sent = sendings === 'with sendings' ? sendingLines(diagram, listed) : []
  return [...endings, ...marks, ...sent, ...notes]
}

/** The lines that describe a moment, as strings. */
export function momentWords(diagram: MessageDiagram, index: number): string[] {
  return linesOf(diagram, index, 'with sendings').map(({ who, what, detail, kind }) => {
    const text = who === '' ? what : `${who} ${what}`
    const mark = kind === 'violation' ? '× ' : ''
    return mark + (detail === '' ? text : `${text}: ${detail}`)
  })
}

/**
 * The line for the delivery or the loss of a message.
 * @param since says when it was sent, or is empty
 */
export function endingLine(diagram: MessageDiagram, arrow: Arrow, since: string): MomentLine {
  const { label, detail, fate, copy, fromLane, toLane } = arrow
  const from = whoIs(arrow, diagram.lanes[fromLane])
  const to = whoIs(arrow, diagram.lanes[toLane])
  const again = copy ? ' again' : ''
  if (fate === 'lost') {
    const message = `${label} from ${from?.name} to ${to?.name}`
    const what = arrow.isReceiverDown
      ? `${message}${since && `${since},`} is lost because ${to?.name} is down`
      : `${message} is lost${since}`
    return { kind: 'loss', who: '', what, detail }
  }
  const isWhole = isTypedReply(diagram, arrow)
  return {
    kind: 'receipt',
    who: to?.name ?? '',
    what: receiptText(isWhole ? `${label}(${detail})` : label, from, to) + again + since,
    detail: isWhole ? '' : detail,
  }
}

/** Whether an arrow brings a client a result with named fields, which is written as in `granted(token: 1)`. */
export function isTypedReply({ lanes }: MessageDiagram, arrow: Arrow | undefined): boolean {
  if (arrow?.fate !== 'delivered' || lanes[arrow.toLane]?.role !== 'client') return false
  return arrow.label !== 'refused' && /^\w+:\s/.test(arrow.detail)
}

/** The lane, renamed after the arrow's client if several clients share it. */
function whoIs({ client }: Sending, lane: Lane | undefined): Lane | undefined {
  return lane?.role === 'client' && client !== undefined ? { ...lane, name: client } : lane
}

function receiptText(label: string, from: Lane | undefined, to: Lane | undefined): string {
  return `${to?.role === 'client' ? 'gets the reply' : 'receives'} ${label} from ${from?.name}`
}

/** Lists lanes briefly: `nodes 0, 2`, or with roles `controller, stores 2, 3`. A role with an irregular plural stays as it is. */
export function laneList(lanes: readonly (Lane | undefined)[]): string {
  const roleOf = (lane: Lane | undefined) => {
    const role = lane?.nodeRole ?? 'node'
    return lane?.name === `${role} ${lane?.label}` ? role : undefined
  }
  const names = lanes.map((lane, i) => {
    const role = roleOf(lane)
    if (role !== undefined && role === roleOf(lanes[i - 1])) return lane?.label
    const isPlural = role === roleOf(lanes[i + 1]) && /[a-gi-rt-w]$/.test(role ?? '')
    return isPlural ? `${role}s ${lane?.label}` : lane?.name
  })
  return names.join(', ')
}

/** When it was sent, unless that was in the moment before. */
function sentText({ moments }: MessageDiagram, sent: number | undefined, index: number): string {
  if (sent === undefined) return ', sent earlier'
  return sent >= index - 1 ? '' : `, sent in step ${moments[sent]?.number}`
}

/** One line for each kind of message among those that are sent in a moment. */
export function sendingLines({ lanes }: MessageDiagram, arrows: readonly Sending[]): MomentLine[] {
  const groups = new Map<string, Sending[]>()
  for (const arrow of arrows) {
    const key = `${arrow.fromLane} ${arrow.label} ${arrow.client}`
    groups.set(key, [...(groups.get(key) ?? []), arrow])
  }
  return [...groups.values()].map((group) => {
    const first = group[0] as Sending
    const { fromLane, label } = first
    const to = [...new Set(group.map(({ toLane }) => toLane))].sort((left, right) => left - right)
    const receivers = to.map((index) => whoIs(first, lanes[index]))
    const isReply = lanes[to[0] ?? 0]?.role === 'client'
    const what = isReply
      ? `replies to ${receivers[0]?.name}: ${label}`
      : `sends ${label} to ${laneList(receivers)}`
    return { kind: 'sending', who: lanes[fromLane]?.name ?? '', what, detail: '' }
  })
}

/**
 * Describes the messages that are still in flight at the end. Messages of one kind that were sent in the
 * same step share a line.
 */
export function inFlightLines({ arrows, lanes, moments }: MessageDiagram): string[] {
  const groups = new Map<string, Arrow[]>()
  for (const arrow of arrows) {
    if (arrow.fate !== 'in flight') continue
    const key = `${arrow.sent} ${arrow.fromLane} ${arrow.label}`
    groups.set(key, [...(groups.get(key) ?? []), arrow])
  }
  return [...groups.values()].map((group) => {
    const { label, fromLane, sent } = group[0] as Arrow
    const since = sent === undefined ? '' : `, sent in step ${moments[sent]?.number}`
    const to = group.map(({ toLane }) => lanes[toLane]?.name).join(', ')
    return `${label} from ${lanes[fromLane]?.name} to ${to}${since}`
  })
}

/**
 * For each outage of a lane, the indexes of the moments in which it starts and ends. The end is undefined
 * if the node never restarts.
 */
export function outagesOf(
  { moments }: MessageDiagram,
  lane: number,
): readonly (readonly [from: number, to: number | undefined])[] {
  const outages: [number, number | undefined][] = []
  for (const [index, { marks }] of moments.entries()) {
    for (const mark of marks) {
      const last = outages.at(-1)
      if (mark.lane !== lane) continue
      if (mark.kind === 'crash' && (!last || last[1] !== undefined))
        outages.push([index, undefined])
      if (mark.kind === 'restart' && last && last[1] === undefined) last[1] = index
    }
  }
  return outages
}
