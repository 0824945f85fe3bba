import type { DirectoryReport } from '@quorate/cluster'
import type { RevisionBump } from '@quorate/cluster/recovery/new-revision'
import { readClusterSettings } from '@quorate/cluster/service/cluster-folder'
import { checkNodeId, writeNewCluster } from '@quorate/cluster/service/new-cluster'
import { readSurvivor } from '@quorate/cluster/service/stopped-nodes'
import { formatInteger, pluralize } from '@quorate/primitives/quantity'
import { UsageError } from '@quorate/primitives/usage-error'
import type { Command } from 'commander'
import { integerFlag } from '../run/run-flags.ts'
import { alarmWarnings } from '../service/alarm-warnings.ts'
import { loadProtocolOfData, protocolOfDataFlag } from '../service/cluster-flags.ts'
import { print } from '../service/connection.ts'
import { nextSteps } from '../service/next-steps.ts'
import { checkRevisionBump, revisionBumpFlag, revisionText } from '../service/revision-flag.ts'

interface RecoverFlags {
  readonly data: string
  readonly protocol?: string
  readonly nodes?: number
  readonly id?: number
  readonly bumpRevision?: RevisionBump
  readonly json?: boolean
}

export function addRecover(program: Command): void {
  program
    .command('recover')
    .argument(
      '<directory...>',
      'data directories of stopped nodes, or the data folder of quorate up',
    )
    .option('--data <folder>', 'a new or empty folder', 'recovered')
    .option(
      '--nodes <n>',
      'number of nodes in the new cluster (default: 1, or the old number of nodes if you give the data folder of quorate up)',
      integerFlag('nodes', 1, 9),
    )
    .option(
      '--id <n>',
      'with --nodes, write only the data directory of this member',
      integerFlag('id'),
    )
    .option(...revisionBumpFlag)
    .option(...protocolOfDataFlag)
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      `
Use it when a majority of the nodes is lost for good. Stop the survivors first.
Give it all directories that are left, including damaged ones. It combines what
they hold, ignores directories that were emptied, and says what may be lost. The
old directories are not changed. Never start the old nodes again.

To write several members one by one with --id, give every run the same
directories and the same --bump-revision. Run the command once without that flag
to get the number.

Examples:
  quorate recover /var/lib/quorate --data /var/lib/quorate-new
  quorate recover quorate-data --data recovered`,
    )
    .action(recover)
}

async function recover(paths: readonly string[], flags: RecoverFlags): Promise<void> {
  const { data, bumpRevision = 'auto' } = flags
  const settings = paths.map(readClusterSettings).find(Boolean)
  const nodes = flags.nodes ?? settings?.nodes ?? 1
  const id = flags.id ?? (settings || flags.nodes ? undefined : 0)
  checkNodeId({ id, nodes })
  const file = await loadProtocolOfData(paths, flags.protocol)
  const survivor = await readSurvivor(paths)
  const { node, cluster, store, sessions, directories, problems, mayHaveLostWrites } = survivor
  const warnings = [...survivor.warnings, ...alarmWarnings(store.alarms.raised)]
  const { protocol } = node
  if (protocol.bootstrapRecords === undefined) {
    throw new UsageError(
      `${protocol.name} declares no bootstrapRecords, so it cannot start from a snapshot: save the data with quorate backup --from`,
    )
  }
  const target = {
    data,
    protocol,
    file,
    nodes,
    id,
    cluster,
    bumpRevision,
    settings,
    sessions,
    snapshot: store.pieces(),
  }
  checkRevisionBump(target, store.revision)
  const revisions = await writeNewCluster(target)
  const result = {
    data,
    protocol: protocol.name,
    nodes,
    id,
    cluster,
    from: node.directory,
    keys: store.history.live.count(''),
    ...revisions,
    mayHaveLostWrites,
    problems,
    warnings,
    directories,
  }
  const lines = [
    `Recovered ${pluralize(result.keys, 'key')}, up to revision ${formatInteger(result.lastRevision)}.`,
    ...directories.map(directoryText),
    ...problems.map((problem) => `Damage: ${problem}.`),
    ...warnings.map((warning) => `Warning: ${warning}.`),
    mayHaveLostWrites
      ? `Writes after revision ${formatInteger(result.lastRevision)} are lost, if the other nodes acknowledged any.`
      : 'No acknowledged write is lost: every majority of the voters includes a directory that was read. This assumes that none is an old copy, that not every member was emptied, and that all members had run together before any was emptied.',
    'The last writes before the failure may be included even if their clients saw no answer.',
    revisionText(target, revisions.revision),
    ...nextSteps(target),
  ]
  print(flags, result, lines.join('\n'))
}

function directoryText({
  directory,
  isUsed,
  lastRevision,
  droppedWrites,
  damage,
}: DirectoryReport): string {
  const facts = [
    isUsed ? (damage.length > 0 ? 'is damaged' : 'is intact') : 'was left out',
    lastRevision === undefined
      ? 'gives nothing alone'
      : `goes up to revision ${formatInteger(lastRevision)} alone`,
  ]
  const dropped =
    droppedWrites > 0
      ? ` Its log has ${pluralize(droppedWrites, 'intact write')} that could not be used.`
      : ''
  return `  ${directory} ${facts.join(', and ')}.${dropped}`
}
