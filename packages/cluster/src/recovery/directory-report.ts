import type { CombinedLog } from './combined-log.ts'
import type { SalvagedNode } from './salvaged-node.ts'

/** What a recovery has found in one data directory. */
export interface DirectoryReport {
  readonly directory: string
  /** False if the directory could not be read, or belongs to another cluster than the recovered data. */
  readonly isUsed: boolean
  /** The revision that a recovery from this directory alone reaches; undefined if it gives nothing alone. */
  readonly lastRevision: number | undefined
  /** The index of the last log entry that this directory gives alone. A replica's commands raise only this number. */
  readonly lastIndex: number
  /**
   * How many intact writes in its log are not in the recovered data. They follow writes that no directory has, or they
   * were replaced by a later leader. It is 0 for a directory that is not used.
   */
  readonly droppedWrites: number
  /** What is wrong with its files. */
  readonly damage: readonly string[]
}

/** @param recovered undefined if the directory was left out */
export function reportOn(
  { directory, contents, lastIndex }: SalvagedNode,
  lastRevision: number | undefined,
  recovered: CombinedLog | undefined,
): DirectoryReport {
  const droppedWrites = recovered?.droppedFrom(contents).length ?? 0
  return {
    directory,
    isUsed: recovered !== undefined,
    lastRevision,
    lastIndex,
    droppedWrites,
    damage: contents.damage,
  }
}

export function unreadableReport(directory: string, why: string): DirectoryReport {
  return {
    directory,
    isUsed: false,
    lastRevision: undefined,
    lastIndex: 0,
    droppedWrites: 0,
    damage: [why],
  }
}
