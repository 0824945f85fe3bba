import { recoveryRevisionBump } from '@quorate/cluster'
import { formatInteger, pluralize } from '@quorate/core/experiments'
import type { Command } from 'commander'
import { integerFlag } from '../run/run-flags.ts'
import { readClusterSettings } from '../service/cluster-folder.ts'
import { print } from '../service/connection.ts'
import { requireEmptyFolder } from '../service/empty-folder.ts'
import {
  checkNodeId,
  type NewCluster,
  startCommand,
  writeNewCluster,
} from '../service/new-cluster.ts'
import { readSurvivor, type Survivor } from '../service/stopped-nodes.ts'

interface RecoverFlags {
  readonly data: string
  readonly nodes?: number
  readonly id?: number
  readonly bumpRevision: number
  readonly json?: boolean
}

export function addRecover(program: Command): void {
  program
    .command('recover')
    .argument('<directory...>', 'data directories of stopped nodes, or a folder of quorate up')
    .option('--data <folder>', 'a new or empty folder', 'recovered')
    .option(
      '--nodes <n>',
      'number of nodes in the new cluster (default: 1, or as in the folder of quorate up)',
      integerFlag('nodes', 1, 9),
    )
    .option(
      '--id <n>',
      'with --nodes, write only the data directory of this member',
      integerFlag('id'),
    )
    .option(
      '--bump-revision <n>',
      'raise the revision by this much, so that none is used twice',
      integerFlag('bump-revision', 0, 2 ** 50),
      recoveryRevisionBump,
    )
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      `
Use it when a majority of the nodes is lost for good. Stop the survivors first.
It takes the most up-to-date directory, says what may be lost, and leaves the
old directories unchanged. Never start the old nodes again.

Examples:
  quorate recover /var/lib/quorate --data /var/lib/quorate-new
  quorate recover quorate-data --data recovered`,
    )
    .action(recover)
}

async function recover(paths: readonly string[], flags: RecoverFlags): Promise<void> {
  const { data, bumpRevision } = flags
  const settings = paths.map(readClusterSettings).find(Boolean)
  const nodes = flags.nodes ?? settings?.nodes ?? 1
  const id = flags.id ?? (settings || flags.nodes ? undefined : 0)
  checkNodeId({ id, nodes })
  const survivor = await readSurvivor(paths)
  requireEmptyFolder(data)
  const { node, store, sessions } = survivor
  const { protocol, identity } = node
  const cluster = identity?.initialCluster.cluster ?? ''
  const target = {
    data,
    protocol,
    nodes,
    id,
    cluster,
    bumpRevision,
    settings,
    sessions,
    snapshot: store.pieces(),
  }
  await writeNewCluster(target)
  const result = {
    data,
    protocol: protocol.name,
    nodes,
    id,
    cluster,
    from: node.directory,
    keys: store.history.live.count(''),
    lastRevision: store.revision,
    revision: store.revision + bumpRevision,
    mayHaveLostWrites: mayHaveLostWrites(survivor),
    problems: survivor.problems,
  }
  const lines = [
    `Recovered ${pluralize(result.keys, 'key')} from ${node.directory}, up to revision ${formatInteger(result.lastRevision)}.`,
    ...survivor.problems.map((problem) => `Damage: ${problem}.`),
    result.mayHaveLostWrites
      ? `Writes after revision ${formatInteger(result.lastRevision)} are lost, if the other nodes acknowledged any.`
      : 'No acknowledged write is lost: every majority of the voters includes a directory that was read.',
    'The last writes before the failure may be included even if their clients saw no answer.',
    bumpRevision > 0
      ? `The new cluster continues at revision ${formatInteger(result.revision)}, so open watches fail and fencing tokens do not repeat.`
      : 'The revision was not raised, so fencing tokens may repeat.',
    `Start it: ${startCommand(target)}`,
    ...growthAdvice(target),
  ]
  print(flags, result, lines.join('\n'))
}

/** An acknowledged write is on a majority of the voters. It is safe if too few of them are missing to form one. */
function mayHaveLostWrites({ node, intact, problems }: Survivor): boolean {
  const { identity } = node
  // After a membership change, the majority of an earlier or a later configuration may have acknowledged writes.
  if (identity === undefined || identity.table.version > 0 || problems.length > 0) return true
  // An acceptor of Multi-Paxos may hold a later value with gaps before it, so its log alone proves nothing.
  if (node.protocol.membershipOf === undefined) return identity.initialCluster.voters > 1
  const { voters } = identity.initialCluster
  const read = new Set(
    intact.flatMap(({ identity }) => (identity && identity.self < voters ? identity.self : [])),
  )
  return voters - read.size > voters / 2
}

function growthAdvice({ protocol, nodes, id }: NewCluster): string[] {
  if (id === undefined || nodes > 1) return []
  return protocol.membershipOf
    ? ['Then start each other node with an empty directory, --listen HOST:PORT and --join.']
    : [
        `${protocol.title} cannot add members later: for more than one, run this with --nodes and each --id.`,
      ]
}
