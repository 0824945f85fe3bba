import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import { mixNumber } from '@quorate/protocol-api/contract/schema/hash'
import type { Type } from '@quorate/protocol-api/contract/schema/type'
import type { ExploredNode } from '../node/explored-node.ts'
import { asFields } from '../node/node-states.ts'
import { ValueTable } from '../node/value-table.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import { withRoom } from '../tables/with-room.ts'
import type { ActorStates } from '../world/actor-states.ts'

/** The projection of a node that the properties do not see, because it is down or Byzantine. */
const hidden = 0

/** Projects the states of the node in one slot onto some of its members. */
export class NodeProjections<N extends AnyNode> {
  readonly #node: ExploredNode<N>
  readonly #actors: ActorStates
  readonly #isByzantine: boolean
  /** Interns local states. */
  readonly #table: ValueTable<number>
  /** The projection plus one; 0 if it is not known. */
  #byActor: Int32Array = new Int32Array(64)
  #byLocal: Int32Array = new Int32Array(64)

  /** @param members names of declared fields, and `host`, which stands for the node's clock */
  constructor(setup: SearchSetup<N>, slot: number, members: ReadonlySet<string>) {
    const node = setup.nodes[slot] as ExploredNode<N>
    this.#node = node
    this.#actors = setup.actors[slot] as ActorStates
    this.#isByzantine = setup.byzantine.includes(node.self)
    const all = Object.entries<Type<unknown>>(node.nodeClass.state.fields)
    const fields = all.filter(([name]) => members.has(name))
    const hasClock = members.has('host')
    const clockOf = (local: number) => (hasClock ? node.stateOf(local).clockMicros : 0)
    const fieldOf = (local: number, name: string) => asFields(node.node(local) as N)[name]
    this.#table = new ValueTable({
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

  /** A small integer that is equal for actor states with the same projection. */
  of(actor: number): number {
    const known = actor < this.#byActor.length ? (this.#byActor[actor] as number) : 0
    return known > 0 ? known - 1 : this.#project(actor)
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
}
