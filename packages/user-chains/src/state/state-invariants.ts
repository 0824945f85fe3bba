// A chain's invariants over its state, in the forms that the model checker and the simulator need.

import { prototypeThatRefuses } from '@quorate/primitives/unknown-names'
import type { Invariant, Moment, NodeId } from '@quorate/protocol-api'
import { ProtocolError, thrownText } from '@quorate/protocol-api/contract/protocol-error'
import { type Examined, examined } from '@quorate/protocol-api/contract/verdict'
import type { ReadonlyChainState, StateInvariant } from '../declaration.ts'
import { genesisBlock, type NodeBlock } from '../messages.ts'
import { Context } from '../rule-arguments.ts'
import { wrongResult } from '../rules.ts'
import { BlockChecker, type StoredBlock } from './block-checker.ts'
import type { State } from './block-states.ts'
import { differences, entriesFrom, valueAt } from './persistent-map.ts'
import type { StateNode } from './state-node.ts'
import { blockAtHeight, changesText, stateText, transactionsText } from './state-words.ts'
import { checkKey, parsedValue } from './stored-value.ts'

/** A message names this many transactions and keys. The explanation has more. */
const maxNamed = 4

/** One invariant of a chain. Each block is judged once, however many nodes and states of a search have it. */
export class CheckedInvariant implements Invariant<StateNode> {
  readonly property: string
  /** A node never forgets a block while it is up. */
  readonly stable = true
  readonly #chain: string
  readonly #declared: StateInvariant
  readonly #results = new WeakMap<NodeBlock, boolean>()

  constructor(chain: string, declared: StateInvariant) {
    this.property = declared.property
    this.#chain = chain
    this.#declared = declared
  }

  broken(nodes: ReadonlyMap<NodeId, StateNode>) {
    for (const [id, node] of nodes) {
      const block = this.firstBrokenBlock(node)
      if (block) return { nodes: [id], message: messageFor(node, block) }
    }
    return undefined
  }

  /** The lowest of the node's blocks after which the invariant is false. */
  firstBrokenBlock(node: StateNode): NodeBlock | undefined {
    let first = this.#ifBroken(node, genesisBlock.id)
    for (const { id, height } of node.blocks.values())
      if (!first || height < first.height) first = this.#ifBroken(node, id) ?? first
    return first
  }

  holdsAfter(node: StateNode, block: NodeBlock): boolean {
    const result = this.#results.get(block) ?? this.#ask(node, block)
    this.#results.set(block, result)
    return result
  }

  #ifBroken(node: StateNode, id: string): NodeBlock | undefined {
    const block = node.linked(id)
    return this.holdsAfter(node, block) ? undefined : block
  }

  #ask(node: StateNode, block: NodeBlock): boolean {
    const state = readonlyState(node.stateAfter(block))
    try {
      const result: unknown = this.#declared.holds(state, block, new Context(node.rules))
      if (typeof result === 'boolean') return result
      throw wrongResult(result, 'true or false')
    } catch (error) {
      throw new ProtocolError(
        `${this.#chain}: the invariant '${this.property}' failed after ${blockAtHeight(block)}: ${thrownText(error)}`,
      )
    }
  }
}

/** The simulator checks other invariants less often as a run grows. This checker misses no block. */
export class StateInvariantChecker extends BlockChecker {
  readonly property: string
  readonly #invariant: CheckedInvariant
  #hasSeenGenesis = false
  #blocks = 0

  constructor(invariant: CheckedInvariant) {
    super()
    this.property = invariant.property
    this.#invariant = invariant
  }

  get examined(): Examined {
    return examined(this.#blocks, 'block')
  }

  override stepped(id: NodeId, node: StateNode, moment: Moment): void {
    if (!this.#hasSeenGenesis) {
      this.#hasSeenGenesis = true
      this.#check({ block: node.linked(genesisBlock.id), node, id, event: moment.event })
    }
    super.stepped(id, node, moment)
  }

  protected onBlock(stored: StoredBlock): void {
    this.#blocks += 1
    this.#check(stored)
  }

  #check({ block, node, id, event }: StoredBlock): void {
    if (this.#invariant.holdsAfter(node, block)) return
    const message = messageFor(node, block)
    this.violation = { property: this.property, message, nodes: [id], events: [event] }
  }
}

function messageFor(node: StateNode, block: NodeBlock): string {
  const state = node.stateAfter(block)
  if (block.height === 0) return `it is false for the genesis state: ${stateText(state, maxNamed)}`
  const transactions = transactionsText(block, maxNamed) || 'no transaction'
  const changes = changesText(differences(node.stateAfter(block.parent), state), maxNamed)
  return `it is false after ${blockAtHeight(block)}, which has ${transactions}, and changes ${changes || 'nothing'}`
}

const refusesOthers = prototypeThatRefuses(
  (_, known) => `an invariant can only read the state, with its members ${known}`,
)

function readonlyState(state: State): ReadonlyChainState<unknown> {
  const stored = () => [...entriesFrom(state, '')]
  const entries = () => stored().map(([key, json]): [string, unknown] => [key, parsedValue(json)])
  const jsonAt = (key: string) => {
    checkKey(key)
    return valueAt(state, key)
  }
  const members: ReadonlyChainState<unknown> = {
    get(key) {
      const json = jsonAt(key)
      return json === undefined ? undefined : parsedValue(json)
    },
    has: (key) => jsonAt(key) !== undefined,
    keys: () => stored().map(([key]) => key),
    values: () => stored().map(([, json]) => parsedValue(json)),
    entries,
    get size() {
      return stored().length
    },
    [Symbol.iterator]: () => entries().values(),
  }
  return Object.setPrototypeOf(members, refusesOthers)
}
