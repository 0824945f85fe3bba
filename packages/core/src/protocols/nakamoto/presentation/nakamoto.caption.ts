import { capital, howMany } from '../../../model/caption-text.ts'
import type { Caption, FaultState, NodeId } from '../../../model/index.ts'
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
  const told = tellChain(tips, first[1], faults)
  const secret = secretChain(nodes, tips[0] as BlockEntry)
  return secret === undefined ? told : { ...told, reason: `${told.reason} ${secret}` }
}

function tellChain(tips: readonly BlockEntry[], any: Nakamoto, { sides }: FaultState): Caption {
  const [best, ...others] = tips as [BlockEntry, ...BlockEntry[]]
  const { height } = best
  const rival = others.find((tip) => !best.descendsFrom(tip))
  if (sides.length > 1) {
    return rival
      ? {
          title: `The cut has made two chains, from block ${forkPoint(best, rival).height + 1} on.`,
          reason:
            'When the network is whole again, the one with less work is given up, and its payments with it.',
        }
      : {
          title: 'The network is cut.',
          reason:
            'Each side goes on with its own part of the hash power, and soon with a chain of its own.',
        }
  }
  if (rival) {
    const fork = forkPoint(best, rival).height
    return best.chainWork === rival.chainWork
      ? {
          title: `The chain forks after block ${fork}.`,
          reason:
            'Two blocks were found at about the same time. Each miner works on the one it heard of first, so the next block decides.',
        }
      : {
          title: `The fork after block ${fork} is ending.`,
          reason: 'One branch has more work now. Whoever hears of it leaves the other.',
        }
  }
  if (others.length > 0) {
    return {
      title: `Block ${height} is on its way.`,
      reason: 'Each node checks it, and passes it on to its peers.',
    }
  }
  if (height === 0) {
    return {
      title: 'There is only the first block yet.',
      reason: 'The miners search for the next.',
    }
  }
  const undone = undoneBlocks(any, best)
  return {
    title: `All agree up to block ${height}.`,
    reason:
      undone < 2
        ? 'The miners search for the next.'
        : `${capital(howMany(undone))} blocks were undone, for a branch with more work. Payments that are only in them must be mined again.`,
  }
}

/** A reorganisation is mentioned until this many more blocks have been mined. */
const toldBlocks = 6

/** The depth of the node's deepest recent reorganisation. */
function undoneBlocks(node: Nakamoto, best: BlockEntry): number {
  let most = 0
  for (const id of node.sideBlocks.keys()) {
    const stale = node.entry(id)
    if (best.height - stale.height >= toldBlocks) continue
    most = Math.max(most, stale.height - forkPoint(best, stale).height)
  }
  return most
}

/** Describes an attacker's private chain, if there is one. */
function secretChain(nodes: ReadonlyMap<NodeId, Nakamoto>, best: BlockEntry): string | undefined {
  for (const [id, node] of nodes) {
    if (!(node instanceof SecretBranch) || node.secret.length === 0) continue
    const lead = node.secretTip.height - best.height
    const where =
      lead === 0
        ? 'as long as theirs'
        : `${howMany(Math.abs(lead))} ${lead > 0 ? 'ahead' : 'behind'}`
    return `Node ${id} has a secret chain, ${where}.`
  }
  return undefined
}

function byWork(one: BlockEntry, other: BlockEntry): number {
  if (one.chainWork !== other.chainWork) return one.chainWork > other.chainWork ? -1 : 1
  return one.id < other.id ? -1 : 1
}
