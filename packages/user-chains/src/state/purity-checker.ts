import { purityProperty } from '@quorate/protocol-api/contract/chain-state'
import { type Examined, examined } from '@quorate/protocol-api/contract/verdict'
import type { StateRules } from '../declaration.ts'
import { idOf, type NodeBlock, sealedOf } from '../messages.ts'
import type { Rules } from '../rules.ts'
import { BlockChecker, type StoredBlock } from './block-checker.ts'
import { type Execution, emptyBlocksAfter, executionOf, type Impurity, replay } from './replay.ts'

/**
 * A variable of the module may change a result only after many calls, as a cap on the supply does. A transaction may be
 * costly, for example to verify a signature, so the remaining blocks are empty ones.
 */
const minReplayed = { blocks: 10_000, transactions: 5_000 }

/** What the runs of one thread have done with a chain. A variable of its module outlives a run. */
interface Replays {
  blocks: number
  transactions: number
  hasTriedEmptyBlocks: boolean
  /** A replay may use up a counter, after which the rules look pure. So later runs report this finding too. */
  found?: { readonly id: string; readonly message: string }
}

const replaysByDeclaration = new WeakMap<object, Replays>()

/**
 * Replays a run's blocks from genesis, as a restarted node does, and demands the same states. The nodes of a simulation
 * share each block's state, so they would agree even under impure rules.
 */
export class PurityChecker extends BlockChecker {
  readonly property = purityProperty
  readonly #stored: StoredBlock[] = []
  #transactions = 0
  #isReplayed = false

  get examined(): Examined {
    const blocks = examined(this.#isReplayed ? this.#stored.length : 0, 'block')
    if (blocks.count === 0) return blocks
    const transactions = examined(this.#transactions, 'transaction').text
    return { ...blocks, text: `${blocks.text} with ${transactions}, replayed from genesis` }
  }

  protected onBlock(stored: StoredBlock): void {
    this.#stored.push(stored)
    this.#transactions += sealedOf(stored.block).transactions.length
  }

  finished(): void {
    // A finding that concerns no block of this run is shown at the first block, so that its diagram is short.
    const [first] = this.#stored
    if (!first) return
    this.#isReplayed = true
    const tip = this.#stored.reduce((best, one) =>
      one.block.height > best.block.height ? one : best,
    )
    const { declared } = tip.node.rules
    const replays = replaysByDeclaration.get(declared) ?? {
      blocks: 0,
      transactions: 0,
      hasTriedEmptyBlocks: false,
    }
    replaysByDeclaration.set(declared, replays)
    const impurity = replays.found ? undefined : this.#search(tip, replays)
    if (impurity)
      replays.found = { id: idOf(impurity.block ?? first.block), message: impurity.message }
    const { found } = replays
    if (!found) return
    const own = this.#stored.find(({ block }) => idOf(block) === found.id)
    const { id, event } = own ?? first
    const message = own ? found.message : `in an earlier run, ${found.message}`
    this.violation = { property: this.property, message, nodes: [id], events: [event] }
  }

  #search(tip: StoredBlock, replays: Replays): Impurity | undefined {
    const { rules } = tip.node
    const ofRun = this.#inOrderOfReplay(tip.block)
    const hasEnoughTransactions = () => replays.transactions >= minReplayed.transactions
    const impurity = repeat(rules, ofRun, replays, hasEnoughTransactions)
    const { applyReward } = rules.declared as StateRules
    if (impurity || !applyReward || replays.hasTriedEmptyBlocks) return impurity
    replays.hasTriedEmptyBlocks = true
    return repeat(rules, emptyBlocksAfter(tip), replays, () => false)
  }

  /** The highest chain comes first, without the stale blocks that were executed in between. */
  #inOrderOfReplay(tip: NodeBlock): Execution[] {
    const chain = new Set<NodeBlock>(tip.latest(tip.height))
    return this.#stored
      .toSorted((one, other) => Number(chain.has(other.block)) - Number(chain.has(one.block)))
      .map(executionOf)
  }
}

/** Replays the blocks at least once. */
function repeat(
  rules: Rules,
  executions: readonly Execution[],
  replays: Replays,
  isEnough: () => boolean,
): Impurity | undefined {
  for (let round = 0; executions.length > 0; round += 1) {
    const impurity = replay(rules, executions, round)
    if (impurity) return impurity
    replays.blocks += executions.length
    for (const { transactions } of executions) replays.transactions += transactions.length
    if (replays.blocks >= minReplayed.blocks || isEnough()) break
  }
  return undefined
}
