import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode, AnyNodeClass } from '@quorate/protocol-api/contract/machine'
import type { Hearing, Twin } from './twins.ts'

/** A Byzantine node that runs the code of an attack, over the protocol's own messages. */
export interface Attacker<N extends AnyNode = AnyNode> {
  readonly node: NodeId
  readonly nodeClass: AnyNodeClass<N>
  /** As with a twin, `at once` limits what the attacker can do. */
  readonly hears?: Hearing
}

/** The Byzantine nodes of a world: twins and attackers. Properties do not apply to them, and they never crash. */
export class ByzantineNodes<N extends AnyNode = AnyNode> {
  readonly anyHearsAtOnce: boolean
  /** All of them, in ascending order. */
  readonly nodes: readonly NodeId[]
  readonly #attackers: readonly Attacker<N>[]
  readonly #hearAtOnce: ReadonlySet<NodeId>

  /** @throws RangeError for an attacker that does not exist, or for a node that is listed twice */
  constructor(twins: readonly Twin[], attackers: readonly Attacker<N>[], nodes: number) {
    for (const { node } of attackers) {
      if (!(Number.isSafeInteger(node) && node >= 0 && node < nodes)) {
        throw new RangeError(`an attacker ${node}: must be 0 to ${nodes - 1}`)
      }
    }
    const byzantine = [...twins, ...attackers]
    this.nodes = byzantine.map(({ node }) => node).sort((left, right) => left - right)
    if (new Set(this.nodes).size < byzantine.length) {
      throw new RangeError('a node is listed more than once as a twin or an attacker')
    }
    this.#attackers = attackers
    this.#hearAtOnce = new Set(
      byzantine.filter(({ hears }) => hears === 'at once').map(({ node }) => node),
    )
    this.anyHearsAtOnce = this.#hearAtOnce.size > 0
  }

  includes(node: NodeId): boolean {
    return this.nodes.includes(node)
  }

  hearsAtOnce(node: NodeId): boolean {
    return this.#hearAtOnce.has(node)
  }

  /** The attack that a node runs. Undefined if it runs none. */
  attackOf(node: NodeId): AnyNodeClass<N> | undefined {
    return this.#attackers.find((attacker) => attacker.node === node)?.nodeClass
  }

  /** Whether a renaming fixes every attacker. No other node is interchangeable with one. */
  keptBy(renaming: readonly NodeId[]): boolean {
    return this.#attackers.every(({ node }) => renaming[node] === node)
  }
}
