import type { StateRules } from '../declaration.ts'
import { genesisBlock, idOf, type NodeBlock, sealedOf } from '../messages.ts'
import type { RuleError, Rules } from '../rules.ts'
import { deleted } from './draft.ts'
import { type PersistentMap, valueAt, withEntry, withoutKey } from './persistent-map.ts'
import { stateHash } from './state-hash.ts'
import { quotedTransaction, StateTransition, textOf } from './state-transition.ts'
import { jsonOf } from './stored-value.ts'

/** The values are JSON. */
export type State = PersistentMap<string>

/** A large genesis state takes long to build, and every run of a chain starts from the same one. */
const genesisStates = new WeakMap<object, State>()

export function genesisStateOf({ declared }: Rules): State {
  let state = genesisStates.get(declared)
  if (state) return state
  for (const [key, value] of Object.entries((declared as StateRules).state ?? {}))
    state = withEntry(state, key, jsonOf(key, value))
  genesisStates.set(declared, state)
  return state
}

/** @param changes as a `Draft` commits them */
export function withChanges(before: State, changes: ReadonlyMap<string, string>): State {
  let state = before
  for (const [key, json] of changes)
    state = json === deleted ? withoutKey(state, key) : withEntry(state, key, json)
  return state
}

/**
 * The state after each block. It follows from the block's id, so the nodes of a simulation share it. A reorg or a side
 * branch needs no undoing, because the states of earlier blocks stay as they are.
 */
export class BlockStates {
  readonly #rules: Rules
  readonly #states = new Map<string, State>()
  readonly #hashes = new Map<string, string>()
  /** The blocks in `#states` that have a transaction, by the transaction's text. */
  readonly #blocksWith = new Map<string | undefined, NodeBlock[]>()

  constructor(rules: Rules) {
    this.#rules = rules
    this.#states.set(genesisBlock.id, genesisStateOf(rules))
  }

  /** The state after a block for which `execute` has succeeded. */
  after(block: NodeBlock): State {
    return this.#states.get(idOf(block))
  }

  /** The hash of that state. It begins with the nearest ancestor that has been hashed, and reads only what has changed. */
  hashAfter(block: NodeBlock): string {
    let ancestor = block
    while (ancestor.height > 0 && !this.#hashes.has(idOf(ancestor))) ancestor = ancestor.parent
    const known = this.#hashes.get(idOf(ancestor))
    const base = known === undefined ? undefined : { state: this.after(ancestor), hash: known }
    const hash = stateHash(this.after(block), base)
    this.#hashes.set(idOf(block), hash)
    return hash
  }

  /**
   * Computes the state after a block whose id has been verified. After a restart, that includes its ancestors.
   * @param link returns the one object for a block that is valid
   * @returns why the block is invalid, or undefined
   */
  execute(
    tip: NodeBlock,
    link: (block: NodeBlock) => NodeBlock,
    onFailure: (error: RuleError) => void,
  ): string | undefined {
    const pending: NodeBlock[] = []
    for (let block = tip; !this.#states.has(idOf(block)); block = block.parent) pending.push(block)
    for (const block of pending.reverse()) {
      const flaw = this.#executeOne(block, onFailure)
      if (flaw !== undefined)
        return block === tip ? flaw : `its ancestor at height ${block.height} is invalid: ${flaw}`
      this.#index(link(block))
    }
    return undefined
  }

  #executeOne(block: NodeBlock, onFailure: (error: RuleError) => void): string | undefined {
    const parentState = this.after(block.parent)
    const changes = new Map<string, string>()
    const before = (key: string) => valueAt(parentState, key)
    const transition = new StateTransition(this.#rules, block, { before, changes }, onFailure)
    const seen = new Set<string | undefined>()
    for (const transaction of sealedOf(block).transactions) {
      const text = textOf(transaction)
      const isRepeated =
        seen.has(text) || this.#blocksWith.get(text)?.some((one) => one.leadsTo(block.parent))
      const reason = isRepeated ? 'it is on this chain already' : transition.apply(transaction)
      if (reason !== undefined)
        return `its transaction ${text === undefined ? seen.size + 1 : quotedTransaction(text)} is refused: ${reason}`
      seen.add(text)
    }
    transition.payRewards(block)
    this.#states.set(idOf(block), withChanges(parentState, changes))
    return undefined
  }

  #index(block: NodeBlock): void {
    for (const transaction of sealedOf(block).transactions) {
      const text = textOf(transaction)
      const blocks = this.#blocksWith.get(text)
      if (blocks) blocks.push(block)
      else this.#blocksWith.set(text, [block])
    }
  }
}
