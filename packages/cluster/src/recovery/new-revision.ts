import { formatInteger } from '@quorate/primitives/quantity'
import { withBumpedRevision } from '@quorate/state-machines/etcd'
import { revisionOfSnapshot } from '@quorate/state-machines/etcd/snapshot'
import { BadRequestError } from '../client/client-errors.ts'

/** A larger bump would leave too few revisions below 2^53. */
export const maxRevisionBump = 2 ** 52

/** Counting from here keeps revisions far below 2^53. */
const epochMs = Date.UTC(2020, 0, 1)

/** Lua prints numbers with 14 digits, so its clients of etcd would round a revision from here on. */
const firstLongRevision = 1e14

/** How much to add to the revision. `auto` takes that from the clock. */
export type RevisionBump = number | 'auto'

/** What a new cluster begins with. */
export interface RaisedSnapshot {
  readonly snapshot: Uint8Array[]
  /** The revision of the old data. */
  readonly lastRevision: number
  /** The revision at which the new cluster begins. */
  readonly revision: number
}

/**
 * The clock for data at this revision has steps of 10 µs, which reach 15 digits in 2051. Data that has 15 digits
 * already, as after a recovery by 0.7.0, keeps steps of 1 µs, so that its revisions never go back.
 */
function stepsPerMs(revision: number, elapsedMs: number): number {
  return Math.max(revision, 100 * elapsedMs) < firstLongRevision ? 100 : 1_000
}

/** How long ago the clock showed this revision. It is negative if the clock is behind the revision. */
export function revisionAgeMs(revision: number): number {
  const elapsedMs = Date.now() - epochMs
  return elapsedMs - revision / stepsPerMs(revision, elapsedMs)
}

/**
 * What raises a revision to the clock. No cluster makes 100,000 writes per second on average, so the result is above
 * the revisions of every earlier cluster, even of one that was restored from the same backup.
 * @returns undefined if the clock is behind this revision
 */
export function clockBump(revision: number): number | undefined {
  const elapsedMs = Date.now() - epochMs
  const bump = stepsPerMs(revision, elapsedMs) * elapsedMs - revision
  return bump > 0 ? bump : undefined
}

/** Why `auto` is refused. @param remedy says how to give a number */
export function clockBehindText(revision: number, remedy: string): string {
  return `revision ${formatInteger(revision)} of the data is ahead of this machine's clock, so the clock cannot give a revision that is new: if the clock is wrong, correct it. Otherwise an earlier restore has raised the revision that far, so ${remedy} with a number that is above all earlier numbers for this data plus the writes since`
}

/**
 * Raises the revision of a snapshot, and compacts its history, unless the bump is 0.
 * @throws BadRequestError if the bump is `auto`, and the clock is behind the revision
 */
export function raiseRevision(pieces: Iterable<Uint8Array>, bump: RevisionBump): RaisedSnapshot {
  const saved = [...pieces]
  const lastRevision = revisionOfSnapshot(saved)
  const amount = bump === 'auto' ? clockBump(lastRevision) : bump
  if (amount === undefined)
    throw new BadRequestError(clockBehindText(lastRevision, 'pass bumpRevision'))
  const snapshot = amount > 0 ? [...withBumpedRevision(saved, amount)] : saved
  return { snapshot, lastRevision, revision: lastRevision + amount }
}
