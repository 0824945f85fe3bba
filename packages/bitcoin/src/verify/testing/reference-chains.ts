import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

/**
 * The location of real headers and blocks: the folder `shared/data` beside the repository, or
 * `QUORATE_DATA`.
 */
const folder = join(
  process.env.QUORATE_DATA ??
    fileURLToPath(new URL('../../../../../../shared/data', import.meta.url)),
  'bitcoin',
)

/** Headers 822,528 to 826,560 of mainnet. */
export const realHeaders = read('headers-822528-826560.bin')
/** Block 830,000 of mainnet. */
export const realBlock = read('block-830000.bin')
/** The first blocks of mainnet, from height 1, each after its magic and its size. */
export const firstBlocks = unpacked('blocks-1-256.bz2')

export const ifPresent = '(needs the reference data: shared/data beside the repository)'
export const ifUnpacked = '(needs the reference data, and bzip2)'

function read(file: string): Uint8Array | undefined {
  const path = join(folder, file)
  return existsSync(path) ? readFileSync(path) : undefined
}

function unpacked(file: string): Uint8Array | undefined {
  const path = join(folder, file)
  if (!existsSync(path)) return undefined
  try {
    return execFileSync('bzip2', ['-dc', path], { stdio: ['ignore', 'pipe', 'ignore'] })
  } catch {
    return undefined
  }
}
