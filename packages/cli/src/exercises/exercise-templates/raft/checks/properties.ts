// The properties that the stages check. You need not read or change this file.

import type {
  Checker,
  CheckerContext,
  Invariant,
  NodeId,
  SometimesCondition,
  Violation,
} from 'quorate'
import type { RaftNode } from '../node.ts'
import { logText } from './steps.ts'

type Nodes = ReadonlyMap<NodeId, RaftNode>

const secondMicros = 1_000_000

export const explanations = {
  'a leader is elected':
    'Once the network works, exactly one node must become the leader, and every other node must have its term and name it in leaderId.',
  'the leader stays':
    'While the leader can reach everyone, its heartbeats must keep the others from starting elections.',
  'election safety':
    'A term has at most one leader. Any two majorities share a node, so this holds if each node votes once per term, never forgets that vote (not even in a crash just after its reply), and each candidate counts only votes of its current term.',
  'followers follow the current leader':
    'A node must reject messages from the leader of an earlier term, and clear leaderId when it enters a new term.',
  'log matching':
    'If two logs have an entry with the same index and term, they are identical up to that entry. A follower ensures this by accepting entries only if it has the entry before them.',
  'committed entries are on a majority':
    'An entry is committed only when a majority has it, and none of them may lose or replace it afterwards (not even in a crash just after its reply). Otherwise the next leader might not have it.',
  'leader completeness':
    'A leader has every entry that was committed in an earlier term. Otherwise it would overwrite a command that a client believes to be done. Two rules ensure this: nodes vote only for candidates whose logs are up to date (stage 5), and a leader counts copies only for entries of its own term (stage 6).',
  'state-machine safety':
    'Once a node has executed an entry, no node may ever execute a different entry at that index.',
  'every node executes the log':
    'Commands must get committed, and within a second every node must receive them, learn that they are committed, and call applyCommitted.',
  linearizability:
    'The replies to the clients must be those of a single server that executes each command once.',
  progress: 'Once the faults are over, every client must get a reply to a command.',
  assertion: 'Your code must not throw an exception, or pass an invalid value to the host.',
}

const leadersOf = (nodes: Nodes) => [...nodes].filter(([, node]) => node.role === 'leader')

const pairsOf = (nodes: Nodes) =>
  [...nodes].flatMap((one) =>
    [...nodes].filter(([id]) => id !== one[0]).map((two) => [one, two] as const),
  )

/** The number of entries with which both logs begin. */
function commonLength({ log }: RaftNode, other: RaftNode): number {
  const index = log.findIndex(({ term, request }, i) => {
    const entry = other.log[i]
    const { client, sequence } = request
    return (
      entry?.term !== term || entry.request.client !== client || entry.request.sequence !== sequence
    )
  })
  return index < 0 ? log.length : index
}

export const invariants: Invariant<RaftNode>[] = [
  {
    property: 'election safety',
    broken(nodes) {
      for (const [[a, one], [b, other]] of pairsOf(new Map(leadersOf(nodes)))) {
        if (one.currentTerm !== other.currentTerm) continue
        const message = `nodes ${a} and ${b} are both leaders of term ${one.currentTerm}`
        return { nodes: [a, b], message }
      }
      return undefined
    },
  },
  {
    property: 'followers follow the current leader',
    broken(nodes) {
      for (const [[a, node], [b, leader]] of pairsOf(nodes)) {
        const isStale = leader.role === 'leader' && leader.currentTerm < node.currentTerm
        if (node.leaderId !== b || !isStale) continue
        const message = `node ${a} is in term ${node.currentTerm}, but follows node ${b}, the leader of term ${leader.currentTerm}`
        return { nodes: [a, b], message }
      }
      return undefined
    },
  },
  {
    property: 'log matching',
    broken(nodes) {
      for (const [[a, one], [b, other]] of pairsOf(nodes)) {
        const index =
          a < b ? one.log.findLastIndex(({ term }, i) => other.log[i]?.term === term) + 1 : 0
        if (index === 0 || commonLength(one, other) >= index) continue
        const message = `nodes ${a} and ${b} both have an entry of term ${one.termAt(index)} at index ${index}, but their logs differ at index ${commonLength(one, other) + 1}`
        return { nodes: [a, b], message }
      }
      return undefined
    },
  },
  {
    property: 'leader completeness',
    broken(nodes) {
      for (const [[a, leader], [b, other]] of pairsOf(nodes)) {
        if (leader.role !== 'leader' || leader.currentTerm < other.currentTerm) continue
        const missing = commonLength(leader, other) + 1
        if (missing > other.commitIndex) continue
        const message = `node ${a} is the leader of term ${leader.currentTerm}, but lacks the entry that node ${b} has committed at index ${missing}`
        return { nodes: [a, b], message }
      }
      return undefined
    },
  },
  {
    property: 'committed entries are on a majority',
    broken(nodes) {
      for (const [id, node] of nodes) {
        // A node that is down may have the entry on its disk.
        const lacking = [...nodes]
          .filter(([, other]) => commonLength(node, other) < node.commitIndex)
          .map(([other]) => other)
        if (2 * lacking.length < node.host.nodes.length) continue
        const message = `node ${id} has committed index ${node.commitIndex}, but nodes ${lacking.join(', ')} do not have its log up to there`
        return { nodes: [id], message }
      }
      return undefined
    },
  },
]

/** A liveness property that is decided at the end of a simulated run. */
abstract class FinalChecker implements Checker<RaftNode> {
  abstract readonly property: string
  readonly kind = 'liveness'
  violation: Violation | undefined = undefined
  undecided: string | undefined = undefined
  readonly context: CheckerContext

  constructor(context: CheckerContext) {
    this.context = context
  }

  abstract problem(nodes: Nodes, endMicros: number): string | undefined

  finished(nodes: Nodes, { event, timeMicros }: { event: number; timeMicros: number }) {
    const { hasLastingFaults, settledMicros = 0 } = this.context
    if (hasLastingFaults || timeMicros < settledMicros + 2 * secondMicros) {
      this.undecided = 'the run did not end with two seconds without faults'
      return
    }
    const message = this.problem(nodes, timeMicros)
    if (message === undefined) return
    this.violation = { property: this.property, message, nodes: [], events: [event] }
  }
}

class LeaderIsElected extends FinalChecker {
  readonly property = 'a leader is elected'

  problem(nodes: Nodes) {
    const [first, second] = leadersOf(nodes)
    if (first === undefined) return 'no node is the leader at the end of the run'
    const [id, { currentTerm }] = first
    if (second) return `nodes ${id} and ${second[0]} are both leaders at the end of the run`
    for (const [other, node] of nodes) {
      const follows = node.role === 'follower' && node.leaderId === id
      if (other === id || (follows && node.currentTerm === currentTerm)) continue
      return `node ${id} is the leader of term ${currentTerm}, but node ${other} is a ${node.role} in term ${node.currentTerm} whose leaderId is ${node.leaderId}`
    }
    return undefined
  }
}

class LeaderStays extends FinalChecker {
  readonly property = 'the leader stays'
  latest = { term: 0, node: 0, timeMicros: 0 }

  stepped(node: NodeId, { currentTerm }: RaftNode, { timeMicros }: { timeMicros: number }) {
    if (currentTerm > this.latest.term) this.latest = { term: currentTerm, node, timeMicros }
  }

  problem(_nodes: Nodes, endMicros: number) {
    const { term, node, timeMicros } = this.latest
    if (timeMicros < endMicros - secondMicros) return undefined
    return `node ${node} started term ${term} in the last second of the run, although nothing was failing`
  }
}

class EveryNodeExecutes extends FinalChecker {
  readonly property = 'every node executes the log'
  /** When each index was first executed. */
  readonly timesMicros: number[] = []

  stepped(_id: NodeId, { lastApplied }: RaftNode, { timeMicros }: { timeMicros: number }) {
    while (this.timesMicros.length < lastApplied) this.timesMicros.push(timeMicros)
  }

  problem(nodes: Nodes, endMicros: number) {
    if (this.timesMicros.length === 0) return 'no node has executed any entry'
    const due = this.timesMicros.filter((time) => time < endMicros - secondMicros).length
    for (const [id, { lastApplied }] of nodes) {
      if (lastApplied >= due) continue
      return `node ${id} has executed only ${lastApplied} entries, although another node executed entry ${due} more than a second before the end`
    }
    return undefined
  }
}

export const checkers = (context: CheckerContext) => [
  new LeaderIsElected(context),
  new LeaderStays(context),
  new EveryNodeExecutes(context),
]

const condition = (property: string, holds: (nodes: RaftNode[]) => boolean) => ({
  property,
  holds: ({ nodes }: { nodes: Nodes }) => holds([...nodes.values()]),
})

const leadsTerm = (term: number) => (nodes: RaftNode[]) =>
  nodes.some(({ role, currentTerm }) => role === 'leader' && currentTerm >= term)

export const sometimes: SometimesCondition<RaftNode>[] = [
  condition('a node becomes the leader', leadsTerm(1)),
  condition('a node becomes the leader of term 2', leadsTerm(2)),
  condition('a node becomes the leader of term 3', leadsTerm(3)),
  condition('a node executes an entry', (nodes) => nodes.some((node) => node.lastApplied >= 1)),
  condition('a node executes two entries', (nodes) => nodes.some((node) => node.lastApplied >= 2)),
  condition('every node executes an entry', (nodes) =>
    nodes.every((node) => node.lastApplied >= 1),
  ),
  condition('an entry of a later leader is executed', (nodes) =>
    nodes.some((node) => node.termAt(node.lastApplied) > node.termAt(1)),
  ),
]

export function describeNode(node: RaftNode): string {
  const { role, currentTerm, votedFor, leaderId, log, commitIndex } = node
  return `${role}, term ${currentTerm}, votedFor ${votedFor}, leaderId ${leaderId}, log ${logText(log)}, commitIndex ${commitIndex}`
}
