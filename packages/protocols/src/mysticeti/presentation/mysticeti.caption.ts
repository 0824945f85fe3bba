import type { Caption, FaultState, NodeId } from '@quorate/protocol-api'
import {
  capitalize,
  nodesText,
  numberInWords,
  reachableFrom,
} from '@quorate/protocol-api/text/caption-text'
import { blocksOf } from '../dag.ts'
import type { Mysticeti } from '../mysticeti.ts'

/** How many rounds back the caption looks for an equivocation. */
const recentRounds = 8
/** A slot is decided after three rounds, or six if it needs an anchor. More than this is a stall. */
const stalledRounds = 10

/** The caption, from the view of an observer. Rounds pass quickly, so it names one only if it is stuck. */
export function mysticetiCaption(
  nodes: ReadonlyMap<NodeId, Mysticeti>,
  faults: FaultState,
): Caption {
  const { byzantine, paused } = faults
  const correct = [...nodes.values()].filter(({ host }) => !byzantine.includes(host.self))
  const [first] = correct
  if (first === undefined) {
    return { title: 'No honest node is up.', reason: 'What was executed is safe on their disks.' }
  }
  const quorum = numberInWords(first.quorum)
  const [node] = correct
    .filter(({ host }) => !paused.includes(host.self))
    .filter(({ host }) => reachableFrom(host.self, faults).length >= first.quorum)
    .sort((left, right) => right.decidedRound - left.decidedRound)
  if (node === undefined) {
    return {
      title: 'No quorum is reachable.',
      reason: `A block must refer to ${quorum} blocks of the round before, and no node can reach that many authors.`,
    }
  }
  if (node.highestRound - node.decidedRound > stalledRounds) {
    return {
      title: `The slot of round ${node.decidedRound + 1} is still undecided.`,
      reason: `The DAG grows, but the log waits for this slot. It needs an anchor: a later leader’s block with ${quorum} certificates.`,
    }
  }
  const equivocator = recentEquivocator(node)
  if (equivocator !== undefined) {
    return {
      title: `Node ${equivocator} equivocates.`,
      reason:
        'It has signed two blocks in one round, and both are in the DAG. Quorums count authors, so it still counts only once.',
    }
  }
  const reached = reachableFrom(node.host.self, faults)
  const missing = node.host.nodes.filter((id) => !reached.includes(id))
  if (missing.length > 0) {
    const [are, their] = missing.length === 1 ? ['is', 'its'] : ['are', 'their']
    return {
      title: `The DAG can grow without ${missing.length > 3 ? `${numberInWords(missing.length)} nodes` : nodesText(missing)}.`,
      reason: `${capitalize(nodesText(missing))} ${are} out of reach. Each of ${their} leader slots costs a timeout, and is then skipped.`,
    }
  }
  return {
    title: 'Every node proposes a block in every round.',
    reason: `A reference to the last leader’s block is a vote, and references to ${quorum} votes are a certificate. ${capitalize(quorum)} certificates commit that block and its history.`,
  }
}

function recentEquivocator({ dag, highestRound }: Mysticeti): NodeId | undefined {
  for (let round = highestRound; round > highestRound - recentRounds; round -= 1) {
    const second = blocksOf(dag, round).find(
      ({ author }, at, all) => all[at - 1]?.author === author,
    )
    if (second !== undefined) return second.author
  }
  return undefined
}
