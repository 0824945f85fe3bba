import type { NodeId } from '@quorate/protocol-api'
import { findRegion, regionList, similarRegion } from '../network/region-name.ts'

/** Where the nodes of a run are, for the faults that name a region. */
export class NodeRegions {
  readonly #names: readonly string[]
  readonly #ofNode: readonly string[]

  /**
   * @param names all regions of the network, also those that the run does not use
   * @param ofNode the name of each node's region
   */
  constructor(names: readonly string[], ofNode: readonly string[]) {
    this.#names = names
    this.#ofNode = ofNode
  }

  /** The regions that have nodes, for a message. */
  get listText(): string {
    return regionList([...new Set(this.#ofNode)])
  }

  hintFor(text: string): string {
    return similarRegion([...new Set(this.#ofNode)], text)
  }

  /**
   * The regions that a text names, by their full names, and their nodes. It names one, or several with commas
   * between them. Undefined if a name is unknown.
   * @throws RangeError for an ambiguous name, or a region without nodes
   */
  named(text: string): { readonly regions: string[]; readonly nodes: NodeId[] } | undefined {
    const [names, ofNode] = [this.#names, this.#ofNode]
    // A name may contain a comma, as in `Paris, France`.
    const whole = findRegion(names, text)
    const found =
      whole === undefined ? text.split(',').map((one) => findRegion(names, one)) : [whole]
    if (found.includes(undefined)) return undefined
    const regions = [...new Set(found)].map((index) => names[index as number] as string)
    const empty = regions.find((region) => !ofNode.includes(region))
    if (empty !== undefined)
      throw new RangeError(
        `the region '${empty}' has no node: name another, or place one there with --regions`,
      )
    const nodes = [...ofNode.keys()].filter((node) => regions.includes(ofNode[node] as string))
    return { regions, nodes }
  }
}
