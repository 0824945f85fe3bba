import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { Renaming } from '@quorate/protocol-api/contract/schema/rename'

/** When messages to a Byzantine node are delivered. */
export type Hearing = 'at once' | 'in time'

/**
 * A Byzantine node played by two honest copies with one identity. Each copy communicates with a subset of the
 * other nodes. This gives equivocation without attack code (Bano et al., Twins: BFT Systems Made Robust,
 * 2022).
 */
export interface Twin {
  readonly node: NodeId
  /**
   * The nodes that communicate with the second copy. All others communicate with the first. Without it the twin
   * has no fixed sides: both copies communicate with all nodes.
   */
  readonly second?: readonly NodeId[]
  /**
   * `at once`: a message to the twin is delivered before anything else happens. This limits what the twin can
   * do, and gives far fewer states. No behaviour is lost if an honest node that receives more still sends
   * everything that it would have sent, as in the normal case of a protocol that counts votes.
   */
  readonly hears?: Hearing
}

/** Assigns slots to nodes and twins. Slots 0 to n − 1 hold the nodes, and the second copies follow. */
export class Twins {
  readonly #nodes: number
  readonly #twins: readonly Twin[]

  /** @throws RangeError for an unknown node, or a twin that lists itself */
  constructor(twins: readonly Twin[], nodes: number) {
    this.#nodes = nodes
    this.#twins = twins
    for (const { node, second = [] } of twins) {
      for (const id of [node, ...second]) {
        if (!(Number.isSafeInteger(id) && id >= 0 && id < nodes)) {
          throw new RangeError(
            `twins: the world has no node ${id}: its nodes are 0 to ${nodes - 1}`,
          )
        }
      }
      if (second.includes(node)) throw new RangeError(`twins: twin ${node} cannot see itself`)
    }
  }

  /** The number of twins, which is also the number of extra slots. */
  get count(): number {
    return this.#twins.length
  }

  isTwin(node: NodeId): boolean {
    return this.#twins.some((twin) => twin.node === node)
  }

  /** The twins that have no fixed sides. An envelope to the second copy of one is addressed to its slot. */
  get withoutSides(): readonly NodeId[] {
    return this.#twins.filter(({ second }) => second === undefined).map(({ node }) => node)
  }

  /** The node whose copy is in a slot. */
  nodeAt(slot: number): NodeId {
    return slot < this.#nodes ? slot : (this.#twins[slot - this.#nodes] as Twin).node
  }

  /** The slot of the copy of `node` that `other` communicates with. */
  slotFor(node: NodeId, other: NodeId): number {
    const index = this.#twins.findIndex((twin) => twin.node === node)
    const sees = this.#twins[index]?.second?.includes(other)
    return sees ? this.#nodes + index : node
  }

  /** Maps each slot to its image under a renaming. Undefined if the renaming does not preserve the twins. */
  renamedSlots(renaming: Renaming): number[] | undefined {
    const slots = [...renaming]
    for (const { node, second = [] } of this.#twins) {
      const index = this.#twins.findIndex((twin) => twin.node === renaming[node])
      const seen = this.#twins[index]?.second
      if (seen?.length !== second.length) return undefined
      if (!second.every((other) => seen.includes(renaming[other] as NodeId))) return undefined
      slots.push(this.#nodes + index)
    }
    return slots
  }

  /** The slot of a node's second copy, or the node's own slot if it has none. */
  secondOf(node: NodeId): number {
    const index = this.#twins.findIndex((twin) => twin.node === node)
    return index < 0 ? node : this.#nodes + index
  }
}
