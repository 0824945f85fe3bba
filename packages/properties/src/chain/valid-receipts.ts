import { toHex } from '@quorate/primitives/hex'
import type {
  AnyNode,
  Checker,
  Micros,
  Moment,
  NodeId,
  Outcome,
  Protocol,
  RequestId,
  Violation,
} from '@quorate/protocol-api'
import { type Examined, examined } from '@quorate/protocol-api/contract/verdict'
import { type Meaning, meaningOf } from '../request-meaning.ts'
import type { Chains } from './finalised-blocks.ts'
import { judgeReceipt } from './judge-receipt.ts'

/** A request, and when its transaction first reached a node. */
type Submitted = Meaning & { readonly sinceMicros: Micros }

/** Checks each reply of a simulation with `judgeReceipt`. */
export class ValidReceipts implements Checker {
  readonly property = 'receipts are valid'
  readonly kind = 'safety'
  violation: Violation | undefined
  readonly #protocol: Protocol
  readonly #chains: Chains
  readonly #submitted = new Map<string, Submitted>()
  /** By transaction. One that is submitted again may be in a block already. */
  readonly #sinceMicros = new Map<string, Micros>()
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
    if (this.#submitted.has(key)) return
    const meaning = meaningOf(this.#protocol, command)
    const transaction = toHex(meaning.body)
    const sinceMicros = this.#sinceMicros.get(transaction) ?? moment.timeMicros
    this.#sinceMicros.set(transaction, sinceMicros)
    this.#submitted.set(key, { ...meaning, sinceMicros })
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

  #flawOf(id: NodeId, node: AnyNode, { kind, body, sinceMicros }: Submitted, result: Uint8Array) {
    if (kind !== 'included' && kind !== 'final') return undefined
    const { adoptedMicros, finalisedHeights } = this.#chains
    const { namesBlock, flaw } = judgeReceipt(
      this.#protocol,
      { transaction: body, awaits: kind, result, node, chain: this.#chains.of(id) },
      {
        hasNamedBlock: this.#receipts > 0,
        hasFinalised: finalisedHeights.length > 0,
        isOtherNodesBlock: (block) => adoptedMicros.has(block),
        isOlder: (block) => (adoptedMicros.get(block) ?? Number.POSITIVE_INFINITY) < sinceMicros,
      },
    )
    if (namesBlock) this.#receipts++
    return flaw
  }
}
