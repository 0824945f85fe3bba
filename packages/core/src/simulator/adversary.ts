import type { Micros } from '../model/index.ts'
import {
  type AnyNodeClass,
  DecodeError,
  decode,
  encode,
  mix,
  type NodeId,
  type Outcome,
  type Type,
} from '../model/index.ts'
import type { Random } from '../model/random.ts'

/** How a node that does not follow its protocol behaves. It still cannot sign for another. */
export type ByzantineStrategy = ByzantineBehaviour & {
  /** Until then the node follows its protocol; if left out, it never does. */
  readonly sinceMicros?: Micros
}

type ByzantineBehaviour =
  /** Runs the protocol and never sends anything. */
  | { readonly kind: 'silent' }
  /** Runs the protocol and sends everything late. */
  | { readonly kind: 'delayed'; readonly delayMicros: Micros }
  /**
   * Two honest copies under one identity, each seen by part of the network: equivocation without a
   * line of attack code (Bano et al., "Twins: BFT Systems Made Robust", 2020). Who sees which copy is
   * drawn anew every period.
   */
  | { readonly kind: 'twins'; readonly periodMicros: Micros }
  /** Runs the protocol, but some bits are wrong in this share of what it sends. */
  | { readonly kind: 'corrupting'; readonly probability: number }
  /** Runs an attack that was written for the protocol: one of its `attacks`. */
  | { readonly kind: 'attack'; readonly name: string }

/** How many of a hundred honest nodes see both twins at once. The others see one of them. */
const seesBothPercent = 10

/** What the strategies of Byzantine nodes do to what they send, and to what reaches them. */
export class Adversary {
  /** Who lies by now, in ascending order. */
  readonly accomplices: NodeId[] = []
  /** The nodes that have a second copy, or will have one, in the order of the copies' places. */
  readonly twins: readonly NodeId[]
  /** The strategies of those that lie by now. */
  readonly #strategies = new Map<NodeId, ByzantineStrategy>()
  readonly #nodes: number
  /** The place of each second copy that there is by now, among the nodes of the world. */
  readonly #secondCopies = new Map<NodeId, number>()
  readonly #random: Random
  readonly #sides: number

  /** @param nodes how many nodes there are: second copies are counted from there on */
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

  /** From now on a node follows this strategy in place of its protocol. */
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
   * When a message leaves that the copy of a node at `hostIndex` sends now; undefined if it never does.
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
      case 'attack':
        return now
    }
  }

  /** Whether the copy at `hostIndex` hears what reaches its node at this time. */
  hears(from: NodeId, fromIndex: number, to: NodeId, hostIndex: number, now: Micros): boolean {
    const strategy = this.#strategies.get(to)
    if (strategy?.kind !== 'twins') return true
    // Twins of the same side hear each other.
    if (this.#secondCopies.has(from)) return this.#copyAt(fromIndex) === this.#copyAt(hostIndex)
    return this.#sees(from, this.#copyAt(hostIndex), now, strategy.periodMicros)
  }

  /** The place of a node's second copy, where it has one. */
  secondCopyOf(node: NodeId): number | undefined {
    return this.#secondCopies.get(node)
  }

  /**
   * A message as it leaves its sender, perhaps corrupted; undefined where nobody could decode it.
   */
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

  /** An answer to a client as it leaves its sender, perhaps corrupted. */
  tamperedOutcome(from: NodeId, outcome: Outcome): Outcome {
    if (outcome.kind !== 'done' || outcome.result.length === 0) return outcome
    const result = this.#corrupted(from, () => outcome.result.slice())
    return result ? { kind: 'done', result } : outcome
  }

  /** A copy with some bits flipped, if the sender corrupts what it sends and does so now. */
  #corrupted(from: NodeId, copy: () => Uint8Array): Uint8Array | undefined {
    const strategy = this.#strategies.get(from)
    if (strategy?.kind !== 'corrupting' || !this.#random.bernoulli(strategy.probability)) return
    const bytes = copy()
    // An odd number, so that they do not undo each other.
    const flips = 1 + 2 * this.#random.below(2)
    for (let flip = 0; flip < flips; flip++) {
      const hostIndex = this.#random.below(bytes.length)
      bytes[hostIndex] = (bytes[hostIndex] as number) ^ (1 << this.#random.below(8))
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
