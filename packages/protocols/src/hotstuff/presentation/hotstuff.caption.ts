import { type Caption, type FaultState, maxOf, type NodeId } from '@quorate/protocol-api'
import {
  capitalize,
  hashName,
  nodesText,
  numberInWords,
  reachableFrom,
} from '@quorate/protocol-api/text/caption-text'
import type { HotStuff } from '../hotstuff.ts'

type Replica = readonly [id: NodeId, node: HotStuff]

/**
 * The caption, from the view of an observer who knows which nodes are Byzantine. Views pass quickly, so it
 * mentions a view only if something went wrong in it.
 */
export function hotStuffCaption(nodes: ReadonlyMap<NodeId, HotStuff>, faults: FaultState): Caption {
  const { byzantine, paused } = faults
  const living = [...nodes].filter(([id]) => !byzantine.includes(id))
  const [first] = living
  if (first === undefined) {
    return { title: 'No honest node is up.', reason: 'What was executed is safe on their disks.' }
  }
  const { quorum, host } = first[1]
  const enough = `${numberInWords(quorum)} of ${numberInWords(host.nodes.length)}`
  const withQuorum = living.filter(
    ([id]) => !paused.includes(id) && reachableFrom(id, faults).length >= quorum,
  )
  if (withQuorum.length === 0) {
    return {
      title: 'No quorum is reachable.',
      reason: `A block needs the votes of ${enough} nodes, and no node can reach that many.`,
    }
  }
  const view = maxOf(withQuorum.map(([, node]) => node.curView))
  const hasTimedOut = withQuorum.some(([, node]) => node.curView === view && node.interrupted)
  if (hasTimedOut) return timeoutCaption(view, withQuorum, enough, faults)
  return twoBlocks(view, withQuorum, byzantine) ?? steady(withQuorum[0] as Replica, faults)
}

function timeoutCaption(
  view: number,
  withQuorum: readonly Replica[],
  enough: string,
  { down, byzantine }: FaultState,
): Caption {
  const [, any] = withQuorum[0] as Replica
  const leader = any.leaderOf(view)
  const next = any.leaderOf(view + 1)
  const state = (id: NodeId) =>
    down.includes(id) ? 'is down' : byzantine.includes(id) ? 'is Byzantine' : 'was too slow'
  // The votes for a block go to the next leader alone.
  const hasBlock = withQuorum.some(([, node]) => node.tree.has(view))
  const why = hasBlock
    ? `The votes for its block went to node ${next}, which ${state(next)}.`
    : `Its leader, node ${leader}, ${state(leader)}.`
  return {
    title: `View ${view} timed out.`,
    reason: `${why} Once ${enough} have timed out, view ${view + 1} begins.`,
  }
}

/** How many of a leader's past turns are searched for equivocation. */
const lastTurns = 8

/** The caption for a leader that equivocated in one of its recent turns. */
function twoBlocks(
  present: number,
  withQuorum: readonly Replica[],
  byzantine: readonly NodeId[],
): Caption | undefined {
  const [, any] = withQuorum[0] as Replica
  for (
    let view = present;
    view > Math.max(0, present - lastTurns * any.host.nodes.length);
    view -= 1
  ) {
    const leader = any.leaderOf(view)
    if (!byzantine.includes(leader)) continue
    const sides = new Map<string, NodeId[]>()
    for (const [id, node] of withQuorum) {
      const block = node.tree.get(view)
      if (block === undefined) break
      sides.set(hashName(block.id), [...(sides.get(hashName(block.id)) ?? []), id])
    }
    const [one, other] = [...sides.values()].sort((left, right) => right.length - left.length)
    if (one === undefined || other === undefined) continue
    if (one.length + other.length < withQuorum.length) continue
    const canWin = [one, other].filter(
      (side) => side.length + byzantine.length >= any.quorum,
    ).length
    const votes = numberInWords(any.quorum)
    const end = [
      `Neither can get ${votes} votes.`,
      `Only one of them can get ${votes} votes.`,
      `With this many Byzantine nodes, both can get ${votes} votes.`,
    ][canWin]
    return {
      title: `Leader ${leader} equivocates.`,
      reason: `In one view it has proposed different blocks to different nodes. ${end}`,
    }
  }
  return undefined
}

function steady([id, any]: Replica, faults: FaultState): Caption {
  const { byzantine } = faults
  const title = 'The nodes take turns leading, one view each.'
  const reached = reachableFrom(id, faults)
  const missing = any.host.nodes.filter(
    (node) => !reached.includes(node) && !byzantine.includes(node),
  )
  if (missing.length > 0) {
    return {
      title,
      reason: `The turn of ${nodesText(missing, 'node')} produces no block, and a commit needs three consecutive blocks.`,
    }
  }
  if (byzantine.length > 0) {
    const are = byzantine.length === 1 ? 'is' : 'are'
    return {
      title,
      reason: `${capitalize(nodesText(byzantine))} ${are} Byzantine and can waste ${byzantine.length === 1 ? 'its turn' : 'their turns'}, but cannot commit a block without honest votes.`,
    }
  }
  return {
    title,
    reason:
      'Each block carries a quorum certificate for its parent. Three consecutive certified blocks commit the first of them.',
  }
}
