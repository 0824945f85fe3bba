import type { Caption, FaultState, NodeId } from '@quorate/protocol-api'
import { capitalize, numberInWords } from '@quorate/protocol-api/text/caption-text'
import { type BlockEntry, forkPoint } from '../block-index.ts'
import { SecretBranch } from '../checks/attacks/secret-branch.ts'
import type { Nakamoto } from '../nakamoto.ts'

/**
 * The caption, from the view of an observer who knows which nodes attack. It does not count the nodes that
 * a block has reached, because that changes with every step.
 */
export function nakamotoCaption(nodes: ReadonlyMap<NodeId, Nakamoto>, faults: FaultState): Caption {
  const honest = [...nodes].filter(([id]) => !faults.byzantine.includes(id))
  const [first] = honest
  if (first === undefined) {
    return { title: 'No honest node is up.', reason: 'Their blocks are safe on their disks.' }
  }
  const tips = [...new Set(honest.map(([, node]) => node.tip))].sort(byWork)
  const caption = chainCaption(tips, first[1], faults)
  const secret = secretChain(nodes, tips[0] as BlockEntry)
  return secret === undefined ? caption : { ...caption, reason: `${caption.reason} ${secret}` }
}

function chainCaption(tips: readonly BlockEntry[], any: Nakamoto, { sides }: FaultState): Caption {
  const [best, ...others] = tips as [BlockEntry, ...BlockEntry[]]
  const { height } = best
  const competitor = others.find((tip) => !best.descendsFrom(tip))
  if (sides.length > 1) {
    return competitor
      ? {
          title: `The partition has split the chain, from block ${forkPoint(best, competitor).height + 1} on.`,
          reason:
            'When the partition heals, the branch with less work is abandoned, along with its payments.',
        }
      : {
          title: 'The network is partitioned.',
          reason:
            'Each side keeps mining with its share of the hash power, and will soon have its own chain.',
        }
  }
  if (competitor) {
    const fork = forkPoint(best, competitor).height
    return best.chainWork === competitor.chainWork
      ? {
          title: `The chain forks after block ${fork}.`,
          reason:
            'Two blocks were found at about the same time. Each miner extends the one it received first, so the next block decides.',
        }
      : {
          title: `The fork after block ${fork} is ending.`,
          reason: 'One branch has more work now. Each node switches to it on receiving it.',
        }
  }
  if (others.length > 0) {
    return {
      title: `Block ${height} is propagating.`,
      reason: 'Each node validates it and relays it to its peers.',
    }
  }
  if (height === 0) {
    return {
      title: 'The chain has only the genesis block.',
      reason: 'The miners are working on the next block.',
    }
  }
  const undone = undoneBlocks(any, best)
  return {
    title: `All nodes agree up to block ${height}.`,
    reason:
      undone < 2
        ? 'The miners are working on the next block.'
        : `${capitalize(numberInWords(undone))} blocks were replaced by a branch with more work. Payments that were only in those blocks must be mined again.`,
  }
}

/** A reorganisation is mentioned until this many more blocks have been mined. */
const reorgCaptionBlocks = 6

/** The depth of the node's deepest recent reorganisation. */
function undoneBlocks(node: Nakamoto, best: BlockEntry): number {
  let maxDepth = 0
  for (const id of node.sideBlocks.keys()) {
    const stale = node.entry(id)
    if (best.height - stale.height >= reorgCaptionBlocks) continue
    maxDepth = Math.max(maxDepth, stale.height - forkPoint(best, stale).height)
  }
  return maxDepth
}

/** Describes an attacker's private chain, if there is one. */
function secretChain(nodes: ReadonlyMap<NodeId, Nakamoto>, best: BlockEntry): string | undefined {
  for (const [id, node] of nodes) {
    if (!(node instanceof SecretBranch) || node.secret.length === 0) continue
    const lead = node.secretTip.height - best.height
    const where =
      lead === 0
        ? 'level with the public one'
        : `${numberInWords(Math.abs(lead))} ${lead > 0 ? 'ahead' : 'behind'}`
    return `Node ${id} has a private chain, ${where}.`
  }
  return undefined
}

function byWork(one: BlockEntry, other: BlockEntry): number {
  if (one.chainWork !== other.chainWork) return one.chainWork > other.chainWork ? -1 : 1
  return one.id < other.id ? -1 : 1
}
