import {
  clientPorts,
  defaultFolder,
  existingClusterSettings,
} from '@quorate/cluster/service/cluster-folder'
import { shellWord } from '@quorate/primitives/shell-word'
import { findNetwork } from '../bitcoin/local-network.ts'
import { withNpx } from '../output/with-npx.ts'
import { print } from '../service/connection.ts'
import { requestPartition } from '../service/partition-requests.ts'
import { sidesIn } from '../service/partition-sides.ts'

interface PartitionFlags {
  /** Undefined for `--heal`. */
  readonly partition?: string
  readonly data?: string
  readonly json?: boolean
}

/** Partitions the chain that `quorate up` runs, or heals its partition. */
export async function partitionByHand(flags: PartitionFlags): Promise<void> {
  const { partition, data = defaultFolder } = flags
  const network = findNetwork(data)
  if (network) {
    const { partitionNetwork } = await import('../bitcoin-network/partition-network.ts')
    return await partitionNetwork(network, flags)
  }
  const settings = existingClusterSettings(data)
  const sides = partition === undefined ? [] : sidesIn(partition, settings.nodes)
  await requestPartition(data, sides)
  const ports = clientPorts(settings)
  const described = sides.map((nodes) => ({
    nodes,
    endpoints: nodes.map((node) => `127.0.0.1:${ports[node]}`),
  }))
  const where = data === defaultFolder ? '' : ` --data ${shellWord(data)}`
  const lines = [
    `The network is partitioned into ${sides.length} sides:`,
    ...described.map(
      ({ nodes, endpoints }) =>
        `  ${nodes.length === 1 ? 'node' : 'nodes'} ${nodes.join(', ')} at ${endpoints.join(', ')}`,
    ),
    '',
    'To reach one side, give submit or get one of its nodes with --node.',
    `Heal the partition: ${withNpx(`quorate chaos --heal${where}`)}`,
  ]
  const text = sides.length > 0 ? lines.join('\n') : 'All nodes can reach each other.'
  print(flags, { sides: described }, text)
}
