import { type Caption, type FaultState, maxOf, type NodeId } from '@quorate/protocol-api'
import {
  capitalize,
  hashName,
  nodesText,
  numberInWords,
  reachableFrom,
} from '@quorate/protocol-api/text/caption-text'
import type { Tendermint } from '../tendermint.ts'

type Validator = readonly [id: NodeId, node: Tendermint]

/**
 * The caption, from the view of an observer who knows which validators are Byzantine. In the steady state
 * it does not change from block to block.
 */
export function tendermintCaption(
  nodes: ReadonlyMap<NodeId, Tendermint>,
  faults: FaultState,
): Caption {
  const { byzantine, paused } = faults
  const living = [...nodes].filter(([id]) => !byzantine.includes(id))
  const [first] = living
  if (first === undefined) {
    return {
      title: 'No honest validator is up.',
      reason: 'What was decided is safe on their disks.',
    }
  }
  const enough = enoughVotes(first[1])
  const withQuorum = living.filter(
    ([id, node]) => !paused.includes(id) && reachesQuorum(node, reachableFrom(id, faults)),
  )
  if (withQuorum.length === 0) {
    return {
      title: 'No quorum is reachable.',
      reason: `A block needs the votes of ${enough}, and no node can reach that many. The validators wait, so no wrong block is decided.`,
    }
  }
  const height = maxOf(withQuorum.map(([, node]) => node.height))
  const atHeight = withQuorum.filter(
    ([, node]) => node.height === height && node.step !== 'newHeight',
  )
  const round = maxOf(
    atHeight.map(([, node]) => node.round),
    -1,
  )
  const present = atHeight.filter(([, node]) => node.round === round)
  const [active] = present
  if (active === undefined) return steady(withQuorum, enough, faults)
  const proposer = active[1].proposer(height, round)
  const equivocation =
    present.length === withQuorum.length && twoProposals(present, proposer, faults)
  if (equivocation) return equivocation
  return (
    laterRound(atHeight, round, proposer, enough, faults) ??
    missingProposer(proposer, active[1], faults) ??
    steady(withQuorum, enough, faults)
  )
}

/** `three of four` or, if validators have unequal voting power, a fraction of the power. */
function enoughVotes({ host, quorum, totalPower }: Tendermint): string {
  const members = host.nodes.length
  return totalPower === members
    ? `${numberInWords(quorum)} of ${numberInWords(members)}`
    : 'more than two thirds of the voting power'
}

function reachesQuorum(node: Tendermint, reached: readonly NodeId[]): boolean {
  return reached.reduce((power, id) => power + node.powerOf(id), 0) >= node.quorum
}

/** The caption for a proposer that equivocates: it sends different blocks to different validators. */
function twoProposals(
  present: readonly Validator[],
  proposer: NodeId,
  { byzantine }: FaultState,
): Caption | undefined {
  if (!byzantine.includes(proposer)) return undefined
  const sides = new Map<string, NodeId[]>()
  for (const [id, node] of present) {
    const first = node.rounds.get(node.round)?.proposals[0]
    if (first === undefined) return undefined
    const value = hashName(first.id)
    sides.set(value, [...(sides.get(value) ?? []), id])
  }
  const [one, other] = [...sides.values()].sort((left, right) => right.length - left.length)
  const [, any] = present[0] as Validator
  if (one === undefined || other === undefined) return undefined
  const canWin = [one, other].filter((side) => reachesQuorum(any, [...side, ...byzantine])).length
  const end = [
    'Neither can reach a quorum.',
    'Only the first can reach a quorum.',
    'With this many Byzantine nodes, both can reach a quorum.',
  ][canWin]
  return {
    title: `Proposer ${proposer} equivocates.`,
    reason: `It sent one block to ${nodesText(one, 'validator')} and another to ${nodesText(other, 'validator')}. ${end}`,
  }
}

function laterRound(
  atHeight: readonly Validator[],
  round: number,
  proposer: NodeId,
  enough: string,
  { down, byzantine }: FaultState,
): Caption | undefined {
  if (round === 0) return undefined
  const isLocked = atHeight.some(([, node]) => {
    const first = node.rounds.get(node.round)?.proposals[0]
    const hasOldLock = node.lockedRound >= 0 && node.lockedRound < round
    return hasOldLock || (first !== undefined && first.proposal.validRound >= 0)
  })
  if (isLocked) {
    return {
      title: 'A block is locked.',
      reason: `In an earlier round ${enough} voted for it, so it may have been decided. A validator that saw this votes for no other block, unless a later quorum does.`,
    }
  }
  const [, any] = atHeight[0] as Validator
  const before = any.proposer(any.height, round - 1)
  const fault = down.includes(before)
    ? 'is down'
    : byzantine.includes(before)
      ? 'is Byzantine'
      : undefined
  const why = fault
    ? `Validator ${before}, whose turn it was, ${fault}`
    : `The block of validator ${before} did not reach a quorum in time`
  return {
    title: 'A new round starts, with a new proposer.',
    reason: `${why}. Now validator ${proposer} proposes.`,
  }
}

function missingProposer(
  proposer: NodeId,
  any: Tendermint,
  faults: FaultState,
): Caption | undefined {
  const { down, paused } = faults
  const state = down.includes(proposer)
    ? 'down'
    : paused.includes(proposer)
      ? 'paused'
      : reachesQuorum(any, reachableFrom(proposer, faults))
        ? undefined
        : 'isolated'
  return (
    state && {
      title: `The proposer is ${state}.`,
      reason: `It is validator ${proposer}’s turn. After a timeout the others vote nil, and the next validator proposes.`,
    }
  )
}

function steady(withQuorum: readonly Validator[], enough: string, faults: FaultState): Caption {
  const [, any] = withQuorum[0] as Validator
  const { down, byzantine } = faults
  const title = 'The validators decide block after block.'
  if (byzantine.length > 0) {
    // Two conflicting signed votes or proposals are evidence that anyone can verify.
    const isCaught = byzantine.every((byzantineNode) =>
      withQuorum.some(([, node]) => node.evidence.has(byzantineNode)),
    )
    const one = isCaught ? 'was caught equivocating' : 'is Byzantine'
    const more = isCaught ? 'were caught equivocating' : 'are Byzantine'
    return {
      title,
      reason: `${capitalize(nodesText(byzantine, 'validator'))} ${byzantine.length === 1 ? one : more}, but cannot outvote the others: a block needs ${enough}.`,
    }
  }
  const [id = 0] = any.host.nodes.filter((node) => !down.includes(node))
  const reached = reachableFrom(id, faults)
  const missing = any.host.nodes.filter((node) => !reached.includes(node))
  return missing.length > 0 && reachesQuorum(any, reached)
    ? {
        title,
        reason: `They continue without ${nodesText(missing, 'validator')}: the votes of ${enough} are enough.`,
      }
    : {
        title,
        reason: `They take turns proposing. A block is decided after two rounds of votes, each by ${enough}.`,
      }
}
