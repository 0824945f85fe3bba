import type { Caption, FaultState, NodeId } from '@quorate/protocol-api'
import { isInInactivityLeak } from '../beacon-state.ts'
import type { Gasper } from '../gasper.ts'

/** Describes the run as the correct node with the latest justified checkpoint sees it. */
export function gasperCaption(nodes: ReadonlyMap<NodeId, Gasper>, faults: FaultState): Caption {
  const correct = [...nodes]
    .filter(([id]) => !faults.byzantine.includes(id))
    .map(([, node]) => node)
  const [node] = correct.toSorted(
    (a, b) => b.justified.epoch - a.justified.epoch || b.slot - a.slot,
  )
  if (node === undefined)
    return { title: 'No correct node is up.', reason: 'The chain goes on when one restarts.' }
  return (
    conflictCaption(correct) ??
    leakCaption(node) ??
    forkCaption(node, correct) ??
    finalityCaption(node)
  )
}

/** Whether the two nodes have different blocks at a height that both have reached. */
function differAt(height: number, first: Gasper, second: Gasper): boolean {
  return first.activeChain[height] !== second.activeChain[height]
}

function conflictCaption(correct: readonly Gasper[]): Caption | undefined {
  const conflict = correct.some((a) =>
    correct.some((b) => differAt(Math.min(a.finalisedHeight, b.finalisedHeight), a, b)),
  )
  if (!conflict) return undefined
  return {
    title: 'Conflicting checkpoints are finalised.',
    reason:
      'Either a third of the stake has voted on both sides, or the inactivity leak has given each side two thirds of its own chain. The protocol cannot repair this.',
  }
}

function leakCaption({ headState, parameters }: Gasper): Caption | undefined {
  if (!isInInactivityLeak(headState, parameters)) return undefined
  return {
    title: 'The inactivity leak is draining absent validators.',
    reason: `This chain has finalised nothing after epoch ${headState.finalized.epoch}. Validators that miss its checkpoints lose stake, until the others hold two thirds and finalise again.`,
  }
}

function forkCaption(node: Gasper, correct: readonly Gasper[]): Caption | undefined {
  const shorter = (other: Gasper) => Math.min(node.activeChain.length, other.activeChain.length) - 1
  if (!correct.some((other) => differAt(shorter(other), node, other))) return undefined
  return {
    title: 'The nodes follow different branches.',
    reason:
      'Each follows the branch with the most stake among the latest votes that it has seen. A checkpoint is justified only if two thirds of all stake vote for it.',
  }
}

function finalityCaption({ epoch, justified, finalized, equivocatingIndices }: Gasper): Caption {
  const evidence =
    equivocatingIndices.size > 0 ? ' Validators that signed conflicting votes no longer count.' : ''
  if (justified.epoch === 0) {
    return {
      title: `The chain grows in epoch ${epoch}; only genesis is final.`,
      reason: `In each slot one validator proposes a block and a committee attests. Votes for checkpoints are first counted when epoch 2 ends.${evidence}`,
    }
  }
  return {
    title: `Epoch ${justified.epoch} is justified, and ${finalized.epoch === 0 ? 'only genesis' : `epoch ${finalized.epoch}`} is final.`,
    reason: `Two thirds of the stake justify a checkpoint by voting for it. It is final once they have used it as the source to justify the next.${evidence}`,
  }
}
