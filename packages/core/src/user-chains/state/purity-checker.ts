import { blockText } from '../../checkers/chain/block-text.ts'
import { purityProperty } from '../../model/chain-state.ts'
import { type Examined, examined } from '../../model/verdict.ts'
import { idOf, type NodeBlock, sealedOf } from '../messages.ts'
import type { Rules } from '../rules.ts'
import { BlockChecker, type StoredBlock } from './block-checker.ts'
import type { State } from './block-states.ts'
import { deleted } from './draft.ts'
import { differences, valueAt } from './persistent-map.ts'
import { StateTransition } from './state-transition.ts'
import { keyText, transactionText, valueText } from './state-words.ts'
import { type CaughtCall, impurityCause, trapVariants, withTraps } from './traps.ts'

/** A variable of the module may change a result only after many calls, as a cap on the supply does. */
const minReplayed = { blocks: 10_000, transactions: 100_000 }

/** Such a variable outlives a run, so the replays of all runs in a thread add up. The key is the chain's declaration. */
const replayedSoFar = new WeakMap<object, { blocks: number; transactions: number }>()

interface ExecutedBlock extends StoredBlock {
  readonly before: State
  /** The new JSON of each key that the block has changed. */
  readonly changes: ReadonlyMap<string, string>
}

/**
 * Replays a run's blocks from genesis, as a restarted node does, and demands the same states. The nodes of a simulation
 * share each block's state, so they would agree even under impure rules.
 */
export class PurityChecker extends BlockChecker {
  readonly property = purityProperty
  readonly #blocks: ExecutedBlock[] = []
  #transactions = 0
  #isReplayed = false

  get examined(): Examined {
    const blocks = examined(this.#isReplayed ? this.#blocks.length : 0, 'block')
    if (blocks.count === 0) return blocks
    const transactions = examined(this.#transactions, 'transaction').text
    return { ...blocks, text: `${blocks.text} with ${transactions}, replayed from genesis` }
  }

  protected onBlock(stored: StoredBlock): void {
    const { node, block } = stored
    const before = node.stateAfter(block.parent)
    const changes = new Map<string, string>()
    for (const { key, after = deleted } of differences(before, node.stateAfter(block)))
      changes.set(key, after)
    this.#blocks.push({ ...stored, before, changes })
    this.#transactions += sealedOf(block).transactions.length
  }

  finished(): void {
    const rules = this.#blocks[0]?.node.rules
    if (!rules) return
    this.#isReplayed = true
    const blocks = inOrderOfReplay(this.#blocks)
    const total = replayedSoFar.get(rules.declared) ?? { blocks: 0, transactions: 0 }
    replayedSoFar.set(rules.declared, total)
    for (let round = 0, minRounds = 1; !this.violation; round += 1) {
      const isEnough =
        total.blocks >= minReplayed.blocks || total.transactions >= minReplayed.transactions
      if (isEnough && round >= minRounds) return
      if (withTraps(round, (caught) => this.#replay(rules, blocks, caught)))
        minRounds = trapVariants
      total.blocks += blocks.length
      total.transactions += this.#transactions
    }
    // The next run probably repeats or shrinks this one, and needs as many replays to show the same.
    replayedSoFar.delete(rules.declared)
  }

  /** @returns whether a rule has read the clock or drawn a random number */
  #replay(rules: Rules, blocks: readonly ExecutedBlock[], caught: CaughtCall): boolean {
    let hasCaught = false
    for (const executed of blocks) {
      caught.call = undefined
      const difference = differenceInReplay(rules, executed)
      hasCaught ||= caught.call !== undefined
      if (difference === undefined) continue
      const { block, id, event } = executed
      const message = `when block ${blockText(idOf(block))} at height ${block.height} is replayed, ${difference}. So a restart would change a node's state. A rule is impure, because ${impurityCause(caught.call)}`
      this.violation = { property: this.property, message, nodes: [id], events: [event] }
      break
    }
    return hasCaught
  }
}

/** The highest chain comes first, without the stale blocks that were executed in between. */
function inOrderOfReplay(blocks: readonly ExecutedBlock[]): ExecutedBlock[] {
  let tip = (blocks[0] as ExecutedBlock).block
  for (const { block } of blocks) if (block.height > tip.height) tip = block
  const chain = new Set<NodeBlock>(tip.latest(tip.height))
  return blocks.toSorted((one, other) => +chain.has(other.block) - +chain.has(one.block))
}

/** Applies a block to its parent's state again. That state is the replay's too, since no earlier block has differed. */
function differenceInReplay(rules: Rules, executed: ExecutedBlock): string | undefined {
  const { block, before: state, changes: expected } = executed
  const changes = new Map<string, string>()
  const before = (key: string) => valueAt(state, key)
  let failure: string | undefined
  const transition = new StateTransition(rules, block, { before, changes }, ({ message }) => {
    failure ??= message
  })
  for (const transaction of sealedOf(block).transactions) {
    const reason = transition.apply(transaction)
    if (reason !== undefined)
      return `its transaction ${transactionText(transaction)} is refused (${reason}), although it was applied the first time`
  }
  transition.payRewards(block)
  if (failure !== undefined) return `${failure}, although it did not fail the first time`
  for (const keys of [expected.keys(), changes.keys()])
    for (const key of keys) {
      const [first, now] = [expected, changes].map((one) => one.get(key) ?? before(key) ?? deleted)
      if (first !== now)
        return `${keyText(key)} is ${valueText(now)} afterwards, but was ${valueText(first)} the first time`
    }
  return undefined
}
