import type {
  AnyNodeClass,
  MessageSummary,
  Micros,
  NodeId,
  Presentation,
} from '@quorate/protocol-api'
import type { SentMessage } from '@quorate/simulator/simulation/causes'
import type { InjectedFault } from '@quorate/simulator/simulation/faults/fault-driver'
import { formatMessageName } from '@quorate/simulator/simulation/in-flight/message-name'
import type { RecordedMessage } from './recording.ts'

/** A message in flight. */
interface Open {
  readonly content: unknown
  recorded: { -readonly [K in keyof RecordedMessage]: RecordedMessage[K] }
  /** Its index in the current window. */
  index: number
}

/** Records the messages of a run. A window starts with the messages that are in flight. */
export class MessageRecorder {
  recorded: RecordedMessage[] = []
  readonly #type: AnyNodeClass['schema']['message']
  readonly #presentation: Presentation
  /** By receiver. */
  readonly #open = new Map<NodeId, Open[]>()
  /** The last summary is cached, because a broadcast sends the same object to every node. */
  #lastSummary: { readonly message: unknown; readonly summary: MessageSummary } | undefined

  constructor({ schema }: AnyNodeClass, presentation: Presentation) {
    this.#type = schema.message
    this.#presentation = presentation
  }

  begin(): void {
    this.recorded = []
    for (const [, open] of [...this.#open].sort(([one], [other]) => one - other)) {
      for (const one of open) {
        one.recorded = { ...one.recorded }
        one.index = this.recorded.push(one.recorded) - 1
      }
    }
  }

  /**
   * Records a message that the network has accepted.
   * @returns its index, or undefined if a node sent it to itself
   */
  take(sent: SentMessage): number | undefined {
    const { from, to, message, lostBecause } = sent
    if (from === to) return undefined
    const kind = this.#type.kinds[this.#type.kindOf(message as never)] as string
    const recorded: RecordedMessage = {
      from,
      to,
      kind,
      summary: this.#summaryOf(message),
      sentMicros: sent.leavesMicros,
      arrivesMicros: sent.arrivesMicros,
      lost: lostBecause === 'not lost' ? undefined : lostBecause,
      name: formatMessageName(sent.name),
    }
    const index = this.recorded.push(recorded) - 1
    if (recorded.lost === undefined) {
      const open = this.#open.get(to)
      const one = { content: message, recorded, index }
      if (open) open.push(one)
      else this.#open.set(to, [one])
    }
    return index
  }

  /** Records a delivery. Returns the message's index, or undefined if the message is unknown. */
  receive(from: NodeId, to: NodeId, message: unknown, atMicros: Micros): number | undefined {
    return this.#close(from, to, message, atMicros)?.index
  }

  /** Records the loss of a message in flight. A message that the network refused is not known here yet. */
  lose(from: NodeId, to: NodeId, message: unknown, atMicros: Micros): void {
    const one = this.#close(from, to, message, atMicros)
    if (one) one.recorded.lost = 'loss'
  }

  #close(from: NodeId, to: NodeId, message: unknown, atMicros: Micros): Open | undefined {
    const open = this.#open.get(to)
    const at = open?.findIndex((one) => one.content === message && one.recorded.from === from) ?? -1
    if (!open || at < 0) return undefined
    const [one] = open.splice(at, 1) as [Open]
    one.recorded.arrivesMicros = atMicros
    return one
  }

  /** Records an intervention that delayed, delivered or duplicated a message in flight. */
  reached({ action, arrivesMicros }: InjectedFault): void {
    if (arrivesMicros === undefined || !('message' in action)) return
    const { to } = action.message
    const name = formatMessageName(action.message)
    const open = this.#open.get(to)
    const one = open?.find(({ recorded }) => recorded.name === name)
    if (!open || !one) return
    if (action.kind !== 'repeat') one.recorded.arrivesMicros = arrivesMicros
    else {
      const recorded = { ...one.recorded, arrivesMicros }
      open.push({ content: one.content, recorded, index: this.recorded.push(recorded) - 1 })
    }
  }

  /** Forgets the messages that arrived while the recorder was skipping. */
  forgetArrived(nowMicros: Micros): void {
    for (const [node, open] of this.#open)
      this.#open.set(
        node,
        open.filter(({ recorded }) => recorded.arrivesMicros >= nowMicros),
      )
  }

  /** Marks as lost the messages that reached a node while it was down. */
  wasDown(node: NodeId, nowMicros: Micros): void {
    const open = this.#open.get(node)
    if (!open) return
    for (const { recorded } of open) if (recorded.arrivesMicros <= nowMicros) recorded.lost = 'down'
    this.#open.set(
      node,
      open.filter(({ recorded }) => recorded.lost === undefined),
    )
  }

  #summaryOf(message: unknown): MessageSummary {
    const known = this.#lastSummary
    if (known && known.message === message) return known.summary
    const summary = this.#presentation.message(message)
    this.#lastSummary = { message, summary }
    return summary
  }
}
