// Raft's leader election, without the log (Ongaro and Ousterhout 2014, section 5.2). Fewer than half of the nodes
// may stay down. It has no clients: its specification is a monitor of its own outputs, and a goal.
//
// quorate check ./bench/bugs/specifications/election.ts+old-vote-counted

import {
  defineProtocol,
  durable,
  type Infer,
  machine,
  type NodeId,
  natural,
  nodeId,
  nodeSet,
  option,
  union,
} from 'quorate'

const Message = union({
  requestVote: { term: natural },
  vote: { term: natural },
  heartbeat: { term: natural },
})
const Record = union({ term: { term: natural, votedFor: option(nodeId) } })
const electionMicros = 1_000_000
const heartbeatMicros = 200_000

class Election extends machine({
  state: {
    term: durable(natural),
    votedFor: durable(option(nodeId)),
    votes: nodeSet,
    leader: option(nodeId),
  },
  message: Message,
  record: Record,
  command: union({}),
  timers: ['election', 'heartbeat'],
  parameters: {},
}) {
  start() {
    this.resetElectionTimer()
  }

  propose() {}

  timeout(timer: 'election' | 'heartbeat') {
    if (timer === 'heartbeat') return this.sendHeartbeats()
    this.enterTerm(this.term + 1, this.host.self)
    this.broadcast({ kind: 'requestVote', term: this.term })
    // As a message, its own vote counts only once it is on disk.
    this.host.send(this.host.self, { kind: 'vote', term: this.term })
    this.awaitVotes()
  }

  receive(from: NodeId, { kind, term }: Infer<typeof Message>) {
    if (term > this.term) {
      if (this.leader === this.host.self) this.resetElectionTimer()
      this.enterTerm(term, undefined)
    }
    if (kind === 'requestVote') this.onRequestVote(from, term)
    else if (kind === 'vote') this.onVote(from, term)
    else this.onHeartbeat(from, term)
  }

  apply({ term, votedFor }: Infer<typeof Record>) {
    this.term = term
    this.votedFor = votedFor
  }

  onRequestVote(candidate: NodeId, term: number) {
    if (term !== this.term || (this.votedFor ?? candidate) !== candidate) return
    this.record({ kind: 'term', term, votedFor: candidate })
    this.sendVote(candidate)
    this.resetElectionTimer()
  }

  sendVote(candidate: NodeId) {
    this.host.send(candidate, { kind: 'vote', term: this.term })
  }

  onVote(voter: NodeId, term: number) {
    if (term === this.term) this.countVote(voter)
  }

  countVote(voter: NodeId) {
    if (this.votedFor !== this.host.self || this.leader !== undefined) return
    if (!this.isMajority(this.votes.add(voter).size)) return
    this.announce(this.host.self)
    this.host.cancelTimer('election')
    this.sendHeartbeats()
  }

  isMajority(votes: number) {
    return votes > this.host.nodes.length / 2
  }

  onHeartbeat(leader: NodeId, term: number) {
    if (term === this.term) this.follow(leader)
  }

  follow(leader: NodeId) {
    if (this.leader !== leader) this.announce(leader)
    this.resetElectionTimer()
  }

  announce(leader: NodeId) {
    this.leader = leader
    this.host.output({ kind: 'custom', name: 'leader', value: { term: this.term, leader } })
  }

  enterTerm(term: number, votedFor: NodeId | undefined) {
    this.record({ kind: 'term', term, votedFor })
    this.votes.clear()
    this.leader = undefined
    this.host.cancelTimer('heartbeat')
  }

  sendHeartbeats() {
    this.broadcast({ kind: 'heartbeat', term: this.term })
    this.host.setTimer('heartbeat', heartbeatMicros)
  }

  awaitVotes() {
    this.resetElectionTimer()
  }

  resetElectionTimer() {
    this.host.setTimer('election', Math.floor(electionMicros * (1 + this.host.random())))
  }
}

class VoteSentBeforeFsync extends Election {
  override sendVote(candidate: NodeId) {
    this.host.sendEagerly(candidate, { kind: 'vote', term: this.term })
  }
}

class OldVoteCounted extends Election {
  override onVote(voter: NodeId) {
    this.countVote(voter)
  }
}

class HalfIsAMajority extends Election {
  override isMajority(votes: number) {
    return votes >= this.host.nodes.length / 2
  }
}

class OldHeartbeatAccepted extends Election {
  override onHeartbeat(leader: NodeId) {
    this.follow(leader)
  }
}

class CandidateSetsNoTimer extends Election {
  override awaitVotes() {}
}

export default defineProtocol({
  name: 'election',
  family: 'crash',
  shape: 'none',
  node: Election,
  monitors: [
    {
      property: 'one leader per term',
      initial: { leaders: new Map<number, NodeId>() },
      output({ leaders }, { node, output }) {
        if (output.kind !== 'custom') return
        const { term, leader } = output.value as { term: number; leader: NodeId }
        if (leader === node && !leaders.has(term)) leaders.set(term, node)
        if (leaders.get(term) === leader) return
        return `node ${node} takes node ${leader} for the leader of term ${term}, which elected ${leaders.get(term) ?? 'nobody'}`
      },
    },
  ],
  goals: [
    {
      property: 'all nodes follow one leader',
      eventually: ({ nodes }) =>
        [...nodes.keys()].some((id) => [...nodes.values()].every(({ leader }) => leader === id)),
    },
  ],
  mutants: [
    {
      name: 'vote-sent-before-fsync',
      node: VoteSentBeforeFsync,
      bug: 'A vote is sent before it is on disk, so a voter that crashes can vote for a second candidate in the same term.',
      breaks: ['one leader per term'],
    },
    {
      name: 'old-vote-counted',
      node: OldVoteCounted,
      bug: 'A delayed vote of an earlier term is counted, although the voter may elect another node in this term.',
      breaks: ['one leader per term'],
    },
    {
      name: 'half-is-a-majority',
      node: HalfIsAMajority,
      bug: 'Half of the votes suffice, so the two halves of a cluster of even size can each elect a leader.',
      breaks: ['one leader per term'],
    },
    {
      name: 'old-heartbeat-accepted',
      node: OldHeartbeatAccepted,
      bug: 'The term of a heartbeat is not checked, so a node takes a deposed leader for the leader of a later term.',
      breaks: ['one leader per term'],
    },
    {
      name: 'candidate-sets-no-timer',
      node: CandidateSetsNoTimer,
      bug: 'A candidate does not restart its election timer, so after a split vote no election ever follows.',
      breaks: ['all nodes follow one leader'],
    },
  ],
})
