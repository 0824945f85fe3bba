import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { unreadableFile } from '@quorate/jobs/input/text-file'
import { shellWord } from '@quorate/primitives/shell-word'
import { UsageError } from '@quorate/primitives/usage-error'
import { protocolNamed } from '@quorate/protocols'
import { EtcdStore, ProtobufError, type StoreState } from '@quorate/state-machines/etcd'
import { LogDamageError } from '../index.ts'
import { findSurvivor, type Survivor } from '../recovery/survivor.ts'
import { backupFile } from '../storage/backup-file.ts'
import { readClusterSettings } from './cluster-folder.ts'
import { maxSessionsOf } from './max-sessions.ts'

/** The first byte of the commands of a program's own state machine. */
const userCall = 64

/** Stops the replay of a program's replica, whose state a plain store would silently drop. */
class PlainStore extends EtcdStore {
  readonly #refusal: UsageError

  constructor(directory: string) {
    super()
    this.#refusal = new UsageError(
      `cannot use ${directory}: it belongs to a replica inside a program: use recoverReplica, or the running replica's backup()`,
    )
  }

  override apply(command: Uint8Array): Uint8Array {
    if (command[0] === userCall) throw this.#refusal
    return super.apply(command)
  }

  protected override adopt(state: StoreState): void {
    try {
      super.adopt(state)
    } catch (error) {
      throw error instanceof ProtobufError ? this.#refusal : error
    }
    const isWhole =
      state.settings.length === 0 || Buffer.compare(state.settings, this.settings()) === 0
    if (!isWhole) throw this.#refusal
  }
}

/**
 * Reads the data directories of stopped nodes, or folders of `quorate up`, and replays the best.
 * @param maxSessions for directories that do not record it
 * @throws UsageError if none can be used or the choice is not clear, DirectoryInUseError if a node is still running
 */
export async function readSurvivor(
  paths: readonly string[],
  maxSessions = maxSessionsIn(paths),
): Promise<Survivor> {
  const directories = paths.flatMap(directoriesIn)
  if (directories.length === 0)
    throw new UsageError(`${paths.join(', ')} has no data directory left: restore a backup`)
  try {
    return await findSurvivor<EtcdStore>(directories, {
      create: ([directory]) => new PlainStore(directory),
      countWrites: ({ revision }) => revision - 1,
      maxSessions,
    })
  } catch (error) {
    if (error instanceof LogDamageError) throw new UsageError(error.message)
    const { syscall, path = paths.join(', ') } = error as NodeJS.ErrnoException
    if (syscall === undefined) throw error
    throw unreadableFile(path, error)
  }
}

/**
 * The backup of a stopped node, or of a folder of `quorate up`.
 * @throws UsageError if damage may have shortened the data, since a backup cannot say so
 */
export async function backupOfStopped(
  path: string,
): Promise<{ readonly chunks: Iterable<Uint8Array>; readonly warnings: readonly string[] }> {
  const { node, cluster, directoryIds, store, problems, warnings } = await readSurvivor([path])
  if (node.damage !== undefined) {
    throw new UsageError(
      `${node.damage}: run 'quorate recover ${shellWord(path)}' to keep what can still be read`,
    )
  }
  const { lastTerm } = node.log
  const info = { cluster, directoryIds, isLocal: true, ...(lastTerm > 0 && { lastTerm }) }
  const chunks = backupFile(info, store.pieces())
  return { chunks, warnings: [...problems, ...warnings] }
}

/** The value that a folder of `quorate up` starts its nodes with. */
function maxSessionsIn(paths: readonly string[]): number | undefined {
  const settings = paths.map(readClusterSettings).find(Boolean)
  return settings && maxSessionsOf(protocolNamed(settings.protocol), settings.parameters ?? [])
}

function directoriesIn(path: string): string[] {
  const settings = readClusterSettings(path)
  if (settings === undefined) return [path]
  const all = Array.from({ length: settings.nodes }, (_, node) => join(path, `node-${node}`))
  return all.filter((directory) => existsSync(directory))
}
