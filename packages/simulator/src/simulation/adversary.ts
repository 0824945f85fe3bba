import type { Random } from '@quorate/primitives/random'
import {
  type AnyNodeClass,
  DecodeError,
  decode,
  encode,
  type Micros,
  mix,
  type NodeId,
  type Outcome,
  type Type,
} from '@quorate/protocol-api'

/** The behaviour of a Byzantine node. No strategy can forge another node's signature. */
export type ByzantineStrategy = ByzantineBehaviour & {
  /** The node follows its protocol until this time (default: Byzantine from the start). */
  readonly sinceMicros?: Micros
}

type ByzantineBehaviour =
  /** Runs the protocol and never sends anything. */
  | { readonly kind: 'silent' }
  /** Runs the protocol and sends everything late. */
  | { readonly kind: 'delayed'; readonly delayMicros: Micros }
  /**
   * Two honest copies under one identity, each seen by part of the network: equivocation without a
   * line of attack code (Bano et al., "Twins: BFT Systems Made Robust", 2022). The nodes
   * that see each copy are redrawn every period.
   */
  | { readonly kind: 'twins'; readonly periodMicros: Micros }
  /** Runs the protocol, but flips some bits in this share of its messages. */
  | { readonly kind: 'corrupting'; readonly probability: number }
  /**
   * Runs the protocol, but tries to replace this share of its messages by lies: well-formed variants, signed
   * with its own key.
   */
  | { readonly kind: 'lying'; readonly probability: number }
  /** Runs an attack that was written for the protocol: one of its `attacks`. */
  | { readonly kind: 'attack'; readonly name: string }

/** The lies of the nodes whose strategy is `lying`. */
export interface Lies {
  /** The lie that a node sends in place of this message; undefined if it sends the message. */
  told(from: NodeId, to: NodeId, truth: unknown): unknown
  /** Called with each command that reaches a node. Lies may reuse its parts. */
  requested(command: unknown): void
}

/** The percentage of honest nodes that see both twins at once. The others see only one. */
const seesBothPercent = 10

/** Applies the strategies of Byzantine nodes to the messages that they send and receive. */
export class Adversary {
  /** The nodes that have become Byzantine so far, in ascending order. */
  readonly accomplices: NodeId[] = []
  /** The nodes that have or will have a twin, in the order of the twins' host indexes. */
  readonly twins: readonly NodeId[]
  /** @internal Undefined unless a node has the strategy `lying`. */
  lies: Lies | undefined = undefined
  /** The strategies that are active. */
  readonly #strategies = new Map<NodeId, ByzantineStrategy>()
  readonly #nodes: number
  /** The host index of each twin's second copy that has been started. */
  readonly #secondCopies = new Map<NodeId, number>()
  readonly #random: Random
  readonly #sides: number

  /** @param nodes the number of nodes; the host indexes of second copies start there */
  constructor(strategies: ReadonlyMap<NodeId, ByzantineStrategy>, nodes: number, random: Random) {
    this.#nodes = nodes
    this.#random = random
    this.#sides = random.nextUint32() | 0
    const inOrder = [...strategies].sort(
      ([left, { sinceMicros: one = 0 }], [right, { sinceMicros: other = 0 }]) =>
        one - other || left - right,
    )
    this.twins = inOrder.flatMap(([node, { kind }]) => (kind === 'twins' ? [node] : []))
    for (const [node, strategy] of strategies)
      if (strategy.sinceMicros === undefined) this.begin(node, strategy)
  }

  /** From now on the node follows this strategy instead of its protocol. */
  begin(node: NodeId, strategy: ByzantineStrategy): void {
    this.#strategies.set(node, strategy)
    this.accomplices.push(node)
    this.accomplices.sort((left, right) => left - right)
    if (strategy.kind === 'twins')
      this.#secondCopies.set(node, this.#nodes + this.twins.indexOf(node))
  }

  strategyOf(node: NodeId): ByzantineStrategy | undefined {
    return this.#strategies.get(node)
  }

  /**
   * The departure time of a message that the host `hostIndex` sends now; undefined if the message is dropped.
   * @param to a node, or undefined for a client
   */
  leaves(from: NodeId, hostIndex: number, to: NodeId | undefined, now: Micros): Micros | undefined {
    const strategy = this.#strategies.get(from)
    switch (strategy?.kind) {
      case 'silent':
        return undefined
      case 'delayed':
        return now + strategy.delayMicros
      case 'twins':
        return to === undefined || this.#reaches(from, hostIndex, to, now) ? now : undefined
      case undefined:
      case 'corrupting':
      case 'lying':
      case 'attack':
        return now
    }
  }

  /** Whether the host `hostIndex` receives a message that reaches its node at this time. */
  hears(from: NodeId, fromIndex: number, to: NodeId, hostIndex: number, now: Micros): boolean {
    const strategy = this.#strategies.get(to)
    if (strategy?.kind !== 'twins') return true
    // Twins on the same side receive each other's messages.
    if (this.#secondCopies.has(from)) return this.#copyAt(fromIndex) === this.#copyAt(hostIndex)
    return this.#sees(from, this.#copyAt(hostIndex), now, strategy.periodMicros)
  }

  /** The host index of a node's second copy, if it has one. */
  secondCopyOf(node: NodeId): number | undefined {
    return this.#secondCopies.get(node)
  }

  /** The message as it leaves its sender, possibly corrupted; undefined if it can no longer be decoded. */
  tampered(from: NodeId, message: unknown, type: Type<unknown>): unknown {
    const bytes = this.#corrupted(from, () => encode(type, message))
    if (!bytes) return message
    try {
      return decode(type, bytes)
    } catch (error) {
      if (error instanceof DecodeError) return undefined
      throw error
    }
  }

  /** The reply to a client as it leaves its sender, possibly corrupted. */
  tamperedOutcome(from: NodeId, outcome: Outcome): Outcome {
    if (outcome.kind !== 'done' || outcome.result.length === 0) return outcome
    const result = this.#corrupted(from, () => outcome.result.slice())
    return result ? { kind: 'done', result } : outcome
  }

  /** A copy with some bits flipped, if the sender's strategy is to corrupt and it picks this message. */
  #corrupted(from: NodeId, copy: () => Uint8Array): Uint8Array | undefined {
    const strategy = this.#strategies.get(from)
    if (strategy?.kind !== 'corrupting' || !this.#random.bernoulli(strategy.probability)) return
    const bytes = copy()
    // An odd number of flips, so that they cannot all cancel out.
    const flips = 1 + 2 * this.#random.below(2)
    for (let flip = 0; flip < flips; flip++) {
      const offset = this.#random.below(bytes.length)
      bytes[offset] = (bytes[offset] as number) ^ (1 << this.#random.below(8))
    }
    return bytes
  }

  #copyAt(hostIndex: number): 0 | 1 {
    return hostIndex < this.#nodes ? 0 : 1
  }

  #reaches(from: NodeId, hostIndex: number, to: NodeId, now: Micros): boolean {
    if (this.#secondCopies.has(to)) return true
    const strategy = this.#strategies.get(from)
    return (
      strategy?.kind === 'twins' &&
      this.#sees(to, this.#copyAt(hostIndex), now, strategy.periodMicros)
    )
  }

  /** Whether a node sees this copy of the twins in the current period. */
  #sees(node: NodeId, copy: 0 | 1, now: Micros, periodMicros: Micros): boolean {
    const period = Math.floor(now / periodMicros)
    const draw = (mix(mix(this.#sides, period | 0), node) >>> 0) % 200
    if (draw < 2 * seesBothPercent) return true
    return draw % 2 === copy
  }
}

/** The class that a node runs: the protocol's own, or an attack's. */
export function classOf(
  strategy: ByzantineStrategy | undefined,
  honest: AnyNodeClass,
  attacks: readonly { readonly name: string; readonly node: AnyNodeClass }[],
): AnyNodeClass {
  if (strategy?.kind !== 'attack') return honest
  const attack = attacks.find(({ name }) => name === strategy.name)
  if (!attack) throw new RangeError(`there is no attack '${strategy.name}'`)
  return attack.node
}
