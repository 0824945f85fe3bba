import type { NodeId } from '@quorate/protocol-api'
import { type Game, verdict } from '../../kit/game.ts'
import { values } from '../../kit/values.ts'
import { nodeList, nodesDo } from '../bft/node-list.ts'
import { Branches, correct, lastView, type Proposed, reader } from './branches.ts'
import { hotStuffRules } from './hotstuff-rules.ts'

export interface BranchesState {
  readonly branches: Branches
  narration: string
}

export const breakIt: Game<BranchesState> = {
  title: 'Break it: commit both {A} and {B}',
  start: (switched) => ({
    branches: new Branches(switched),
    narration:
      'You are node 0, and lead every view. You choose which branch to extend, and who gets the block. You vote for all your blocks.',
  }),
  moves: ({ branches }) => branches.moves(),
  play(state, move) {
    state.narration = playAndNarrate(state.branches, move)
  },
  next({ branches }) {
    const branch = correct.some((id) => branches.committedBy(id) === 'A') ? 'B' : 'A'
    return branches.moves().findLast((move) => move.startsWith(branch))
  },
  narration: ({ narration }) => narration,
  limit: ({ branches }) =>
    branches.proposed.at(-1)?.block.view === lastView && 'This is the last view of the figure.',
  verdicts: ({ branches }) => [
    verdict('Only one branch is committed', branches.isForked && 'Both branches are committed'),
  ],
  isWon: ({ branches }) => branches.isForked,
  behaviour: ({ branches }) => [
    branches.proposed.map(({ voters, certificate }) => [voters, certificate !== undefined]),
    correct.map((id) => branches.committedBy(id)),
    branches.isForked,
  ],
  rules: hotStuffRules,
}

function playAndNarrate(branches: Branches, move: string): string {
  const id = Number(move.at(-1))
  const before = correct.map((node) => ({
    id: node,
    lock: branches.lockOf(node),
    committed: branches.committedBy(node),
  }))
  branches.play(move)
  if (move.startsWith('cut')) return `Node ${id} {fault:gets none of your blocks} from now on.`
  if (move.startsWith('heal'))
    return `Node ${id} gets your blocks again. It fetches any ancestors that it needs.`
  if (move.startsWith('restart'))
    return before.some((node) => node.id === id && node.lock !== branches.lockOf(id))
      ? `Node ${id} crashes and restarts. It {fault:has forgotten its lock}.`
      : `Node ${id} crashes and restarts. It reads its state from disk, and has lost nothing.`
  if (branches.isForked) return forkText(branches)
  const proposed = branches.proposed.at(-1) as Proposed
  const committing = before.filter((node) => node.committed !== branches.committedBy(node.id))
  const locking = before.filter((node) => node.lock !== branches.lockOf(node.id))
  const idsOf = (nodes: typeof before) => nodes.map((node) => node.id)
  const effect =
    committing.length > 0
      ? `**${nodesDo(idsOf(committing), 'commits', 'commit')} {${proposed.branch}}.**`
      : locking[0]
        ? `${nodesDo(idsOf(locking), 'locks', 'lock')} the block of view ${branches.lockOf(locking[0].id)?.block.view}.`
        : ''
  return [votesText(proposed), effect || refusalText(branches, proposed)].join(' ')
}

function votesText({ branch, block, voters, certificate }: Proposed): string {
  const others = voters.filter((id) => id !== reader)
  const votes = others.length === 0 ? 'Only you vote' : `You and ${nodeList('node', others)} vote`
  return `${votes} for branch {${branch}} in view ${block.view}, ${certificate ? 'which makes a certificate' : 'too few for a certificate'}.`
}

function refusalText(branches: Branches, { block, voters }: Proposed): string {
  const refusing = correct.filter((id) => !branches.cutOff.has(id) && !voters.includes(id))
  const those = (holds: (id: NodeId) => boolean) => refusing.filter(holds)
  const nodeOf = (id: NodeId) => branches.cluster.node(id)
  const voted = those((id) => nodeOf(id).votedView === block.view)
  if (voted.length > 0) return `${nodesDo(voted, 'has', 'have')} already voted in this view.`
  const locked = those((id) => !nodeOf(id).safeNode(block))
  if (locked.length > 0)
    return `${nodesDo(locked, 'is', 'are')} **locked** on the other branch, and your block carries no certificate from a later view.`
  if (refusing.length === 0) return ''
  return `${nodesDo(refusing, 'ignores', 'ignore')} the block, having seen a later certificate or another block of this view.`
}

function forkText(branches: Branches): string {
  const { witness } = branches
  if (witness !== undefined)
    return `**Node ${witness} has executed {${branches.committedBy(witness)}}, and now has proof that the other branch is committed.** It cannot undo that, so it stops with an error.`
  const [forA, forB] = values.map((value) =>
    correct.filter((id) => branches.committedBy(id) === value),
  ) as [NodeId[], NodeId[]]
  return `**${nodesDo(forA, 'has', 'have')} committed {A}, and ${nodeList('node', forB)} {B}.** Their logs differ in the first position, and will never agree.`
}
