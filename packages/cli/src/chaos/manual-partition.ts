import { shellWord } from '@quorate/core/experiments'
import {
  clientPorts,
  defaultFolder,
  existingClusterSettings,
} from '@quorate/engines/service/cluster-folder'
import { UsageError } from '@quorate/engines/usage-error'
import { asTyped } from '../run/run-text.ts'
import { print } from '../service/connection.ts'
import { requestPartition, type Sides } from '../service/partition-requests.ts'

interface PartitionFlags {
  /** Undefined for `--heal`. */
  readonly partition?: string
  readonly data?: string
  readonly json?: boolean
}

/** Partitions the chain that `quorate up` runs, or heals its partition. */
export async function partitionByHand(flags: PartitionFlags): Promise<void> {
  const { partition, data = defaultFolder } = flags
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
    `Heal the partition: ${asTyped(`quorate chaos --heal${where}`)}`,
  ]
  const text = sides.length > 0 ? lines.join('\n') : 'All nodes can reach each other.'
  print(flags, { sides: described }, text)
}

/** Reads sides as the simulator's fault `partition` has them: `0,1|2` or `0|rest`. @throws UsageError */
function sidesIn(text: string, nodeCount: number): Sides {
  const refusal = (problem: string) => new UsageError(`--partition is '${text}': ${problem}`)
  const nodes = Array.from({ length: nodeCount }, (_, node) => node)
  const groups = text.split('|').map((side) => side.split(',').map((word) => word.trim()))
  if (groups.length < 2)
    throw refusal("give two or more sides, and put them in quotes, as in '0|1,2'")
  const words = groups.flat()
  const unknown = words.find((word) => word !== 'rest' && !nodes.map(String).includes(word))
  if (unknown !== undefined)
    throw refusal(`'${unknown}' is not a node: use the numbers 0 to ${nodeCount - 1}, or rest`)
  const repeated = words.find((word, index) => words.indexOf(word) < index)
  if (repeated !== undefined) throw refusal(`it names ${repeated} twice: put each node on one side`)
  const rest = nodes.filter((node) => !words.includes(String(node)))
  if (rest.length > 0 && !words.includes('rest'))
    throw refusal(`node ${rest[0]} is on no side: put each node on one side`)
  if (rest.length === 0 && words.includes('rest'))
    throw refusal('no node is left for rest: leave it out')
  return groups.map((side) => side.flatMap((word) => (word === 'rest' ? rest : Number(word))))
}
