import { Block, type Identifier, Transaction } from '@quorate/bitcoin-rules'
import type { BlockEntry } from '@quorate/protocols/nakamoto'
import type { RegtestNode } from '../node/regtest-node.ts'
import { isSegwitActive } from '../node/segwit-activation.ts'
import {
  type ChainRequest,
  type Item,
  itemType,
  maxHeaders,
  type Version,
  type WireMessage,
} from './wire-message.ts'

/** The most block hashes in a response to `getblocks`. */
const maxBlocksPerInventory = 500
/** These peers request witnesses before segwit has activated for them, and ban a peer that sends any. */
const waitsForActivation = /^\/bcoin:v?1\.0\./

/** Serves one peer's read-only requests about the chain and the mempool. */
export class ChainServer {
  readonly #node: RegtestNode
  readonly #waitsForActivation: boolean
  /**
   * The last block of a full `getblocks` response. When the peer requests it, the tip is announced to
   * show that there is more.
   */
  #lastAnnounced: Identifier | undefined

  constructor(node: RegtestNode, { agent }: Version) {
    this.#node = node
    this.#waitsForActivation = waitsForActivation.test(agent)
  }

  headers(request: ChainRequest): WireMessage {
    const entries =
      request.locator.length > 0
        ? this.#following(request, maxHeaders)
        : [this.#node.machine.entryOf(request.stop)]
    return { kind: 'headers', headers: entries.flatMap((entry) => entry?.header ?? []) }
  }

  blockHashes(request: ChainRequest): WireMessage {
    const entries = this.#following(request, maxBlocksPerInventory).filter(
      ({ id }) => id !== request.stop,
    )
    if (entries.length === maxBlocksPerInventory) this.#lastAnnounced = entries.at(-1)?.id
    return blockInventory(entries)
  }

  *data(items: readonly Item[]): Generator<WireMessage> {
    const missing: Item[] = []
    for (const item of items) {
      const found = this.#find(item)
      if (found === undefined) missing.push(item)
      else yield found
      if (item.id !== this.#lastAnnounced) continue
      this.#lastAnnounced = undefined
      yield blockInventory([this.#node.tip])
    }
    if (missing.length > 0) yield { kind: 'notfound', items: missing }
  }

  #following({ locator, stop }: ChainRequest, max: number): BlockEntry[] {
    const { machine } = this.#node
    const known = locator.flatMap((id) => machine.entryOf(id) ?? [])
    const common = known.find((entry) => machine.isActive(entry))?.height ?? 0
    const entries: BlockEntry[] = []
    while (entries.length < max && entries.at(-1)?.id !== stop) {
      const next = this.#node.blockAt(common + 1 + entries.length)
      if (next === undefined) break
      entries.push(next)
    }
    return entries
  }

  #find({ type, id }: Item): WireMessage | undefined {
    const { machine } = this.#node
    const wantsWitness = (type & itemType.witness) !== 0
    const named = type & ~itemType.witness
    if (type === itemType.wtxid) {
      const transaction = machine.mempool.byWtxid(id)
      return transaction && { kind: 'tx', transaction }
    }
    if (named === itemType.transaction) {
      const whole = machine.pool.get(id)?.transaction
      return whole && { kind: 'tx', transaction: wantsWitness ? whole : strippedTransaction(whole) }
    }
    const entry =
      named === itemType.block && !machine.marks.has(id) ? machine.entryOf(id) : undefined
    const whole = entry && machine.bodyOf(entry)
    if (entry === undefined || whole === undefined) return undefined
    const takesWitness = !this.#waitsForActivation || isSegwitActive(entry.parent ?? entry)
    return { kind: 'block', block: wantsWitness && takesWitness ? whole : strippedBlock(whole) }
  }
}

export function blockInventory(entries: readonly BlockEntry[]): WireMessage {
  return { kind: 'inv', items: entries.map(({ id }) => ({ type: itemType.block, id })) }
}

const strippedTransaction = memoize(
  ({ version, inputs, outputs, lockTime }: Transaction) =>
    new Transaction({
      version,
      inputs: inputs.map((input) => ({ ...input, witness: [] })),
      outputs,
      lockTime,
    }),
)

const strippedBlock = memoize(
  ({ header, transactions }: Block) => new Block(header, transactions.map(strippedTransaction)),
)

/** A peer that requests one block 50,000 times must not make the node hold as many copies. */
function memoize<T extends object>(make: (whole: T) => T): (whole: T) => T {
  const made = new WeakMap<T, T>()
  return (whole) => {
    const copy = made.get(whole) ?? make(whole)
    made.set(whole, copy)
    return copy
  }
}
