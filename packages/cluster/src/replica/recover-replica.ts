import type { Protocol } from '@quorate/protocol-api'
import { protocolNamed } from '@quorate/protocols'
import { withoutPauses } from '@quorate/state-machines/pieces'
import { BadRequestError } from '../client/client-errors.ts'
import { seedDataDirectory } from '../node/seed-directory.ts'
import type { DirectoryReport } from '../recovery/directory-report.ts'
import { maxRevisionBump, type RevisionBump, raiseRevision } from '../recovery/new-revision.ts'
import { findSurvivor } from '../recovery/survivor.ts'
import { LogDamageError } from '../storage/log-format.ts'
import { readReplicaBackup } from './backup.ts'
import { checkStore } from './check-store.ts'
import { saveDirectoryRecord } from './directory-record.ts'
import { printWarning } from './events.ts'
import { type ReplayCheck, watchReplay } from './machine/offline-replay.ts'
import { DivergedError, parseOnDivergence } from './machine/on-divergence.ts'
import type { Commands, Machine } from './machine.ts'
import { MachineStore } from './machine-store.ts'

/** The options of `recoverReplica`. */
export interface RecoverReplicaOptions<State extends object, UserCommands extends Commands<State>> {
  /** The data directory of a surviving replica, which must not be running. It is not changed. */
  readonly from: string
  /**
   * The data directories of the other survivors. Give damaged ones too, since recovery combines what all of them
   * hold. It never uses a directory that was emptied.
   */
  readonly others?: readonly string[]
  /** A new or empty directory, for the first replica of the new cluster. */
  readonly directory: string
  /** The state machine that the replicas ran. */
  readonly machine?: Machine<State, UserCommands>
  /**
   * What to do if replaying the log gives a different state than the survivor had, or may do so. With `stop` (the default), recovery
   * fails. With `warn`, recovery continues with the state that the replay gave.
   */
  readonly onDivergence?: 'stop' | 'warn'
  /**
   * How much to add to the revision, so that fencing tokens do not repeat. By default the number comes from the clock,
   * and the call fails if the clock is behind the revision. With 0, the revision and the history are kept.
   */
  readonly bumpRevision?: number
}

/** What `recoverReplica` has found. */
export interface RecoveryReport {
  /** Says what is wrong if a directory was left out or could be read only in part, or if the replay was not checked. */
  readonly damage: string | undefined
  /**
   * False only if the directories prove that the new cluster has every acknowledged command and write. The proof assumes
   * that no directory is an old copy.
   */
  readonly mayHaveLostWrites: boolean
  /** What each directory had, and what was dropped. */
  readonly directories: readonly DirectoryReport[]
}

/**
 * Creates a new cluster of one replica from a survivor's data, after a majority has been lost for good. Give all
 * replicas the whole list of `members` and `join`, and start the recovered one first.
 *
 * Commands that never reached a survivor are lost. The commands in the survivors' logs run again, in this process. The
 * revision is raised, so that fencing tokens do not repeat. If the call fails or is killed, it can be repeated.
 * @throws LogDamageError if nothing can be recovered, or if the survivors belong to different clusters
 * @throws BadRequestError if the clock is behind the revision, and `bumpRevision` is not given
 * @throws RangeError if `directory` already holds data
 * @throws DivergedError if the commands give a different state than the survivor had, or if the text of a command has
 * changed and no saved hash vouches for the result
 */
export async function recoverReplica<
  State extends object = object,
  UserCommands extends Commands<State> = Record<never, never>,
>(options: RecoverReplicaOptions<State, UserCommands>): Promise<RecoveryReport> {
  const { from, others = [], directory, machine } = options
  const onlyWarns = parseOnDivergence(options.onDivergence) === 'warn'
  const bump = parseBump(options.bumpRevision)
  const replays = new Map<MachineStore<State>, () => ReplayCheck>()
  const countWrites = (store: MachineStore<State>) => store.revision - 1 + store.commandsRun
  const survivor = await findSurvivor([from, ...others], {
    create(directories) {
      const store = new MachineStore<State>(machine ?? { state: {} as State, commands: {} })
      replays.set(store, watchReplay(store.machine, directories))
      return store
    },
    countWrites,
  })
  const { node, store, sessions, problems, warnings, mayHaveLostWrites, directories } = survivor
  const replay = (replays.get(store) as () => ReplayCheck)()
  const differing = replay.difference
    ? [`the replay of ${replay.difference} gives another state than ${node.directory} had`]
    : []
  const objections = [...differing, ...(replay.unvouched ? [replay.unvouched] : [])]
  const damage =
    [
      ...problems,
      ...warnings,
      ...replay.problems,
      ...objections,
      ...(replay.isChecked
        ? []
        : ['the replay was not checked, since no directory has a hash of its state']),
      ...checkStore(store, replay.initialFields),
    ].join('; ') || undefined
  // A program may ignore the result, and would then go on with its initial state.
  if (countWrites(store) === 0) throw new LogDamageError(`nothing can be recovered: ${damage}`)
  const { snapshot } = raiseRevision(snapshotOf(store), bump)
  if (objections.length > 0 && !onlyWarns)
    throw new DivergedError(
      `${objections.join('; ')}. Recover with the release, the environment, the time zone and the locale that the replica ran with. To accept the new state, pass onDivergence: 'warn'`,
    )
  await seedDataDirectory({
    directory,
    protocol: node.protocol,
    self: 0,
    nodes: 1,
    snapshot,
    sessions,
  })
  await saveDirectoryRecord(directory, store.machine.versions, replay.initialFields)
  return { damage, mayHaveLostWrites, directories }
}

/** @throws BadRequestError */
function parseBump(bump: number | undefined): RevisionBump {
  if (bump === undefined) return 'auto'
  if (Number.isInteger(bump) && bump >= 0 && bump <= maxRevisionBump) return bump
  throw new BadRequestError(
    `bumpRevision is ${bump}: it must be a whole number from 0 to ${maxRevisionBump}`,
  )
}

/** What cannot be saved is in no snapshot, so it comes from a replay, which a corrected machine can change. */
function snapshotOf(store: MachineStore<object>): Uint8Array[] {
  try {
    return [...store.pieces()]
  } catch (cause) {
    if (!(cause instanceof BadRequestError)) throw cause
    throw new BadRequestError(
      `${cause.message}. Pass a machine whose commands store plain data instead`,
      { cause },
    )
  }
}

/** The options of `restoreReplica`. */
export interface RestoreReplicaOptions<State extends object, UserCommands extends Commands<State>>
  extends Pick<
    RecoverReplicaOptions<State, UserCommands>,
    'directory' | 'machine' | 'bumpRevision'
  > {
  /** A file that a replica's `backup` wrote. */
  readonly from: string
}

/**
 * Creates a new cluster of one replica from a backup. Give all replicas the whole list of `members` and `join`, and
 * start the restored one first. The revision is raised, so that fencing tokens do not repeat, even
 * if the same backup is restored twice. If the call fails or is killed, it can be repeated.
 * @throws BadRequestError if the file is not an intact backup of a replica, or if the clock is behind its revision and
 * `bumpRevision` is not given
 * @throws RangeError if `directory` holds data
 */
export async function restoreReplica<
  State extends object = object,
  UserCommands extends Commands<State> = Record<never, never>,
>(options: RestoreReplicaOptions<State, UserCommands>): Promise<void> {
  const { from, directory, machine } = options
  const bump = parseBump(options.bumpRevision)
  if (!(from && directory))
    throw new BadRequestError('restoreReplica needs from, a backup file, and a new directory')
  const store = new MachineStore<State>(machine ?? { state: {} as State, commands: {} })
  const { snapshot: saved, initialFields } = await readReplicaBackup(from)
  try {
    // A backup that this machine cannot load must fail now, and not when the replica starts.
    withoutPauses(store.restoring(saved))()
    for (const message of checkStore(store, [initialFields]))
      printWarning({ kind: 'machine', level: 'warning', message })
  } catch (cause) {
    throw new BadRequestError(`cannot restore ${from}: ${(cause as Error).message}`, { cause })
  }
  const { snapshot } = raiseRevision(saved, bump)
  const protocol = protocolNamed('raft') as Protocol
  await seedDataDirectory({ directory, protocol, self: 0, nodes: 1, snapshot })
  await saveDirectoryRecord(directory, store.machine.versions, [initialFields])
}
