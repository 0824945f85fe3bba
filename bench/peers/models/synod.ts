// Single-decree Paxos with three proposers of one ballot each. The environment gives the number of ACCEPTORS. With BUG=1,
// a proposer adopts the last vote that it hears of, not the highest. synod.pml has the same states. Synod.tla has three
// acceptors and the bug.
import { defineProtocol, type Infer, machine, type NodeId, natural, nodeSet, union } from 'quorate'

const proposers = 3
const acceptors = Array.from({ length: Number(process.env.ACCEPTORS) }, (_, i) => proposers + i)
const quorum = Math.floor(acceptors.length / 2) + 1
const hasBug = process.env.BUG === '1'

const Message = union({
  prepare: {},
  promise: { voted: natural, value: natural },
  accept: { value: natural },
})

class Synod extends machine({
  state: { promised: natural, voted: natural, value: natural, heard: nodeSet },
  message: Message,
  record: union({}),
  command: union({}),
  timers: [],
  parameters: {},
}) {
  start() {
    if (acceptors.includes(this.host.self)) return
    this.value = this.host.self + 1
    this.sendToAcceptors({ kind: 'prepare' })
  }

  receive(from: NodeId, message: Infer<typeof Message>) {
    const ballot = from + 1
    if (message.kind === 'prepare') this.onPrepare(from, ballot)
    else if (message.kind === 'promise') this.onPromise(from, message.voted, message.value)
    else this.onAccept(ballot, message.value)
  }

  onPrepare(from: NodeId, ballot: number) {
    if (ballot <= this.promised) return
    this.promised = ballot
    this.host.send(from, { kind: 'promise', voted: this.voted, value: this.value })
  }

  onPromise(from: NodeId, voted: number, value: number) {
    if (this.heard.size === quorum || this.heard.has(from)) return
    if (voted > (hasBug ? 0 : this.voted)) {
      this.voted = voted
      this.value = value
    }
    if (this.heard.add(from).size === quorum)
      this.sendToAcceptors({ kind: 'accept', value: this.value })
  }

  onAccept(ballot: number, value: number) {
    if (ballot < this.promised || ballot <= this.voted) return
    this.promised = ballot
    this.voted = ballot
    this.value = value
    this.host.output({ kind: 'custom', name: 'voted', value: { ballot, value } })
  }

  sendToAcceptors(message: Infer<typeof Message>) {
    for (const to of acceptors) this.host.send(to, message)
  }

  propose() {}
  apply() {}
  timeout() {}
}

export default defineProtocol({
  name: 'synod',
  family: 'crash',
  shape: 'none',
  node: Synod,
  roles: {
    proposer: { count: proposers, crashes: 'never' },
    acceptor: { count: acceptors.length, crashes: 'never' },
  },
  monitors: [
    {
      property: 'one value',
      initial: { votesByBallot: [0, 0, 0, 0], chosen: 0 },
      output(state, { output }) {
        if (output.kind !== 'custom') return
        const { ballot, value } = output.value as { ballot: number; value: number }
        const votes = (state.votesByBallot[ballot] ?? 0) + 1
        state.votesByBallot[ballot] = votes
        if (votes < quorum) return
        state.chosen ||= value
        return state.chosen === value ? undefined : `${state.chosen} and ${value} are chosen`
      },
    },
  ],
  worlds: [{ name: 'all', nodes: proposers + acceptors.length, network: 'set' }],
})
