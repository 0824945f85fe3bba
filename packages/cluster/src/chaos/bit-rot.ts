import { closeSync, openSync, readdirSync, readFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import type { Random } from '@quorate/protocol-api'

/** A file with a flipped bit. */
interface RottenFile {
  readonly name: string
  /** Whether the file has been rewritten or deleted since. */
  readonly isRepaired: () => boolean
}

/** Flips one bit in a random file of a data directory, whose node may be running. */
export function flipBit(directory: string, random: Random): RottenFile {
  for (;;) {
    const names = readdirSync(directory).filter((name) => /^(member|[a-z]+-\d+)$/.test(name))
    const name = random.pick(names.sort())
    const path = join(directory, name)
    try {
      const file = openSync(path, 'r+')
      try {
        const bytes = readFileSync(file)
        // The zeros at the end of a WAL segment are not data yet.
        const offset = random.below(bytes.findLastIndex((byte) => byte !== 0) + 1)
        const rotten = bytes.subarray(0, offset + 1)
        rotten[offset] = (rotten[offset] as number) ^ (1 << random.below(8))
        writeSync(file, rotten, offset, 1, offset)
        return { name, isRepaired: () => !startsWith(path, rotten) }
      } finally {
        closeSync(file)
      }
    } catch (error) {
      // The node has just replaced that file.
      if (!isMissing(error)) throw error
    }
  }
}

function startsWith(path: string, bytes: Buffer): boolean {
  try {
    return bytes.equals(readFileSync(path).subarray(0, bytes.length))
  } catch (error) {
    if (isMissing(error)) return false
    throw error
  }
}

function isMissing(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === 'ENOENT'
}
