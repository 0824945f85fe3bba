import type { Random } from '@quorate/primitives/random'
import { sha256 } from '@quorate/primitives/sha256'
import {
  type AnyNode,
  DecodeError,
  decode,
  encode,
  type Micros,
  type NodeId,
  type Type,
} from '@quorate/protocol-api'
import type { Lie } from '@quorate/protocol-api/lies/changes'
import { echoOf, type LyingSender, lieAbout } from '@quorate/protocol-api/lies/lie'
import { rehearse } from '@quorate/protocol-api/lies/rehearsal'
import type { Adversary, Lies } from '../adversary.ts'
import type { Packet } from '../network/packets.ts'
import type { SimulatorForNodes } from '../node/simulator-for-nodes.ts'
import { RecentParts } from './recent-parts.ts'

/** The part of a `Simulator` that lying nodes use. */
interface SimulatorForLyingNodes
  extends Pick<SimulatorForNodes, 'options' | 'nowMicros' | 'signatures'> {
  readonly deliveryListeners: ((to: NodeId, from: NodeId, packet: Packet) => void)[]
  hostOf(id: NodeId): {
    readonly node: AnyNode | undefined
    readonly peers: readonly NodeId[]
    sendEagerly(to: NodeId, message: unknown): void
  }
}

/** A message that a lying node is sending, perhaps to several nodes. */
interface Broadcast {
  readonly from: NodeId
  readonly atMicros: Micros
  readonly truth: unknown
  readonly lie: unknown
  /** The share of the receivers that get the lie. The others get the truth. */
  readonly share: number
  readonly random: Random
}

/** A correct receiver rejects most lies. */
const attempts = 8
/** A node receives several messages for each one that it broadcasts, so it lies about fewer of them. */
const receivedShare = 1 / 4
/** Each rehearsal copies the receiver's state, so lies about a kind of message get rarer after this many. */
const triesAtFullShare = 10

/** Starts the lies of the nodes whose strategy is `lying`. */
export function lyingNodesOf(
  simulator: SimulatorForLyingNodes,
  adversary: Adversary,
  random: Random,
): Lies {
  const nodes = new LyingNodes(simulator, adversary, random)
  simulator.deliveryListeners.push((to, from, { message }) => nodes.received(to, from, message))
  return nodes
}

/** Decides when the lying nodes lie, and to whom. They share what they have seen, and the keys of all Byzantine nodes. */
class LyingNodes implements Lies {
  readonly #simulator: SimulatorForLyingNodes
  readonly #adversary: Adversary
  readonly #random: Random
  readonly #type: Type<unknown>
  readonly #messages: RecentParts
  readonly #commands: RecentParts
  /** How often each lying node has tried to lie about each kind of message that it sent, or received. */
  readonly #tries = new Map<string, number>()
  #broadcast: Broadcast | undefined = undefined
  /** True while a lying node sends a lie about a message that it has received, which must leave unchanged. */
  #isRelaying = false

  constructor(simulator: SimulatorForLyingNodes, adversary: Adversary, random: Random) {
    const { message, command } = simulator.options.node.schema
    this.#simulator = simulator
    this.#adversary = adversary
    this.#random = random
    this.#type = message as Type<unknown>
    this.#messages = new RecentParts(this.#type)
    this.#commands = new RecentParts(command as Type<unknown>)
  }

  requested(command: unknown): void {
    this.#commands.add(command)
  }

  told(from: NodeId, to: NodeId, truth: unknown): unknown {
    const probability = this.#probabilityOf(from)
    if (probability === 0 || this.#isRelaying) return undefined
    const receiver = this.#correctNode(to)
    if (!receiver) return undefined
    const atMicros = this.#simulator.nowMicros
    let broadcast = this.#broadcast
    const isSameStep = broadcast?.from === from && broadcast.atMicros === atMicros
    if (!broadcast || !isSameStep || !this.#type.equal(broadcast.truth, truth)) {
      this.#messages.add(truth)
      const random = this.#streamFor(from, truth)
      const lie = this.#isTried(`${from} sent`, truth, probability, random)
        ? this.#firstLie(this.#lyingNode(from, receiver, random), (node) => lieAbout(truth, node))
        : undefined
      broadcast = { from, atMicros, truth, lie, share: random.pick([1, 1, 0.5]), random }
      this.#broadcast = broadcast
    }
    return broadcast.random.bernoulli(broadcast.share) ? broadcast.lie : undefined
  }

  /** Now and then, a lying node sends its peers a lie about a message that it has received, or an echo of it. */
  received(self: NodeId, sender: NodeId, message: unknown): void {
    const probability = this.#probabilityOf(self)
    // Lying nodes that answered each other's lies would never stop.
    if (probability === 0 || this.#adversary.strategyOf(sender)) return
    this.#messages.add(message)
    const random = this.#streamFor(self, message)
    if (!this.#isTried(`${self} received`, message, probability * receivedShare, random)) return
    const host = this.#simulator.hostOf(self)
    const receivers = host.peers.flatMap((peer) => this.#correctNode(peer) ?? [])
    if (receivers.length === 0) return
    const lie = this.#firstLie(this.#lyingNode(self, random.pick(receivers), random), (node) =>
      random.bernoulli(0.1) ? echoOf(message, sender, node) : lieAbout(message, node),
    )
    if (lie === undefined) return
    this.#isRelaying = true
    for (const receiver of receivers) host.sendEagerly(receiver.host.self, lie)
    this.#isRelaying = false
  }

  #probabilityOf(node: NodeId): number {
    const strategy = this.#adversary.strategyOf(node)
    return strategy?.kind === 'lying' ? strategy.probability : 0
  }

  /** Undefined if the node is down or Byzantine. */
  #correctNode(id: NodeId): AnyNode | undefined {
    return this.#adversary.strategyOf(id) ? undefined : this.#simulator.hostOf(id).node
  }

  /** The choices depend on the message rather than on its position in the run, so most survive shrinking. */
  #streamFor(self: NodeId, message: unknown): Random {
    return this.#random.split(`${self} ${this.#type.hash(0, message)}`)
  }

  #isTried(occasion: string, message: unknown, probability: number, random: Random): boolean {
    const key = `${occasion} ${(message as { readonly kind: string }).kind}`
    const tries = this.#tries.get(key) ?? 0
    const excess = Math.max(1, tries / triesAtFullShare)
    if (!random.bernoulli(probability / (excess * excess))) return false
    this.#tries.set(key, tries + 1)
    return true
  }

  /** The first lie that succeeds, as its receiver would decode it. */
  #firstLie(node: LyingSender, attempt: (node: LyingSender) => Lie | undefined): unknown {
    for (let left = attempts; left > 0; left--) {
      const lie = attempt(node)
      try {
        if (lie) return decode(this.#type, encode(this.#type, lie.message))
      } catch (error) {
        if (!(error instanceof DecodeError)) throw error
      }
    }
    return undefined
  }

  #lyingNode(self: NodeId, receiver: AnyNode, random: Random): LyingSender {
    const { options, signatures } = this.#simulator
    const commands = this.#commands.parts()
    // The receiver's host would charge it processor time for these.
    const cryptography = { hash: sha256, verify: signatures.verify.bind(signatures) }
    return {
      self,
      nodes: options.nodes,
      commands,
      seen: [...commands, ...this.#messages.parts()],
      type: this.#type,
      random,
      signAs: (signer, bytes) =>
        this.#adversary.strategyOf(signer) ? signatures.sign(signer, bytes) : undefined,
      rehearse: (message) => rehearse(receiver, self, message, cryptography),
    }
  }
}
