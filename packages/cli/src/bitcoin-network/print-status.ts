import { NetworkClient } from '@quorate/bitcoin/network/network-client'
import { pageUrlOf } from '@quorate/bitcoin/network/token-file'
import { compareChains } from '@quorate/cluster/service/compare-chains'
import type { LocalNetwork } from '../bitcoin/local-network.ts'
import { type ConnectionFlags, print } from '../service/connection.ts'
import { withNetworkErrors } from './chosen-network.ts'
import { ifAvailable, noAnswer, statusesOf } from './node-requests.ts'
import { statusText } from './status-text.ts'

/** A reorg between two requests spoils a comparison, so it is tried again. */
const maxComparisons = 3

/** `quorate status` for a Bitcoin network. */
export function printStatus(network: LocalNetwork, flags: ConnectionFlags): Promise<void> {
  return withNetworkErrors(async () => {
    const { statuses, comparison } = await compare(network, flags.timeout)
    const heads = new Set(statuses.flatMap((status) => status?.tip.id ?? []))
    const nodes = network.nodes.map(({ name, address, directory }, node) => {
      const status = statuses[node]
      const answer = status && { ...status, pageUrl: pageUrlOf(directory, status.url) }
      return {
        node,
        data: directory,
        ...(answer ?? { name, address, error: 'the node does not answer' }),
      }
    })
    const text = heads.size > 0 ? statusText(network, statuses, comparison) : ''
    print(flags, { nodes, agree: heads.size === 1, ...comparison }, text)
    if (heads.size === 0) throw noAnswer(network, network.nodes)
    return true
  })
}

async function compare({ nodes }: LocalNetwork, timeoutMs: number | undefined) {
  for (let comparisons = 1; ; comparisons++) {
    const statuses = await statusesOf(nodes, timeoutMs)
    const chains = nodes.flatMap(({ name, directory }, node) => {
      const client = new NetworkClient(directory, timeoutMs)
      const head = statuses[node]?.tip
      return head
        ? { name, head, idsAt: (heights: readonly number[]) => idsAt(client, heights) }
        : []
    })
    const comparison = await ifAvailable(compareChains(chains))
    if (comparison || comparisons === maxComparisons) return { statuses, comparison }
  }
}

async function idsAt(
  client: NetworkClient,
  heights: readonly number[],
): Promise<Map<number, string>> {
  const ids = new Map<number, string>()
  // The head is the first height. It is read last, so that it reveals a reorg during the other requests.
  for (const height of heights.toReversed()) {
    const id = await client.blockAt(height)
    if (id !== undefined) ids.set(height, id)
  }
  return ids
}
