import type { Random } from '@quorate/protocol-api'
import { LinkedBlock } from '../block.ts'
import type { Budget } from '../budget.ts'
import { equalMiners } from '../miner-group.ts'
import { ownBlockRejected } from '../own-block.ts'
import type { Rules } from '../rules.ts'
import { BranchMiners } from './branch-miners.ts'
import type { Fork, FoundBlock } from './observer.ts'

/** More than one of Bitcoin's retarget periods. */
const warmUpBlocks = 2_100
/** Races start from any of this many blocks, which are two of Bitcoin's periods. */
const startBlocks = 4_032
const historyBlocks = warmUpBlocks + startBlocks

/** The chain that all nodes have mined honestly before an attack. */
export interface History {
  readonly rules: Rules
  /** By height. */
  readonly blocks: readonly FoundBlock[]
  /** The median of the confirmations with which its blocks became final; undefined if none did. */
  readonly finalDepth: number | undefined
}

/** @throws RuleError */
export function mineHistory(rules: Rules, random: Random, budget: Budget): History {
  const base = LinkedBlock.genesis(0)
  const fork: Fork = { rules, history: [base], base, honest: [], secret: [] }
  const miners = new BranchMiners(fork, fork.honest, equalMiners(rules, 1))
  const depths: number[] = []
  for (let atMs = 0; miners.tip.height < historyBlocks && !budget.isSpent; ) {
    atMs = miners.findAlone(atMs, random)
    const { tip } = miners
    const view = miners.observer.viewAt(Math.floor(atMs))
    if (rules.head(tip.parent, tip, view) !== tip) throw ownBlockRejected('head', tip)
    const finalHeight = rules.final(tip, view)?.height ?? 0
    while (depths.length < finalHeight) depths.push(tip.height - depths.length)
  }
  const finalDepth = depths.sort((left, right) => left - right)[depths.length >> 1]
  return { rules, blocks: [base, ...fork.honest], finalDepth }
}

/** The block after which a race starts. It may be anywhere in a retarget period. */
export function drawBase({ blocks }: History, random: Random): FoundBlock {
  // The budget may have shortened the history.
  const first = Math.floor((blocks.length * warmUpBlocks) / historyBlocks)
  return blocks[first + random.below(blocks.length - first)] as FoundBlock
}
