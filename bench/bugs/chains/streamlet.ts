// Streamlet (Chan and Shi 2020), without transactions and Byzantine nodes. A block is notarised once more than two
// thirds of the nodes have voted for it. Of three notarised blocks of consecutive epochs, the second is final.
//
// Bug: a node counts a vote again whenever it arrives. With fixed=1, it counts each voter once.
//
// The bug needs 4 nodes.
import {
  defineProtocol,
  durable,
  type Infer,
  list,
  machine,
  map,
  microsUntilSlot,
  type NodeId,
  natural,
  nodeId,
  slotAt,
  struct,
  text,
  union,
} from 'quorate'

const vote = { parent: text, epoch: natural, voter: nodeId }
const Message = union({ vote, ask: { afterEpoch: natural } })
const Record = union({ vote })

const genesis = 'genesis'
const epochMicros = 1_000_000
/** A leader keeps its turn for long enough to finalise a block. */
const epochsPerLeader = 3

class Streamlet extends machine({
  state: {
    votes: durable(map(text, list(struct(vote)))),
    votedEpoch: durable(natural),
    epoch: natural,
    // The height of each notarised block whose ancestors are notarised too.
    heights: map(text, natural),
    chain: list(text),
    finalHeight: natural,
  },
  message: Message,
  record: Record,
  command: union({}),
  timers: ['epoch'],
  parameters: {
    fixed: { what: 'whether the bug is fixed', unit: '', initial: 0, minimum: 0, maximum: 1 },
  },
}) {
  start() {
    this.chain = [genesis]
    this.heights.set(genesis, 0)
    this.durable()
    this.enter(this.votedEpoch)
  }

  propose() {}

  timeout() {
    this.enter(this.epoch + 1)
    const tip = this.chain.at(-1) as string
    if (this.epoch > this.block(tip).epoch + epochsPerLeader) {
      const afterEpoch = this.block(this.chain[this.finalHeight] as string).epoch
      this.broadcast({ kind: 'ask', afterEpoch })
    }
    // The leader's vote may have come before this node's epoch began.
    for (const id of [...this.votes.keys()].sort())
      this.vote(this.block(id).parent, this.block(id).epoch)
    if (this.leaderOf(this.epoch) !== this.host.self) return
    const block = this.idOf(tip, this.epoch)
    this.host.output({ kind: 'mined', block, height: this.chain.length })
    this.vote(tip, this.epoch)
  }

  receive(from: NodeId, message: Infer<typeof Message>) {
    if (message.kind === 'ask') return this.sendVotes(from, message.afterEpoch)
    const { parent, epoch, voter } = message
    const isKnown = this.votesFor(this.idOf(parent, epoch)).some((one) => one.voter === voter)
    if (isKnown && this.parameters.fixed) return
    this.record(message)
    this.vote(parent, epoch)
  }

  apply({ parent, epoch, voter }: Infer<typeof Record>) {
    const id = this.idOf(parent, epoch)
    this.votes.set(id, [...this.votesFor(id), { parent, epoch, voter }])
    if (voter === this.host.self) this.votedEpoch = Math.max(this.votedEpoch, epoch)
  }

  /** A block is adopted only once its votes are on disk, so that a restart cannot undo it. */
  override durable() {
    const notarised = [...this.votes.keys()]
      .filter((id) => !this.heights.has(id))
      .filter((id) => 3 * this.votesFor(id).length > 2 * this.host.nodes.length)
      .sort((left, right) => this.block(left).epoch - this.block(right).epoch)
    for (const id of notarised) {
      const parentHeight = this.heights.get(this.block(id).parent)
      if (parentHeight === undefined) continue
      this.heights.set(id, parentHeight + 1)
      if (parentHeight + 1 >= this.chain.length) this.adopt(id, parentHeight + 1)
    }
  }

  enter(epoch: number) {
    this.epoch = Math.max(epoch, slotAt(this.host, epochMicros))
    this.host.setTimer('epoch', microsUntilSlot(this.host, this.epoch + 1, epochMicros))
  }

  vote(parent: string, epoch: number) {
    const isNew = epoch > this.votedEpoch && epoch > this.block(parent).epoch
    if (epoch !== this.epoch || !isNew || this.heights.get(parent) !== this.chain.length - 1) return
    const own = { kind: 'vote', parent, epoch, voter: this.host.self } as const
    this.record(own)
    this.broadcast(own)
  }

  sendVotes(to: NodeId, afterEpoch: number) {
    for (const id of this.chain.filter((one) => this.block(one).epoch > afterEpoch))
      for (const one of this.votesFor(id)) this.host.send(to, { kind: 'vote', ...one })
  }

  adopt(tip: string, height: number) {
    const connected: string[] = []
    for (let id = tip; !this.chain.includes(id); id = this.block(id).parent) connected.unshift(id)
    const disconnected = this.chain.splice(height - connected.length + 1).length
    this.chain = [...this.chain, ...connected]
    this.host.output({ kind: 'adopted', tip, height, disconnected, connected })
    const { parent, epoch } = this.block(tip)
    if (height < 2 || this.block(this.block(parent).parent).epoch !== epoch - 2) return
    this.finalHeight = height - 1
    this.host.output({ kind: 'finalised', block: parent, height: this.finalHeight })
  }

  votesFor(id: string) {
    return this.votes.get(id) ?? []
  }

  block(id: string) {
    return this.votesFor(id)[0] ?? { parent: '', epoch: 0 }
  }

  idOf(parent: string, epoch: number) {
    const hash = this.host.hash(Uint8Array.from(`${parent} ${epoch}`, (one) => one.charCodeAt(0)))
    return Array.from(hash.slice(0, 8), (byte) => byte.toString(16).padStart(2, '0')).join('')
  }

  leaderOf(epoch: number) {
    return Math.floor(epoch / epochsPerLeader) % this.host.nodes.length
  }
}

export default defineProtocol({
  name: 'counting-streamlet',
  family: 'crash',
  shape: 'chain',
  finality: 'delayed',
  node: Streamlet,
  defaultNodes: 4,
  resilience: { bound: 'n > 3f', maximumFaulty: (nodes) => Math.floor((nodes - 1) / 3) },
  clocks: { largestJumpMicros: 0, largestDriftPpm: 0 },
  blockIntervalMicros: () => epochMicros,
  chainOf: (node) => node.chain,
})
