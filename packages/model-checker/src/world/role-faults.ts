import type { NodeId, Protocol } from '@quorate/protocol-api'
import {
  type CrashModel,
  crashModelsOf,
  toleratedAmong,
  tolerates,
} from '@quorate/protocol-api/system-model/node-faults'
import type { ExploredNode } from '../node/explored-node.ts'
import type { SharedWorld } from '../node/shared-world.ts'

type Declaration = Pick<Protocol, 'crashes' | 'resilience' | 'nodeRoles'>
/** The local state in each slot. A correct node's slot is its id. */
type Locals = ArrayLike<number>

/** The crashes and restarts that a protocol's roles allow, whatever the bounds of a world say. */
export class RoleFaults {
  readonly #protocol: Declaration
  readonly #world: SharedWorld
  readonly #nodes: readonly Pick<ExploredNode<never>, 'isUp'>[]
  readonly #models: readonly CrashModel[]
  readonly #hasRestarts: boolean
  /** The results of `#tolerates`, which a search needs in nearly every state. */
  readonly #tolerated = new Map<string, boolean>()

  /** @param hasRestarts false if the world's bounds make every crash permanent */
  constructor(
    protocol: Declaration,
    world: SharedWorld,
    nodes: readonly Pick<ExploredNode<never>, 'isUp'>[],
    hasRestarts: boolean,
  ) {
    this.#protocol = protocol
    this.#world = world
    this.#nodes = nodes
    this.#models = crashModelsOf(protocol, world.nodes.length)
    this.#hasRestarts = hasRestarts
  }

  /** A node that stops counts against its role's `maxFaulty`, together with the role's Byzantine nodes. */
  mayCrash(node: NodeId, locals: Locals): boolean {
    if (this.#models[node] !== 'stop') return this.#models[node] === 'recover'
    const { roles, byzantine } = this.#world
    const faulty = [node, ...byzantine, ...this.#down(locals)]
    return this.#tolerates(faulty.filter((one) => roles?.[one] === roles?.[node]))
  }

  mayRestart(node: NodeId): boolean {
    return this.#models[node] === 'recover'
  }

  /**
   * The crashed nodes that do not restart in a fair run from this state: those that cannot, and as many others as
   * the roles tolerate. A search also reaches the state after each restart, so it checks progress in both cases.
   */
  stayingDown(locals: Locals): NodeId[] {
    const { nodes, byzantine } = this.#world
    const down = this.#down(locals)
    const stopped = down.filter((node) => !this.#hasRestarts || !this.mayRestart(node))
    const others = down.filter((node) => !stopped.includes(node))
    const faulty = [...byzantine, ...stopped]
    return [...stopped, ...toleratedAmong(this.#protocol, nodes.length, others, faulty)]
  }

  /** Whether the protocol promises progress from this state. */
  promisesProgress(locals: Locals): boolean {
    return this.#tolerates([...this.#world.byzantine, ...this.stayingDown(locals)])
  }

  #down(locals: Locals): NodeId[] {
    return this.#world.nodes.filter((node) => !this.#nodes[node]?.isUp(locals[node] as number))
  }

  #tolerates(faulty: readonly NodeId[]): boolean {
    const key = faulty.join()
    let isTolerated = this.#tolerated.get(key)
    if (isTolerated === undefined) {
      isTolerated = tolerates(this.#protocol, this.#world.nodes.length, faulty)
      this.#tolerated.set(key, isTolerated)
    }
    return isTolerated
  }
}
