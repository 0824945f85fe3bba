import type { Protocol } from '../contract/index.ts'
import { isDerived } from './derived-members.ts'
import { assignmentsOf, rolesOfNodes } from './role-assignment.ts'

export type SizeDeclaration = Pick<
  Protocol,
  'family' | 'shape' | 'defaultNodes' | 'minNodes' | 'nodeRoles' | 'resilience'
>

/** With fewer nodes, no message can pass through a third node, and no majority can leave one out. */
const smallCluster = 3
/** The largest size that is tried, unless it is declared, for a protocol that tolerates no fault at any size. */
const maxNodesWithoutFaults = 5
/** Larger clusters are tried only if they are declared, since they are too slow. */
const maxUndeclaredNodes = 16

/** A larger cluster with a Byzantine node has too many states. This size is enough for n > 5f. */
const maxNodesWithTwins = 6

/** The searches of the model checker take clusters up to this size. Larger ones are only simulated. */
export const maxSearchedNodes = 12

/** The numbers of nodes with which a protocol is checked, and to which a failing run may be shrunk. */
export class ClusterSizes {
  /** The sizes that every check tries, in ascending order. */
  readonly declared: readonly number[]
  /** Whether no other size than the declared ones is allowed. */
  readonly areFixed: boolean
  /** False if `declared` is only the default of the protocol's family. */
  readonly isDeclared: boolean
  readonly #protocol: SizeDeclaration
  readonly #minNodes: number

  /**
   * @param onlyNodes the size that the user has asked for, which replaces all others
   * @throws RangeError if the protocol's roles do not add up to `onlyNodes`
   */
  constructor(protocol: SizeDeclaration, onlyNodes?: number) {
    const { nodeRoles, defaultNodes = smallCluster, minNodes } = protocol
    if (onlyNodes !== undefined) rolesOfNodes(protocol, onlyNodes)
    const ofRoles = nodeRoles && [...assignmentsOf(nodeRoles).keys()].sort((a, b) => a - b)
    this.#protocol = protocol
    const isDefault = isDerived(protocol, 'defaultNodes')
    // Two miners are enough for a fork.
    const fewest = protocol.family === 'proof-of-work' ? 2 : smallCluster
    this.#minNodes = minNodes ?? (isDefault ? fewest : defaultNodes)
    this.areFixed = onlyNodes !== undefined || ofRoles !== undefined
    this.isDeclared = this.areFixed || !isDefault
    this.declared = onlyNodes !== undefined ? [onlyNodes] : (ofRoles ?? [defaultNodes])
  }

  /** A protocol rules out a larger cluster, such as an even one, by tolerating no fault in it. */
  allows(nodes: number): boolean {
    if (this.declared.includes(nodes)) return true
    if (this.areFixed || nodes < this.#minNodes) return false
    if (this.#maxFaulty(nodes) > 0) return true
    const [firstTolerant] = this.tolerating(1)
    const isSmaller = nodes < (this.declared[0] as number)
    if (firstTolerant === undefined) return isSmaller || nodes <= maxNodesWithoutFaults
    return isSmaller && nodes < firstTolerant
  }

  /** The size of the worlds that are explored exhaustively. */
  get smallest(): number {
    const first = this.declared[0] as number
    return this.areFixed ? first : Math.min(first, Math.max(this.#minNodes, smallCluster))
  }

  /** The allowed sizes from `smallest` on that tolerate this many faulty nodes, in ascending order. */
  tolerating(faults: number): number[] {
    const { smallest, declared } = this
    const length = Math.max(maxUndeclaredNodes, declared[0] as number) - smallest + 1
    const sizes = this.areFixed ? declared : Array.from({ length }, (_, i) => smallest + i)
    return sizes.filter((nodes) => this.#maxFaulty(nodes) >= faults)
  }

  /** The sizes that tolerate a faulty node, and are small enough to be searched with twins, in ascending order. */
  get withTwins(): number[] {
    return this.tolerating(1).filter((nodes) => nodes <= Math.max(maxNodesWithTwins, this.smallest))
  }

  /**
   * The sizes from which a chaos run draws its own: the smallest that tolerates a fault, the next, the smallest that
   * tolerates two, and the declared ones, including `minNodes`.
   */
  get simulated(): number[] {
    if (this.areFixed) return [...this.declared]
    const first = this.#smallestTolerant
    // Stored links of the lab that do not state their nodes depend on this order.
    const wanted =
      first <= smallCluster
        ? [first, first + 1, first + 2, first + 2]
        : [this.tolerating(2)[0] ?? first, first, first + 1, first + 1]
    const sizes = wanted.map((nodes) => this.atMost(nodes))
    const { minNodes, shape } = this.#protocol
    // A chain's worlds choose their own small sizes.
    const lowest = minNodes === undefined || shape === 'chain' ? [] : [minNodes]
    const declared = [...lowest, ...(this.isDeclared ? this.declared : [])]
    return [...sizes, ...new Set(declared.filter((nodes) => !sizes.includes(nodes)))]
  }

  /**
   * The size of a world of the deep search that should have `moreNodes` more than the smallest world.
   * Undefined if the protocol rules that size out, and has other larger sizes.
   */
  searched(moreNodes: number): number | undefined {
    if (this.areFixed) return this.declared[Math.min(moreNodes, this.declared.length - 1)]
    const first = this.#smallestTolerant
    if (this.allows(first + moreNodes)) return first + moreNodes
    return this.tolerating(1).length > 1 ? undefined : this.atMost(first + moreNodes)
  }

  get #smallestTolerant(): number {
    return this.tolerating(1)[0] ?? this.smallest
  }

  /** The largest allowed size that is at most `nodes`, or else `smallest`. */
  atMost(nodes: number): number {
    for (let size = nodes; size > this.smallest; size -= 1) if (this.allows(size)) return size
    return this.smallest
  }

  #maxFaulty(nodes: number): number {
    return this.#protocol.resilience.maximumFaulty(nodes)
  }
}
