import type { ReversalRisk } from '@quorate/lab-recorder'
import type { NodeId } from '@quorate/protocol-api'
import type { BlockAt, ChainAt } from './chain-at.ts'

/** Why a block has no probability of reversal. Undefined if it has one. */
export function whyNoRisk({ state, height }: BlockAt): string | undefined {
  if (height === 0) return 'The genesis block cannot be reversed.'
  if (state === 'hidden') return 'Only its miner knows this block, so it has no confirmations.'
  if (state === 'chain') return undefined
  return 'This block is not in the longest chain, so it has no confirmations. Its payments count only if its branch wins, or if the chain includes them too.'
}

/** The nodes that follow a competing branch, which lacks this block of the chain. */
export function nodesWithout(paid: BlockAt, { blocks, heads }: ChainAt): NodeId[] {
  const byIndex = new Map(blocks.map((block) => [block.index, block]))
  const lacks = (head: BlockAt) => {
    let base: BlockAt | undefined = head
    while (base && base.state !== 'chain') base = byIndex.get(base.parent ?? -1)
    return (base?.height ?? 0) < paid.height
  }
  const lacking = heads.filter((head) => head.state === 'fork' && lacks(head))
  return lacking.flatMap(({ tipOf }) => tipOf).sort((one, other) => one - other)
}

/** How a private branch that would undo a payment stands against the chain. */
export interface Threat {
  /** The lengths of the private branch and of the chain, from their fork. */
  readonly own: number
  readonly others: number
  /** The probability that it catches up. Undefined unless the longer branch wins. */
  readonly chance: number | undefined
}

/** The longest private branch that forks below the block at height `paid`. Any other contains the payment itself. */
export function threatTo(
  paid: number,
  { privateBranches, tip }: ChainAt,
  { share, measured }: ReversalRisk,
): Threat | undefined {
  const [branch] = privateBranches
    .filter(({ forkHeight }) => forkHeight < paid)
    .sort((left, right) => right.height - left.height)
  if (!branch) return undefined
  const [own, others] = [branch.height - branch.forkHeight, tip.height - branch.forkHeight]
  if (measured && !(measured.followsMostWork && branch.isPlain))
    return { own, others, chance: undefined }
  // Each block that the branch is behind reduces its chance by the same factor.
  const ratio = share / (1 - share)
  return { own, others, chance: own > others || ratio >= 1 ? 1 : ratio ** (others - own + 1) }
}
