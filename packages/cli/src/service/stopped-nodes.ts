import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { DataLossError, LogDamageError, StoppedNode } from '@quorate/cluster'
import { EtcdStore, ProtobufError, type StoreState } from '@quorate/core/machines/etcd'
import { UsageError } from '../exit-codes.ts'
import { plainReason } from '../input/text-file.ts'
import { readClusterSettings } from './cluster-folder.ts'

/** The store of the most up-to-date among some stopped nodes. */
export interface Survivor {
  readonly node: StoppedNode
  readonly store: EtcdStore
  readonly sessions: Uint8Array
  /** The nodes whose files are intact, including this one if they are. */
  readonly intact: readonly StoppedNode[]
  /** What is wrong with the directories that could not be used, or only in part. */
  readonly problems: readonly string[]
}

/** The first byte of the commands of a program's own state machine. */
const userCall = 64

/** Stops the replay of a program's replica, whose state a plain store would silently drop. */
class PlainStore extends EtcdStore {
  static readonly refusal = new Error(
    'it belongs to a replica inside a program: use recoverReplica',
  )

  override apply(command: Uint8Array): Uint8Array {
    if (command[0] === userCall) throw PlainStore.refusal
    return super.apply(command)
  }

  protected override adopt(state: StoreState): void {
    try {
      super.adopt(state)
    } catch (error) {
      throw error instanceof ProtobufError ? PlainStore.refusal : error
    }
    const isWhole =
      state.settings.length === 0 || Buffer.compare(state.settings, this.settings()) === 0
    if (!isWhole) throw PlainStore.refusal
  }
}

/**
 * Reads the data directories of stopped nodes, or folders of `quorate up`, and replays the best.
 * @throws UsageError if none can be read, DirectoryInUseError if a node is still running
 */
export async function readSurvivor(paths: readonly string[]): Promise<Survivor> {
  const problems: string[] = []
  const nodes: StoppedNode[] = []
  for (const directory of paths.flatMap(directoriesIn)) {
    try {
      const node = await StoppedNode.open(directory)
      nodes.push(node)
      if (node.damage !== undefined) problems.push(node.damage)
    } catch (error) {
      if (error instanceof LogDamageError) problems.push(error.message)
      else if ((error as NodeJS.ErrnoException).syscall === undefined) throw error
      else throw new UsageError(`cannot read '${directory}': ${plainReason(error)}`)
    }
  }
  requireOneCluster(nodes)
  // Raft's rule for the more up-to-date log.
  nodes.sort(
    (left, right) => right.log.lastTerm - left.log.lastTerm || right.lastIndex - left.lastIndex,
  )
  for (const node of nodes) {
    const store = new PlainStore()
    try {
      const sessions = node.replayInto(store)
      return {
        node,
        store,
        sessions,
        problems,
        intact: nodes.filter(({ damage }) => damage === undefined),
      }
    } catch (error) {
      if (error === PlainStore.refusal)
        throw new UsageError(`cannot use ${node.directory}: ${PlainStore.refusal.message}`)
      if (!(error instanceof DataLossError)) throw error
      problems.push(`${error.damage}: restore a backup`)
    }
  }
  throw new UsageError(
    problems.join('; ') || `${paths.join(', ')} has no data directory left: restore a backup`,
  )
}

function directoriesIn(path: string): string[] {
  const settings = readClusterSettings(path)
  if (settings === undefined) return [path]
  const all = Array.from({ length: settings.nodes }, (_, node) => join(path, `node-${node}`))
  return all.filter((directory) => existsSync(directory))
}

function requireOneCluster(nodes: readonly StoppedNode[]): void {
  const known = nodes.filter(({ identity }) => identity !== undefined)
  const clusterOf = (node: StoppedNode | undefined) =>
    JSON.stringify(node?.identity?.initialCluster)
  const other = known.find((node) => clusterOf(node) !== clusterOf(known[0]))
  if (other)
    throw new UsageError(
      `${known[0]?.directory} and ${other.directory} belong to different clusters`,
    )
}
