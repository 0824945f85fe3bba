import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import { mixNumber } from '@quorate/protocol-api/contract/schema/hash'
import type { FieldObject, Type } from '@quorate/protocol-api/contract/schema/type'
import type { ExploredNode } from '../node/explored-node.ts'
import { asFields } from '../node/node-states.ts'
import { ValueTable } from '../node/value-table.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import { withRoom } from '../tables/with-room.ts'
import type { ActorStates } from '../world/actor-states.ts'

/** The projection of a node that the properties do not see, because it is down or Byzantine. */
const hidden = 0

/**
 * Projects the states of one node onto the members that the properties have read so far. A property is a pure function
 * of the nodes. If two global states have the same projections, it therefore takes the same path through its code in
 * both, reads the same members, and has the same result.
 *
 * The only member besides the declared fields that differs between states is the host, which shows the node's clock.
 */
export class NodeProjections<N extends AnyNode> {
  readonly self: NodeId
  readonly #node: ExploredNode<N>
  readonly #actors: ActorStates
  readonly #isByzantine: boolean
  /** An instance of the node's class that shows `#shown`, and notes what is read. */
  readonly #view: N
  #shown: FieldObject = {}
  readonly #read: Set<string>
  /** Interns local states. */
  #table: ValueTable<number>
  /** The projection plus one; 0 if it is not known. */
  #byActor: Int32Array = new Int32Array(64)
  #byLocal: Int32Array = new Int32Array(64)

  /** @param read gets the names of the members. All nodes share it, so that a permutation keeps projections equal. */
  constructor(setup: SearchSetup<N>, slot: number, read: Set<string>) {
    this.#read = read
    const node = setup.nodes[slot] as ExploredNode<N>
    this.self = node.self
    this.#node = node
    this.#actors = setup.actors[slot] as ActorStates
    this.#isByzantine = setup.byzantine.includes(node.self)
    this.#view = node.blank()
    for (const name of [...Object.keys(node.nodeClass.state.fields), 'host']) this.#watch(name)
    this.#table = this.#newTable()
  }

  /** A small integer that is equal for actor states with the same projection. */
  of(actor: number): number {
    const known = actor < this.#byActor.length ? (this.#byActor[actor] as number) : 0
    return known > 0 ? known - 1 : this.#project(actor)
  }

  /** The node as a property sees it, until the next call. Undefined if it is down or Byzantine. */
  view(actor: number): N | undefined {
    const node = this.#isByzantine ? undefined : this.#node.inspected(this.#actors.localOf(actor))
    if (!node) return undefined
    this.#shown = asFields(node)
    return this.#view
  }

  /** Projects onto all that has been read. This changes the ids of the projections. */
  restart(): void {
    this.#table = this.#newTable()
    this.#byActor.fill(0)
    this.#byLocal.fill(0)
  }

  #watch(name: string): void {
    let isRead = false
    Object.defineProperty(this.#view, name, {
      get: () => {
        if (!isRead) this.#read.add(name)
        isRead = true
        return this.#shown[name]
      },
    })
  }

  #project(actor: number): number {
    const local = this.#actors.localOf(actor)
    this.#byLocal = withRoom(this.#byLocal, local + 1)
    if (this.#byLocal[local] === 0) {
      const isHidden = this.#isByzantine || !this.#node.isUp(local)
      this.#byLocal[local] = 1 + (isHidden ? hidden : 1 + this.#table.intern(local))
    }
    this.#byActor = withRoom(this.#byActor, actor + 1)
    this.#byActor[actor] = this.#byLocal[local] as number
    return (this.#byLocal[local] as number) - 1
  }

  #newTable(): ValueTable<number> {
    const node = this.#node
    const fields = Object.entries<Type<unknown>>(node.nodeClass.state.fields).filter(([name]) =>
      this.#read.has(name),
    )
    const readsHost = this.#read.has('host')
    const clockOf = (local: number) => (readsHost ? node.stateOf(local).clockMicros : 0)
    const fieldOf = (local: number, name: string) => asFields(node.node(local) as N)[name]
    return new ValueTable({
      hash: (local) =>
        fields.reduce(
          (hash, [name, type]) => type.hash(hash, fieldOf(local, name)),
          mixNumber(0, clockOf(local)),
        ),
      equal: (left, right) =>
        clockOf(left) === clockOf(right) &&
        fields.every(([name, type]) => type.equal(fieldOf(left, name), fieldOf(right, name))),
    })
  }
}
