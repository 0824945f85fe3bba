import type { ChildProcess } from 'node:child_process'
import type { Build } from './builds.ts'
import type { Setup } from './steps.ts'
import type { Entry } from './writes.ts'

/** Where a member runs. */
export interface Host {
  /** The peer address. */
  readonly address: string
  readonly clientPort: number
}

/** The flags, or the options of `createReplica`, that say where the members are. */
export interface Flags {
  readonly host: Host
  /** `--nodes`, in which the position of `host` is `--id`. Without it, the node gets `--listen`. */
  readonly list?: readonly string[] | undefined
  readonly join?: readonly string[] | undefined
  /** `--replace` */
  readonly replaces?: number | undefined
}

export interface ListedMember {
  readonly id: string
  readonly name: string
  readonly address: string
  readonly isLearner: boolean
}

/** The calls that go through one member alone. */
export interface Calls {
  write(key: string, value: string): Promise<unknown>
  /** A linearizable read of all keys that were written. */
  read(): Promise<Entry[]>
  id(): Promise<string>
  members(): Promise<ListedMember[]>
  remove(id: string): Promise<void>
  move(id: string, address: string): Promise<void>
  backup(file: string): Promise<unknown>
  /** The metrics, in the text format of Prometheus. */
  metrics(): Promise<string>
}

export interface Started {
  readonly child: ChildProcess
  readonly calls: Calls
  /** The flags or options, as an operator would write them. */
  readonly settings: string
}

/** The store or the replicas, behind their public interfaces. */
export interface Subject {
  start(build: Build, flags: Flags, directory: string): Started
  /** Writes the directories of a new cluster, in the order of its members. */
  restore(file: string, directories: readonly string[]): Promise<void>
  /** Writes the directories of a new cluster, in the order of its members. */
  recover(survivors: readonly string[], directories: readonly string[]): Promise<void>
  /** The revision that a recovery from this directory alone reaches. The recovery writes to `scratch`. */
  lastRevision(directory: string, scratch: string): Promise<number>
  /** Prepares the directories of a new cluster's initial members. */
  installKeys?(directories: readonly string[]): void
  /** Gives an emptied member its private key again, without which it could not even start. */
  copyKey?(from: string, to: string): void
}

export const requestTimeoutMs = 3_000

/** Short timeouts, since the steps mostly wait for elections. */
export function parametersOf({ protocol, hasFrequentSnapshots }: Setup): {
  [name: string]: number
} {
  if (protocol === 'raft') {
    const snapshots = hasFrequentSnapshots && { snapshotEntries: 25, trailingEntries: 5 }
    return { electionTimeoutMs: 500, electionSpreadMs: 300, heartbeatMs: 100, ...snapshots }
  }
  const snapshots = hasFrequentSnapshots && { snapshotSlots: 25, trailingSlots: 5 }
  return { leaderTimeoutMs: 500, leaderSpreadMs: 300, heartbeatMs: 100, ...snapshots }
}
