import type { AnyNode, NodeId, ParameterValues, Protocol } from '@quorate/protocol-api'
import {
  configurationsOf,
  tooManyFaultyVoters,
} from '@quorate/protocol-api/system-model/faulty-voters'
import {
  assumptionBrokenBy,
  mustOutlast,
  nodesThat,
} from '@quorate/protocol-api/system-model/node-faults'
import type { ExploredNode } from '../node/explored-node.ts'
import type { SharedWorld } from '../node/shared-world.ts'

/** The local state in each slot. A correct node's slot is its id. */
type Locals = ArrayLike<number>

/** The nodes that may be down for good, according to the protocol's `resilience` and `brokenByFaulty`. */
export class ToleratedCrashes {
  readonly #protocol: Protocol
  readonly #world: SharedWorld
  readonly #nodes: readonly Pick<ExploredNode<AnyNode>, 'isUp' | 'node'>[]
  readonly #parameters: ParameterValues
  /** The nodes that never restart, if `brokenByFaulty` may rule out their crash. */
  readonly #restricted: readonly NodeId[]

  constructor(
    protocol: Protocol,
    world: SharedWorld,
    nodes: readonly Pick<ExploredNode<AnyNode>, 'isUp' | 'node'>[],
    parameters: ParameterValues,
  ) {
    this.#protocol = protocol
    this.#world = world
    this.#nodes = nodes
    this.#parameters = parameters
    this.#restricted = protocol.brokenByFaulty
      ? nodesThat('stop', protocol, world.nodes.length)
      : []
  }

  get restrictsCrashes(): boolean {
    return this.#restricted.length > 0
  }

  mayCrash(node: NodeId, locals: Locals): boolean {
    if (!this.#restricted.includes(node)) return true
    const { nodes, byzantine } = this.#world
    const stopped = this.#down(locals).filter((one) => this.#restricted.includes(one))
    const faulty = [...byzantine, ...stopped, node]
    return assumptionBrokenBy(this.#protocol, nodes.length, faulty, this.#parameters) === undefined
  }

  /**
   * For a protocol without roles: the crashed nodes that stay down while a declared goal is demanded. They are as many
   * as the protocol tolerates besides its Byzantine nodes. A search also reaches the state after each restart, so it
   * checks the goal in both cases.
   */
  stayingDown(locals: Locals): NodeId[] {
    const { nodes, byzantine, stakes } = this.#world
    const stopped: NodeId[] = []
    // The tolerance counts nodes, which says nothing about unequal stakes.
    for (const node of stakes ? [] : this.#down(locals)) {
      const faulty = [...byzantine, ...stopped, node]
      const isTolerated = mustOutlast(this.#protocol, nodes.length, faulty, this.#parameters)
      if (isTolerated && this.leavesEnoughVoters(faulty, locals)) stopped.push(node)
    }
    return stopped
  }

  /**
   * Whether each correct node's configuration tolerates these faulty nodes.
   * @param requested further sets of voters, which may still come into force
   */
  leavesEnoughVoters(
    faulty: readonly NodeId[],
    locals: Locals,
    requested: readonly (readonly NodeId[])[] = [],
  ): boolean {
    const configurations = [...this.#configurations(locals), ...requested]
    return !tooManyFaultyVoters(this.#protocol, configurations, faulty)
  }

  #configurations(locals: Locals): (readonly NodeId[])[] {
    // Decoding the nodes would slow down the searches of protocols whose members never change.
    if (!this.#protocol.membershipOf) return []
    const { nodes, byzantine } = this.#world
    const correct = nodes.flatMap((id) =>
      byzantine.includes(id) ? [] : (this.#nodes[id]?.node(locals[id] as number) ?? []),
    )
    return configurationsOf(this.#protocol, correct)
  }

  #down(locals: Locals): NodeId[] {
    return this.#world.nodes.filter((node) => !this.#nodes[node]?.isUp(locals[node] as number))
  }
}
