import type { ViewWords } from '../words/view-words.ts'
import type {
  Arrow,
  DiagramMoment,
  Fate,
  Lane,
  Mark,
  MessageDiagram,
  Note,
} from './message-diagram.ts'

/** A message that was sent, whether or not it arrived. */
interface Sending {
  readonly fromLane: number
  readonly toLane: number
  /** A key that is equal for identical messages. */
  readonly content: string
  readonly words: ViewWords
  readonly sent: number | undefined
  fate: Fate
  isReceiverDown?: true
  ended: number | undefined
  readonly copy: boolean
  readonly client?: string
}

/** Builds a diagram one moment at a time. */
export class DiagramBuilder {
  readonly #lanes: readonly Lane[]
  readonly #moments: (Omit<DiagramMoment, 'marks' | 'notes'> & { marks: Mark[]; notes: Note[] })[] =
    []
  readonly #sendings: Sending[] = []

  constructor(lanes: readonly Lane[]) {
    this.#lanes = lanes
  }

  /** The index of the current moment. */
  get now(): number {
    return this.#moments.length - 1
  }

  begin(number: number, timeMicros?: number): void {
    const time = timeMicros === undefined ? {} : { timeMicros }
    this.#moments.push({ number, ...time, marks: [], notes: [] })
  }

  /** Sets further members of the current moment. */
  annotate(members: Omit<Partial<DiagramMoment>, 'marks' | 'notes'>): void {
    Object.assign(this.#moments.at(-1) ?? {}, members)
  }

  mark(lane: number, kind: Mark['kind'], text: string): void {
    this.#moments.at(-1)?.marks.push({ lane, kind, text })
  }

  note(kind: Note['kind'], text: string): void {
    this.#moments.at(-1)?.notes.push({ kind, text })
  }

  /** A message leaves in the current moment. */
  send(fromLane: number, toLane: number, content: string, words: ViewWords): void {
    this.#add({ fromLane, toLane, content, words, sent: this.now })
  }

  /** The network makes a copy of a message in flight. */
  duplicate(fromLane: number, toLane: number, content: string, words: ViewWords): void {
    const original = this.#inFlight(fromLane, toLane, content)
    const sent = original ? original.sent : this.#earliest()
    this.#add({ fromLane, toLane, content, words, sent, copy: true })
  }

  /**
   * Delivers or loses a message in the current moment. Identical messages are indistinguishable, so the
   * oldest one in flight is chosen. If none is in flight, this is a redelivery, or the message was sent
   * before the first step.
   */
  end(
    ending: 'delivered' | 'lost' | 'receiver down',
    fromLane: number,
    toLane: number,
    content: string,
    words: ViewWords,
  ): void {
    const end: Partial<Sending> =
      ending === 'receiver down'
        ? { fate: 'lost', isReceiverDown: true, ended: this.now }
        : { fate: ending, ended: this.now }
    const sending = this.#inFlight(fromLane, toLane, content)
    if (sending) {
      Object.assign(sending, end)
      return
    }
    const before = this.#sendings.findLast((one) => isLike(one, fromLane, toLane, content))
    const sent = before ? before.sent : this.#earliest()
    const copy = before !== undefined
    this.#add({ fromLane, toLane, content, words, sent, copy, ...end })
  }

  /** Adds a message whose sending and end are known. */
  add(arrow: Arrow): void {
    const { label, detail, ...rest } = arrow
    this.#sendings.push({ ...rest, content: '', words: { label, detail } })
  }

  build(title: string, omitted?: string): MessageDiagram {
    const arrows = this.#sendings.map(({ content: _, words, ...sending }) => ({
      ...words,
      ...sending,
    }))
    return {
      title,
      lanes: this.#lanes,
      moments: this.#moments,
      arrows,
      ...(omitted === undefined ? {} : { omitted }),
    }
  }

  /** The start, if it is shown. */
  #earliest(): number | undefined {
    return this.#moments[0]?.number === 0 ? 0 : undefined
  }

  #inFlight(fromLane: number, toLane: number, content: string): Sending | undefined {
    return this.#sendings.find(
      (one) => one.fate === 'in flight' && isLike(one, fromLane, toLane, content),
    )
  }

  #add(
    sending: Pick<Sending, 'fromLane' | 'toLane' | 'content' | 'words' | 'sent'> & Partial<Sending>,
  ): void {
    this.#sendings.push({ fate: 'in flight', ended: undefined, copy: false, ...sending })
  }
}

function isLike(sending: Sending, fromLane: number, toLane: number, content: string): boolean {
  return sending.fromLane === fromLane && sending.toLane === toLane && sending.content === content
}
