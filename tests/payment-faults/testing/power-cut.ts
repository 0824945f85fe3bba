import { readdirSync, statSync, truncateSync } from 'node:fs'
import { join } from 'node:path'

/** The lengths of files, by their inode numbers, which survive a rename. */
export type Lengths = Map<number, number>

/** The chain's log is left out, because it syncs with every write. */
function logsIn(directory: string): string[] {
  return readdirSync(directory).flatMap((name) =>
    name.endsWith('.jsonl') ? join(directory, name) : [],
  )
}

export function lengthsIn(directory: string): Lengths {
  const files = logsIn(directory).map((path) => statSync(path))
  return new Map(files.map(({ ino, size }) => [ino, size]))
}

/**
 * Removes from each log what the node has not synced.
 * @param before the lengths at the node's start
 * @param journal the lines of `disk-faults.c`
 */
export function cutPower(directory: string, before: Lengths, journal: string): void {
  const synced = new Map(before)
  for (const [, inode, length] of journal.matchAll(/^synced (\d+) (\d+)$/gm))
    synced.set(Number(inode), Number(length))
  for (const path of logsIn(directory)) {
    const { ino, size } = statSync(path)
    truncateSync(path, Math.min(size, synced.get(ino) ?? 0))
  }
}
