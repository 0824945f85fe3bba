import {
  bool,
  bytes,
  type Infer,
  list,
  machine,
  natural,
  nodeId,
  option,
  perNode,
  struct,
  union,
} from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol'

const Signed = struct({ node: nodeId, signature: bytes })
const Message = union({
  propose: { value: bytes },
  vote: { signature: bytes },
  decide: { value: bytes, votes: list(Signed) },
})
const flag = (what: string) => ({ what, unit: 'flag', initial: 0, minimum: 0, maximum: 1 }) as const

/** Consistent broadcast among four nodes: node 0 collects three signatures for its value, and shows them to all. */
class Certified extends machine({
  state: { voted: option(bytes), votes: perNode(bytes), isDecided: bool, ticks: natural },
  message: Message,
  record: union({}),
  command: union({ propose: { value: bytes } }),
  timers: ['tick'],
  parameters: {
    countsRepeats: flag('a signer may count several times'),
    decidesAgain: flag('a node reports each certificate as a decision'),
    givesUp: flag('a node stops voting at its first timeout, and counts timeouts for ever'),
  },
}) {
  start(): void {
    if (this.parameters.givesUp) this.host.setTimer('tick', 1_000)
  }

  propose({ value }: { readonly value: Uint8Array }): void {
    if (this.host.self !== 0 || this.voted) return
    this.voted = value
    this.votes.set(0, this.host.sign(value))
    this.broadcast({ kind: 'propose', value })
  }

  receive(from: number, message: Infer<typeof Message>): void {
    if (message.kind === 'decide') this.learn(message.value, message.votes)
    else if (message.kind === 'vote') this.collect(from, message.signature)
    else if (from === 0 && !this.voted && this.ticks === 0) {
      this.voted = message.value
      this.host.send(0, { kind: 'vote', signature: this.host.sign(message.value) })
    }
  }

  collect(from: number, signature: Uint8Array): void {
    const value = this.voted
    if (!value || this.votes.size === 3 || !this.host.verify(from, value, signature)) return
    if (this.votes.set(from, signature).size < 3) return
    const votes = [...this.votes].map(([node, signature]) => ({ node, signature }))
    this.broadcast({ kind: 'decide', value, votes })
    this.learn(value, votes)
  }

  learn(value: Uint8Array, votes: readonly Infer<typeof Signed>[]): void {
    if (this.isDecided && !this.parameters.decidesAgain) return
    if (!votes.every(({ node, signature }) => this.host.verify(node, value, signature))) return
    const signers = new Set(votes.map(({ node }) => node))
    if ((this.parameters.countsRepeats ? votes.length : signers.size) < 3) return
    this.isDecided = true
    this.host.output({ kind: 'decided', value })
  }

  timeout(): void {
    this.ticks += 1
    this.host.setTimer('tick', 1_000)
  }

  apply(): void {}
}

export const certified = defineProtocol({
  name: 'certified',
  family: 'byzantine',
  shape: 'decision',
  crashes: 'stop',
  node: Certified,
})
