import type { NodeId } from '@quorate/protocol-api/contract/identity'
import { checkNothingForgotten } from '@quorate/protocol-api/contract/schema/forgotten'
import type { Renaming } from '@quorate/protocol-api/contract/schema/rename'
import type { Type } from '@quorate/protocol-api/contract/schema/type'
import { VectorTable } from '../tables/vector-table.ts'
import { contentHash } from './content-hash.ts'
import { ValueTable } from './value-table.ts'

/** Interns envelopes: messages with their sender and recipient. Equal envelopes have the same id. */
export class Envelopes {
  readonly #messages: ValueTable<unknown>
  readonly #type: Type<unknown>
  readonly #isTrusted: boolean
  readonly #table = new VectorTable()

  constructor(message: Type<unknown>, isTrusted = false) {
    this.#type = message
    this.#isTrusted = isTrusted
    const seal = (value: unknown) => contentHash((writer) => message.write(writer, value))
    this.#messages = new ValueTable({
      hash: (value) => message.hash(0, value),
      equal: (left, right) => message.equal(left, right),
      ...(!isTrusted && { seal }),
    })
  }

  get count(): number {
    return this.#table.count
  }

  /** The kinds of the messages that were sent, in alphabetical order. */
  kinds(): string[] {
    const kindAt = (id: number) => (this.#messages.at(id) as { readonly kind: string }).kind
    return [...new Set(Array.from({ length: this.#messages.count }, (_, id) => kindAt(id)))].sort()
  }

  /** Interns an envelope and returns its id. The message is frozen, so a protocol that mutates it throws. */
  intern(from: NodeId, to: NodeId, message: unknown): number {
    if (!this.#isTrusted) checkNothingForgotten(this.#type, message, 'message')
    const content = this.#messages.intern(message, (sent) => {
      this.#type.freeze(sent)
      return sent
    })
    return this.#enter(from, to, content)
  }

  /** The id of the same envelope with another recipient. */
  readdressed(id: number, to: number): number {
    return to === this.to(id) ? id : this.#enter(this.from(id), to, this.contentOf(id))
  }

  /** The id of an envelope's message, which is the same for all senders and recipients. */
  contentOf(id: number): number {
    return this.#table.word(id, 2)
  }

  #enter(from: NodeId, to: NodeId, content: number): number {
    const words = this.#table.reserve(3)
    const { end } = this.#table
    words[end] = from
    words[end + 1] = to
    words[end + 2] = content
    return this.#table.enter(3)
  }

  /** The id of the same envelope after the nodes are renumbered. */
  renamed(id: number, renaming: Renaming): number {
    const message = this.#type.rename(this.message(id), renaming)
    const from = renaming[this.from(id)] as NodeId
    return this.intern(from, renaming[this.to(id)] as NodeId, message)
  }

  /** Whether no node has mutated the message. Byte arrays cannot be frozen, so this must be checked. */
  isUnchanged(id: number): boolean {
    return this.#messages.isUnchanged(this.contentOf(id))
  }

  from(id: number): NodeId {
    return this.#table.word(id, 0) as NodeId
  }

  to(id: number): NodeId {
    return this.#table.word(id, 1) as NodeId
  }

  message(id: number): unknown {
    return this.#messages.at(this.contentOf(id))
  }

  /** The kind of an envelope's message. */
  kindOf(id: number): string {
    return (this.message(id) as { readonly kind: string }).kind
  }
}
