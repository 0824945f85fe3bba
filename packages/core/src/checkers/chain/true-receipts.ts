import type {
  AnyNode,
  Checker,
  Moment,
  NodeId,
  Outcome,
  Protocol,
  RequestId,
  Violation,
} from '../../model/index.ts'
import { type Examined, examined } from '../../model/verdict.ts'
import { type Meaning, meaningOf } from '../request-meaning.ts'
import type { Chains } from './finalised-blocks.ts'
import { blockNamedBy, receiptFlaw } from './reported-chain.ts'

/** A request, and when it first reached a node. */
type Submitted = Meaning & Moment

/** A reply names a block that has the client's transaction, and is final if the client awaited that. */
export class TrueReceipts implements Checker {
  readonly property = 'receipts are true'
  readonly kind = 'safety'
  violation: Violation | undefined
  readonly #protocol: Protocol
  readonly #chains: Chains
  readonly #submitted = new Map<string, Submitted>()
  /** By node. They are checked after its step, since it may reply before it outputs the block. */
  readonly #replies = new Map<NodeId, [Submitted, Uint8Array][]>()
  #receipts = 0

  constructor(protocol: Protocol, chains: Chains) {
    this.#protocol = protocol
    this.#chains = chains
  }

  get examined(): Examined {
    return examined(this.#receipts, 'receipt', 'receipts that name a block')
  }

  proposed(_id: NodeId, command: unknown, { client, sequence }: RequestId, moment: Moment): void {
    const key = `${client} ${sequence}`
    if (!this.#submitted.has(key))
      this.#submitted.set(key, { ...meaningOf(this.#protocol, command), ...moment })
  }

  replied(id: NodeId, { client, sequence }: RequestId, outcome: Outcome): void {
    const submitted = this.#submitted.get(`${client} ${sequence}`)
    if (outcome.kind !== 'done' || !submitted) return
    if (!this.#replies.has(id)) this.#replies.set(id, [])
    this.#replies.get(id)?.push([submitted, outcome.result])
  }

  stepped(id: NodeId, node: AnyNode, { event }: Moment): void {
    if (this.#replies.size === 0) return
    for (const [submitted, result] of this.#replies.get(id) ?? []) {
      const flaw = this.#flawOf(id, node, submitted, result)
      if (flaw === undefined) continue
      const message = `node ${id} ${flaw}`
      this.violation ??= { property: this.property, message, nodes: [id], events: [event] }
    }
    this.#replies.delete(id)
  }

  crashed(id: NodeId): void {
    this.#replies.delete(id)
  }

  #flawOf(
    id: NodeId,
    node: AnyNode,
    { kind, body, event, timeMicros }: Submitted,
    result: Uint8Array,
  ) {
    if (kind !== 'included' && kind !== 'final') return undefined
    const protocol = this.#protocol
    const { adoptedMicros, finalisedHeights } = this.#chains
    const chain = this.#chains.of(id)
    // A chain may answer with something else, but not once it has named a block.
    const isBlock = (block: string) =>
      protocol.hasTransaction !== undefined || this.#receipts > 0 || adoptedMicros.has(block)
    if (isBlock(blockNamedBy(result))) this.#receipts++
    // With proof of work, a chain may go by depth alone and never output `finalised`.
    const finalises = protocol.family !== 'proof-of-work' || finalisedHeights.length > 0
    return receiptFlaw(chain, {
      result,
      awaits: finalises ? kind : 'included',
      isBlock,
      mayHaveIt: (block) =>
        protocol.hasTransaction?.(node, block, body) ??
        (adoptedMicros.get(block) ?? 0) >= timeMicros,
      mayBeUndone: chain.reorganisedIn >= event,
    })
  }
}
