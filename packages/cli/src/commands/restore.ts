import { describeImport, importWarnings } from '@quorate/cluster/etcd-snapshot/import-report'
import type { RevisionBump } from '@quorate/cluster/recovery/new-revision'
import { defaultFolder } from '@quorate/cluster/service/cluster-folder'
import { checkNodeId, writeNewCluster } from '@quorate/cluster/service/new-cluster'
import { readRestoreSource } from '@quorate/cluster/service/restore-source'
import { formatInteger, pluralize } from '@quorate/primitives/quantity'
import { UsageError } from '@quorate/primitives/usage-error'
import { revisionOfSnapshot } from '@quorate/state-machines/etcd/snapshot'
import type { Command } from 'commander'
import {
  addEtcdRestoreFlags,
  type EtcdRestoreFlags,
  restoredMember,
} from '../etcd/restore-flags.ts'
import { withProgress } from '../process/terminal-job.ts'
import { integerFlag } from '../run/run-flags.ts'
import { alarmWarnings } from '../service/alarm-warnings.ts'
import { requireLog, servedProtocol } from '../service/cluster-flags.ts'
import { print } from '../service/connection.ts'
import { nextSteps } from '../service/next-steps.ts'
import { checkRevisionBump, revisionBumpFlag, revisionText } from '../service/revision-flag.ts'

interface RestoreFlags extends EtcdRestoreFlags {
  readonly data: string
  readonly protocol: string
  readonly nodes: number
  readonly id?: number
  readonly cluster?: string
  readonly bumpRevision?: RevisionBump
  readonly markCompacted?: boolean
  readonly skipHashCheck?: boolean
  readonly json?: boolean
}

export function addRestore(program: Command): void {
  const command = program
    .command('restore')
    .argument('<file>', 'a file written by quorate backup, or a snapshot of etcd 3.4 to 3.6')
    .option('--data <folder>', 'a new or empty folder', defaultFolder)
    .option(
      '--protocol <name>',
      'raft, multi-paxos, or a file with a log protocol that declares bootstrapRecords',
      'raft',
    )
    .option('--nodes <n>', 'number of nodes in the new cluster', integerFlag('nodes', 1, 9), 3)
    .option(
      '--id <n>',
      'restore only the data directory of this member, for quorate node',
      integerFlag('id'),
    )
    .option('--cluster <name>', 'name of the new cluster (default: the name in the backup)')
    .option(...revisionBumpFlag)
    .option('--mark-compacted', 'compact the history even with --bump-revision 0')
    .option('--skip-hash-check', "accept a copy of etcd's member/snap/db, which has no checksum")
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      `
Clients may have seen revisions that are later than the backup, so the revision
is raised. Their watches then fail instead of skipping changes, and fencing
tokens do not repeat.

On several machines, restore every member from the same file, with the same
--bump-revision. Run the command once without that flag to get the number.
--data-dir without --initial-cluster needs the number too, if the file is of a
cluster of several members or the new cluster is to have several.

From a snapshot of etcd, it imports the keys with their history, the leases,
the users and the roles. It does not import members or alarms.

Examples:
  quorate restore store.backup --data restored
  quorate restore etcd-snapshot.db --data restored
  quorate restore etcd-snapshot.db --data-dir /var/lib/quorate --bump-revision 0
  quorate restore store.backup --nodes 3 --id 0 --data /var/lib/quorate`,
    )
    .action(restore)
  addEtcdRestoreFlags(command)
}

async function restore(path: string, flags: RestoreFlags): Promise<void> {
  const member = restoredMember(flags)
  const { data, nodes, id } = { ...flags, ...member }
  const { protocol, file } = await servedProtocol(flags.protocol)
  requireLog(flags.protocol, protocol)
  if (protocol.family !== 'crash' || protocol.bootstrapRecords === undefined) {
    throw new UsageError(
      'a backup restores to raft or multi-paxos, or to a crash-tolerant log that declares bootstrapRecords',
    )
  }
  checkNodeId({ id, nodes })
  const { bumpRevision = 'auto' } = flags
  const markCompacted = flags.markCompacted || bumpRevision !== 0
  const source = await withProgress((job) =>
    readRestoreSource(path, { ...flags, markCompacted }, job),
  )
  const { imported, keys, alarms, members = 1 } = source
  const snapshot = [...source.snapshot]
  const { cluster = flags.initialClusterToken ?? source.cluster } = flags
  const etcd = member && { ...member, isPresumedAlone: !member.addresses && members <= 1 }
  const target = { data, protocol, file, nodes, id, cluster, snapshot, bumpRevision, etcd }
  checkRevisionBump(target, revisionOfSnapshot(snapshot))
  const revisions = await writeNewCluster(target)
  const warnings = imported ? importWarnings(imported) : alarmWarnings(alarms)
  for (const warning of warnings) process.stderr.write(`quorate: warning: ${warning}\n`)
  const lines = [
    ...(imported ? [describeImport(imported.summary)] : []),
    `Restored ${pluralize(keys, 'key')}, up to revision ${formatInteger(revisions.lastRevision)}.`,
    revisionText(target, revisions.revision),
    ...nextSteps(target),
  ]
  print(
    flags,
    {
      data,
      protocol: protocol.name,
      nodes,
      id,
      cluster,
      keys,
      ...revisions,
      imported: imported?.summary,
    },
    lines.join('\n'),
  )
}
