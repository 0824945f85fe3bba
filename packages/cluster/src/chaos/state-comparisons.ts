import { formatInteger } from '@quorate/primitives/quantity'
import type { NodeId } from '@quorate/protocol-api'
import type { Client } from '../index.ts'
import {
  causeOfDifferentStates,
  compareStates,
  type NodeStates,
} from '../service/compare-states.ts'
import type { BlockState } from '../wire/chain-status.ts'

/** Compares the states of a chain's nodes with each other, and with what they were before the last fault. */
export class StateComparisons {
  /** How often two or more nodes all had the same state after one block. */
  count = 0
  /** The first difference, and its possible causes. */
  difference: string | undefined
  readonly #client: Client
  readonly #endpoints: readonly string[]
  /** The highest block of each node in the last comparison. */
  #earlier: (BlockState | undefined)[] = []

  /** @param endpoints the client's endpoint for each node */
  constructor(client: Client, endpoints: readonly string[]) {
    this.#client = client
    this.#endpoints = endpoints
  }

  /** Compares at this height, and at the heights of the last comparison. */
  async compareAt(height: number): Promise<void> {
    const heights = [...new Set([height, ...this.#earlier.flatMap((one) => one?.height ?? [])])]
    const nodes = await Promise.all(
      this.#endpoints.map(async (endpoint, name) => ({
        name,
        states: await this.#client.statesAt(endpoint, heights),
      })),
    )
    const { result, block, groups } = compareStates(nodes)
    if (result === 'equal') this.count += 1
    const sides = groups.map(({ hash, nodes }) => `${hash} on node ${nodes.join(' and ')}`)
    const difference =
      block && result === 'different'
        ? `after the same block at height ${formatInteger(block.height)}, the state has the hash ${sides.join(', but ')}`
        : this.#changeIn(nodes)
    if (difference) this.difference ??= `${difference}. ${causeOfDifferentStates}`
    this.#earlier = nodes.map(({ states }) => states.find((one) => one.height === height))
  }

  /** A node compares its last final state itself, and does not start if that state has changed. */
  noteRefusedStart(node: NodeId): void {
    this.difference ??= `node ${node} did not start again, because its blocks no longer gave the state that it had before a fault. ${causeOfDifferentStates}`
  }

  /** If all nodes restart, an impure rule can give all of them the same new state. */
  #changeIn(nodes: readonly NodeStates<NodeId>[]): string | undefined {
    for (const { name, states } of nodes) {
      const earlier = this.#earlier[name]
      const now = states.find(({ id }) => id === earlier?.id)
      if (earlier && now && now.hash !== earlier.hash)
        return `after the same block at height ${formatInteger(now.height)}, the state of node ${name} had the hash ${earlier.hash} before a fault, but has ${now.hash} now`
    }
    return undefined
  }
}
