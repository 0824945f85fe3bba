import { createReadStream } from 'node:fs'
import { BackupFormatError, readBackup } from '@quorate/cluster'
import { shellWord } from '@quorate/core/experiments'
import type { Command } from 'commander'
import { UsageError } from '../exit-codes.ts'
import { plainReason } from '../input/text-file.ts'
import { integerFlag } from '../run/run-flags.ts'
import { servedProtocol } from '../service/cluster-flags.ts'
import { defaultFolder } from '../service/cluster-folder.ts'
import { print } from '../service/connection.ts'
import { checkNodeId, startCommand, writeNewCluster } from '../service/new-cluster.ts'

interface RestoreFlags {
  readonly data: string
  readonly protocol: string
  readonly nodes: number
  readonly id?: number
  readonly cluster?: string
  readonly bumpRevision?: number
  readonly json?: boolean
}

export function addRestore(program: Command): void {
  program
    .command('restore')
    .argument('<file>', 'a file written by quorate backup or etcdctl snapshot save')
    .option('--data <folder>', 'a new or empty folder', defaultFolder)
    .option('--protocol <name>', 'raft or multi-paxos', 'raft')
    .option('--nodes <n>', 'number of nodes in the new cluster', integerFlag('nodes', 1, 9), 3)
    .option(
      '--id <n>',
      'restore only the data directory of this member, for quorate node',
      integerFlag('id'),
    )
    .option('--cluster <name>', 'name of the new cluster (default: the name in the backup)')
    .option(
      '--bump-revision <n>',
      'raise the revision by this much, and compact the history',
      integerFlag('bump-revision', 0, 2 ** 50),
    )
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      `
On several machines, restore every member from the same file, with the same
flags. If clients have seen later revisions than the backup's, use
--bump-revision: their watches then fail instead of skipping changes, and
fencing tokens do not repeat.

Examples:
  quorate restore store.backup --data restored
  quorate restore store.backup --data restored --bump-revision 1000000000
  quorate restore store.backup --nodes 3 --id 0 --data /var/lib/quorate`,
    )
    .action(restore)
}

async function restore(path: string, flags: RestoreFlags): Promise<void> {
  const { data, nodes, id } = flags
  const protocol = servedProtocol(flags.protocol)
  if (protocol.family !== 'crash') throw new UsageError('a backup restores to raft or multi-paxos')
  checkNodeId({ id, nodes })
  const { info, snapshot } = await readFile(path)
  const { cluster = info.cluster, bumpRevision = 0 } = flags
  const target = { data, protocol, nodes, id, cluster, snapshot, bumpRevision }
  await writeNewCluster(target)
  print(
    flags,
    { data, protocol: protocol.name, nodes, id, cluster },
    `Restored. Start it: ${startCommand(target)}`,
  )
}

async function readFile(path: string): Promise<ReturnType<typeof readBackup>> {
  const chunks: Uint8Array[] = []
  try {
    for await (const chunk of createReadStream(path, { highWaterMark: 4 << 20 })) chunks.push(chunk)
    return readBackup(chunks)
  } catch (error) {
    if (error instanceof BackupFormatError) throw new UsageError(`${path} ${error.message}`)
    const advice =
      (error as NodeJS.ErrnoException).code === 'EISDIR'
        ? `; for a data directory, run 'quorate recover ${shellWord(path)}'`
        : ''
    throw new UsageError(`cannot read '${path}': ${plainReason(error)}${advice}`)
  }
}
