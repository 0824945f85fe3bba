import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { seedDataDirectory } from '@quorate/cluster'
import { shellWord } from '@quorate/core/experiments'
import type { Command } from 'commander'
import { UsageError } from '../exit-codes.ts'
import { plainReason } from '../input/text-file.ts'
import { integerFlag } from '../run/run-flags.ts'
import { asTyped } from '../run/run-text.ts'
import { snapshotIn } from '../service/backup-file.ts'
import { servedProtocol } from '../service/cluster-flags.ts'
import { defaultFolder, defaultPort, writeClusterSettings } from '../service/cluster-folder.ts'
import { print } from '../service/connection.ts'
import { fillEmptyFolder } from '../service/empty-folder.ts'

interface RestoreFlags {
  readonly data: string
  readonly protocol: string
  readonly nodes: number
  readonly id?: number
  readonly json?: boolean
}

export function addRestore(program: Command): void {
  program
    .command('restore')
    .argument('<file>', 'a file written by quorate backup')
    .option('--data <folder>', 'a new or empty folder', defaultFolder)
    .option('--protocol <name>', 'raft or multi-paxos', 'raft')
    .option('--nodes <n>', 'number of nodes in the new cluster', integerFlag('nodes', 1, 9), 3)
    .option(
      '--id <n>',
      'restore only the data directory of this member, for quorate node',
      integerFlag('id'),
    )
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      `
On several machines, restore every member from the same file.

Examples:
  quorate restore store.backup --data restored
  quorate restore store.backup --nodes 3 --id 0 --data /var/lib/quorate`,
    )
    .action(restore)
}

async function restore(path: string, flags: RestoreFlags): Promise<void> {
  const { data, nodes, id } = flags
  const protocol = servedProtocol(flags.protocol)
  if (protocol.family !== 'crash') throw new UsageError('a backup restores to raft or multi-paxos')
  if (id !== undefined && id >= nodes)
    throw new UsageError(`--id is ${id}: it must be 0 to ${nodes - 1}`)
  const snapshot = snapshotIn(bytesOf(path), path)
  const seed = (directory: string, self: number) =>
    seedDataDirectory({ directory, protocol, self, nodes, snapshot })
  await fillEmptyFolder(data, async () => {
    if (id !== undefined) return await seed(data, id)
    for (let node = 0; node < nodes; node++) await seed(join(data, `node-${node}`), node)
    writeClusterSettings(data, { protocol: protocol.name, nodes, port: defaultPort() })
  })
  const start =
    id === undefined ? 'up' : `node --protocol ${protocol.name} --id ${id} --nodes ADDRESSES`
  print(
    flags,
    { data, protocol: protocol.name, nodes, id },
    `Restored. Start it: ${asTyped(`quorate ${start} --data ${shellWord(data)}`)}`,
  )
}

function bytesOf(path: string): Uint8Array {
  try {
    return readFileSync(path)
  } catch (error) {
    throw new UsageError(`cannot read '${path}': ${plainReason(error)}`)
  }
}
