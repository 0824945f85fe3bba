import { forkPoint } from '@quorate/protocols/nakamoto'
import { type Html, html } from '@quorate/reports/diagram/html'
import type { Payment } from '../network/network-status.ts'
import { type Branch, branchesOf } from '../node/branches.ts'
import { blockTree } from './block-tree.ts'
import type { NetworkView } from './network-view.ts'

/** A side branch of at least this length is unlikely to be an accident. */
const minDeepForkBlocks = 3
/** Such a branch stays in view until the chain is this far ahead of it. */
const maxDeepForkAgeBlocks = 50

/**
 * The latest blocks, together with the fork of an attack, of an undone payment or of a deep reorg.
 * @param shown the undone payment whose fork to show (default: the owner's latest)
 */
export function networkTree(view: NetworkView, shown?: Payment): Html {
  const { node, status, controls, undone } = view
  const branches = branchesOf(node)
  const attack = shown || status.takeBack?.state === 'succeeded' ? undefined : status.takeBack
  const growing = attack?.state === 'behind' ? node.machine.entryOf(attack.branchTip.id) : undefined
  const payment = attack === undefined ? (shown ?? undone[0]) : controls.payment(attack.payment)
  const paidIn = payment?.block ?? payment?.undoneBlock
  const conflictBlock = payment?.conflict && node.history.get(payment.conflict)?.block
  const notes = new Map<string, string>()
  if (paidIn) notes.set(paidIn.id, 'the payment')
  if (conflictBlock) notes.set(conflictBlock.id, 'double spend')
  if (attack && growing && attack.ownBlocks > 0)
    notes.set(growing.ancestor(attack.forkHeight + 1).id, 'double spend')
  const pinned = growing
    ? { end: growing, fork: forkPoint(growing, node.tip) }
    : notableBranch(view, branches, paidIn?.id)
  return html`${blockTree(view, { branches, pinned, growing, notes })}
    <p class="quiet note">Each block shows its miner. The blue blocks are the chain: the branch with the most work.
    Blocks on other branches do not count.</p>`
}

/** The side branch that has this block, or else the latest deep fork. */
function notableBranch(
  { node }: NetworkView,
  branches: readonly Branch[],
  blockId: string | undefined,
): Branch | undefined {
  const block = blockId === undefined ? undefined : node.machine.entryOf(blockId)
  return branches.find(({ end, fork }) =>
    block === undefined
      ? end.height - fork.height >= minDeepForkBlocks &&
        node.tip.height - end.height <= maxDeepForkAgeBlocks
      : fork.height < block.height && end.descendsFrom(block),
  )
}
