// The file `runs` is separate from the file `member`, so that release 0.8, which ignores it, can still run the directory.

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { decode, encode, type Infer, list, map, nodeId, struct, text } from '@quorate/protocol-api'
import { directoryIdOf, type MemberIdentity } from '@quorate/protocols/members/member-identity'
import { StartState } from '@quorate/protocols/members/unanimous-start'
import type { NodeOptions } from '../config/node-options.ts'
import { writeFileAtomicallyNow } from '../storage/atomic-file.ts'
import { isMediaError, readChecksummed, withChecksum } from '../storage/checksummed-file.ts'
import { LogDamageError } from '../storage/log-format.ts'
import { logFormatOf, readableHead } from '../storage/log-head.ts'
import { emptyHistory, Run, RunHistory, withNewRun } from './run-history.ts'
import { isSoleMember } from './sole-member.ts'

const Runs = struct({
  /** The id of the directory. A file with another id is left from an earlier member, and is ignored. */
  directory: text,
  start: StartState,
  history: RunHistory,
  /** For each peer to which this node has connected, the last run of each of its histories. */
  accepted: map(nodeId, list(Run)),
})
export type Runs = Infer<typeof Runs>

export function runsPath(directory: string): string {
  return join(directory, 'runs')
}

/**
 * What the file must say for the run that begins now. Call this before the protocol starts, since that may add to the
 * log. A missing or damaged file begins a new history.
 * @returns undefined if the protocol's nodes do not check each other's directories
 */
export function runsAtStart(
  options: NodeOptions,
  identity: MemberIdentity,
  reportDamage: (path: string) => void,
): Runs | undefined {
  // In a Byzantine cluster, no node is trusted to report on the others. A chain's node has a new identity at each start.
  if (options.protocol.family !== 'crash' || options.protocol.shape === 'chain') return undefined
  const saved = readRuns(options.directory, reportDamage)
  const first = firstRuns(identity)
  const runs = saved?.directory === first.directory ? saved : first
  // A protocol may write to its log while it is held, but it commits nothing. If it has, release 0.8 has run it since.
  const hasRun = runs === saved ? hasCommitted(options, identity) : hasTakenPart(options, identity)
  const start = runs.start === 'waiting' && hasRun ? 'running' : runs.start
  return { ...runs, start, history: withNewRun(runs.history) }
}

/** What a directory has before its first run. Its history begins at once, so that peers can date a copy from that time. */
export function firstRuns(identity: MemberIdentity): Runs {
  const { self, initialCluster } = identity
  return {
    directory: directoryIdOf(identity, self) ?? '',
    start: self < initialCluster.nodes ? 'waiting' : 'running',
    history: emptyHistory(),
    accepted: new Map(),
  }
}

/** Whether the directory's node has only waited for the other members of a new cluster. */
export function hasOnlyWaited(directory: string, identity: MemberIdentity): boolean {
  if (isSoleMember(identity) || identity.initialCluster.backup !== '') return false
  const runs = readRuns(directory)
  const isOwn = runs?.directory === directoryIdOf(identity, identity.self)
  return isOwn && runs?.start === 'waiting' && readableHead(directory)?.position === 0
}

export function writeRuns(directory: string, runs: Runs): void {
  writeFileAtomicallyNow(runsPath(directory), runsFile(runs))
}

export function runsFile(runs: Runs): Iterable<Uint8Array> {
  return withChecksum([encode(Runs, runs)])
}

/** Undefined if the file is missing or damaged. */
export function readRuns(
  directory: string,
  reportDamage?: (path: string) => void,
): Runs | undefined {
  const path = runsPath(directory)
  if (!existsSync(path)) return undefined
  try {
    return decode(Runs, Buffer.concat(readChecksummed(path)))
  } catch (error) {
    if (!(error instanceof LogDamageError || isMediaError(error))) throw error
    reportDamage?.(path)
    return undefined
  }
}

/** Whether the log has more than a new or restored directory begins with. */
function hasTakenPart({ directory, protocol }: NodeOptions, identity: MemberIdentity): boolean {
  if (logFormatOf(directory) === 1) return true
  const { backup, voters } = identity.initialCluster
  const members = Array.from({ length: voters }, (_, node) => node)
  const seed = backup === '' ? [] : protocol.bootstrapRecords?.(new Uint8Array(0), members)
  return (readableHead(directory)?.position ?? 0) > (seed?.length ?? 0)
}

/** The log of a restored directory begins with the backup, at index 1. */
function hasCommitted({ directory }: NodeOptions, { initialCluster }: MemberIdentity): boolean {
  return (readableHead(directory)?.commitIndex ?? 0) > (initialCluster.backup === '' ? 0 : 1)
}
