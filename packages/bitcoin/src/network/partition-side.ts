/**
 * How a node learns its side of a partition. The side is in a file, so that only the directory's owner can set it, and
 * so that it also holds for a node that restarts. Nodes become peers only if they have the same side, or none.
 */

import { readFileSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { replaceFile } from '../storage/replace-file.ts'

const pathIn = (directory: string) => join(directory, 'partition-side')

/** @param side a secret that the nodes of one side share */
export function writeSide(directory: string, side: string | undefined): void {
  if (side === undefined) rmSync(pathIn(directory), { force: true })
  else replaceFile(pathIn(directory), side)
}

export function readSide(directory: string): string | undefined {
  const path = pathIn(directory)
  try {
    return statSync(path, { throwIfNoEntry: false }) && readFileSync(path, 'utf8')
  } catch (error) {
    // The partition has healed between the two calls.
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
}
