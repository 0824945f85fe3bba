// Applies blocks to their parents' states again, and compares the results with the first ones.

import { LinkedBlock } from '../block.ts'
import { type NodeBlock, sealedOf } from '../messages.ts'
import { RuleError, type Rules } from '../rules.ts'
import type { StoredBlock } from './block-checker.ts'
import { type State, withChanges } from './block-states.ts'
import { deleted } from './draft.ts'
import { differences, valueAt } from './persistent-map.ts'
import { StateTransition } from './state-transition.ts'
import { blockAtHeight, jsonOrAbsent, keyText, transactionText } from './state-words.ts'
import { impurityCause, trapVariants, withTraps } from './traps.ts'

/** What a block has done to its parent's state. */
export interface Execution {
  /** It has no data if no node has made it. */
  readonly block: NodeBlock
  readonly transactions: readonly Uint8Array[]
  readonly before: State
  /** The new JSON of each key that the block has changed. */
  readonly changes: ReadonlyMap<string, string>
}

export interface Impurity {
  /** The block of the run whose replay differs. Undefined for an empty block after the run's end. */
  readonly block: NodeBlock | undefined
  readonly message: string
}

/** Of the blocks in which a rule reads the clock or draws a number, this many are tried with every variant of the traps. */
const maxVariedBlocks = 8
/** Empty blocks end at this height, or when a growing value has made them write this many characters. */
const emptyBlocks = { maxHeight: 2_500, maxCharacters: 2_000_000 }

export function executionOf({ node, block }: StoredBlock): Execution {
  const before = node.stateAfter(block.parent)
  const changes = new Map<string, string>()
  for (const { key, after = deleted } of differences(before, node.stateAfter(block)))
    changes.set(key, after)
  return { block, transactions: sealedOf(block).transactions, before, changes }
}

/** Continues a chain without a network, since a reward may be impure only at a height that no run reaches. */
export function emptyBlocksAfter({ node, block: tip }: StoredBlock): Execution[] {
  const { rules } = node
  const executions: Execution[] = []
  let [block, before, characters] = [tip, node.stateAfter(tip), 0]
  withTraps(trapVariants, () => {
    while (block.height < emptyBlocks.maxHeight && characters < emptyBlocks.maxCharacters) {
      const { height, timeMs, difficulty } = block
      block = new LinkedBlock(
        block,
        height % rules.nodes,
        timeMs + rules.intervalMs,
        difficulty,
        0.5,
      )
      const { changes, failure } = execute(rules, { block, transactions: [], before })
      // No node has made the block, so a rule may rightly fail for it.
      if (failure !== undefined) return
      executions.push({ block, transactions: [], before, changes })
      before = withChanges(before, changes)
      for (const json of changes.values()) characters += json.length
    }
  })
  return executions
}

/** @param round each has other values for the clock and for random numbers */
export function replay(
  rules: Rules,
  executions: readonly Execution[],
  round: number,
): Impurity | undefined {
  const trapped: Execution[] = []
  let impurity = replayOnce(rules, executions, round, trapped)
  const varied = round === 0 ? trapped.slice(0, maxVariedBlocks) : []
  for (let variant = 1; variant < trapVariants && varied.length > 0; variant += 1)
    impurity ??= replayOnce(rules, varied, variant, [])
  return impurity
}

/** @param trapped gets the blocks in which a trap has caught a call */
function replayOnce(
  rules: Rules,
  executions: readonly Execution[],
  variant: number,
  trapped: Execution[],
): Impurity | undefined {
  return withTraps(variant, (caught) => {
    for (const execution of executions) {
      caught.call = undefined
      const difference = differenceOf(rules, execution)
      if (caught.call !== undefined) trapped.push(execution)
      if (difference === undefined) continue
      const { block } = execution
      const name = block.data ? blockAtHeight(block) : `an empty block at height ${block.height}`
      const message = `when ${name} is replayed, ${difference}. So a restart would change a node's state. A rule is impure, because ${impurityCause(caught.call)}`
      return { block: block.data && block, message }
    }
    return undefined
  })
}

/** The parent's state is that of a replay from genesis too, since no earlier block has differed. */
function differenceOf(rules: Rules, execution: Execution): string | undefined {
  const { before, changes: expected } = execution
  const { changes, failure } = execute(rules, execution)
  if (failure !== undefined) return `${failure}, unlike the first time`
  for (const keys of [expected.keys(), changes.keys()])
    for (const key of keys) {
      const [first, now] = [expected, changes].map(
        (one) => one.get(key) ?? valueAt(before, key) ?? deleted,
      )
      if (first !== now)
        return `${keyText(key)} is ${jsonOrAbsent(now)} afterwards, but was ${jsonOrAbsent(first)} the first time`
    }
  return undefined
}

function execute(rules: Rules, { block, transactions, before }: Omit<Execution, 'changes'>) {
  const changes = new Map<string, string>()
  const target = { before: (key: string) => valueAt(before, key), changes }
  let failure: string | undefined
  const noteFailure = ({ message }: RuleError) => {
    failure ??= message
  }
  const transition = new StateTransition(rules, block, target, noteFailure)
  for (const transaction of transactions) {
    const reason = transition.apply(transaction)
    if (reason !== undefined)
      return { changes, failure: `${transactionText(transaction)} is refused (${reason})` }
  }
  try {
    transition.payRewards(block)
  } catch (error) {
    if (!(error instanceof RuleError)) throw error
    noteFailure(error)
  }
  return { changes, failure }
}
