// The file `runs` is separate from the file `member`, so that release 0.8, which ignores it, can still run the directory.

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { directoryIdOf, type MemberIdentity } from '@quorate/core/members/member-identity'
import { StartState } from '@quorate/core/members/unanimous-start'
import { decode, encode, type Infer, map, nodeId, struct, text } from '@quorate/core/model'
import type { NodeOptions } from '../config/node-options.ts'
import { writeFileAtomicallyNow } from '../storage/atomic-file.ts'
import { isMediaError, readChecksummed, withChecksum } from '../storage/checksummed-file.ts'
import { LogDamageError } from '../storage/log-format.ts'
import { logFormatOf, readableHead } from '../storage/log-head.ts'
import { Run, RunHistory, withNewRun } from './run-history.ts'

const Runs = struct({
  /** The id of the directory. A file with another id is left from an earlier member, and is ignored. */
  directory: text,
  start: StartState,
  history: RunHistory,
  /** The last run of each peer to which this node has connected. */
  accepted: map(nodeId, Run),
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
  const directory = directoryIdOf(identity, identity.self) ?? ''
  const saved = readRuns(options.directory, reportDamage)
  if (saved?.directory === directory) return { ...saved, history: withNewRun(saved.history) }
  const hasJoined = identity.self >= identity.initialCluster.nodes
  const start = hasJoined || hasTakenPart(options, identity) ? 'running' : 'waiting'
  return { directory, start, history: withNewRun(), accepted: new Map() }
}

export function writeRuns(directory: string, runs: Runs): void {
  writeFileAtomicallyNow(runsPath(directory), withChecksum([encode(Runs, runs)]))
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
