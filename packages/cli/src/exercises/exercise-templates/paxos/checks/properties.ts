// The properties that the stages check. You need not read or change this file.

import { equalBytes, type Invariant, type NodeId, type SometimesCondition } from 'quorate'
import type { PaxosNode } from '../node.ts'

type Nodes = ReadonlyMap<NodeId, PaxosNode>

const agreement =
  'No two nodes may decide different values. Once a majority has accepted a value, every higher ballot must propose that value. So a leader adopts the highest vote that its promises report, and acceptors never break or forget a promise or a vote.'

export const explanations = {
  'a leader has a majority':
    'A proposer may lead a ballot only after a majority has promised it. Any two majorities share an acceptor, and that is how a leader finds out about earlier ballots.',
  'a decision has a majority':
    'A value is chosen only when a majority has accepted it. With fewer, a later leader might not hear of it.',
  'a vote is also a promise':
    'An acceptor that accepts a ballot must refuse all lower ones from then on, or a delayed message could replace its vote with an older one. So promised is never below the ballot of its vote.',
  'only replies to the current ballot count':
    'A reply to an earlier ballot says nothing about the current one: the acceptor may have promised or accepted something else since. And a reply must stay true after a crash, so an acceptor sends it only after it has written the record.',
  'one value per ballot':
    'All votes in a ballot are for the same value. So a leader chooses its value once, and ignores promises that arrive later.',
  'a proposer remembers its ballot':
    'A proposer that forgets its ballot in a crash may use it again with another value, and count old promises for it.',
  agreement,
  validity: 'The decided value must be one that a client proposed.',
  integrity: 'A node never changes its decision.',
  termination: 'Once the faults are over, every node must decide.',
  assertion: 'Your code must not throw an exception, or pass an invalid value to the host.',
}

const textOf = (value: Uint8Array) => `'${new TextDecoder().decode(value)}'`

/** Whether a majority may satisfy the condition. A node that is down may have satisfied it. */
function majorityMay(nodes: Nodes, size: number, holds: (node: PaxosNode) => boolean): boolean {
  return 2 * [...nodes.values()].filter((node) => !holds(node)).length < size
}

/** @param problem what is wrong with this node, if anything */
function invariant(
  property: string,
  problem: (node: PaxosNode, nodes: Nodes) => string | undefined,
): Invariant<PaxosNode> {
  return {
    property,
    broken(nodes) {
      for (const [id, node] of nodes) {
        const found = problem(node, nodes)
        if (found !== undefined) return { nodes: [id], message: `node ${id} ${found}` }
      }
      return undefined
    },
  }
}

export const invariants = [
  invariant('a leader has a majority', ({ role, ballot, host }, nodes) => {
    const hasPromised = ({ promised }: PaxosNode) => promised > 0 && promised >= ballot
    if (role !== 'leader' || majorityMay(nodes, host.nodes.length, hasPromised)) return undefined
    return `leads ballot ${ballot}, but no majority has promised it`
  }),
  invariant('a decision has a majority', ({ decision, host }, nodes) => {
    if (decision === undefined) return undefined
    const hasAccepted = ({ vote }: PaxosNode) =>
      vote !== undefined && equalBytes(vote.value, decision)
    if (majorityMay(nodes, host.nodes.length, hasAccepted)) return undefined
    return `has decided ${textOf(decision)}, but no majority has a vote for it`
  }),
  invariant('a vote is also a promise', ({ vote, promised }) => {
    if (vote === undefined || vote.ballot <= promised) return undefined
    return `has a vote in ballot ${vote.ballot}, but promised is only ${promised}`
  }),
  invariant(
    'only replies to the current ballot count',
    ({ role, ballot, promises, accepts }, nodes) => {
      for (const [id, { promised, vote }] of nodes) {
        if (role !== 'idle' && promises.has(id) && promised < ballot)
          return `counts a promise of node ${id} for ballot ${ballot}, but that node has promised only ballot ${promised}`
        if (role === 'leader' && accepts.has(id) && (vote?.ballot ?? 0) < ballot)
          return `counts node ${id} as having accepted ballot ${ballot}, but that node has not`
      }
      return undefined
    },
  ),
  invariant('a proposer remembers its ballot', ({ ballot, host }, nodes) => {
    for (const [id, { promised }] of nodes) {
      if (promised % host.nodes.length === host.self && promised > ballot)
        return `has ballot ${ballot}, but node ${id} has already promised it ballot ${promised}`
    }
    return undefined
  }),
  invariant('one value per ballot', ({ vote }, nodes) => {
    for (const [id, { vote: other }] of nodes) {
      if (!vote || other?.ballot !== vote.ballot || equalBytes(other.value, vote.value)) continue
      return `has accepted ${textOf(vote.value)} in ballot ${vote.ballot}, and node ${id} ${textOf(other.value)}`
    }
    return undefined
  }),
]

const condition = (property: string, holds: (nodes: PaxosNode[]) => boolean) => ({
  property,
  holds: ({ nodes }: { nodes: Nodes }) => holds([...nodes.values()]),
})

const hasDecided = ({ decision }: PaxosNode) => decision !== undefined

export const sometimes: SometimesCondition<PaxosNode>[] = [
  condition('a node becomes the leader', (nodes) => nodes.some(({ role }) => role === 'leader')),
  condition('a node decides', (nodes) => nodes.some(hasDecided)),
  condition('every node decides', (nodes) => nodes.every(hasDecided)),
]

export function describeNode({ role, ballot, promised, vote, decision }: PaxosNode): string {
  const voted = vote ? `accepted ${textOf(vote.value)} in ballot ${vote.ballot}` : 'no vote'
  const decided = decision ? `decided ${textOf(decision)}` : 'undecided'
  return `${role}, ballot ${ballot}, promised ${promised}, ${voted}, ${decided}`
}
