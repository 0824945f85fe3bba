import { existsSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { type ChainData, chainDataOf, NoChainError, withoutMask } from '@quorate/bitcoin/verify'
import { plainReason } from '../input/text-file.ts'
import { UsageError } from '../process/exit-codes.ts'

/**
 * The headers or blocks of a file. Bitcoin Core masks its own files: the key is in `xor.dat` beside them.
 * @param file a path, or - for the standard input
 * @throws UsageError if it cannot be read, or is no chain
 */
export function readChain(file: string): ChainData {
  const bytes = readBytes(file)
  const key = join(dirname(file), 'xor.dat')
  const isMasked = /^blk\d+\.dat$/.test(basename(file)) && existsSync(key)
  try {
    return chainDataOf(isMasked ? withoutMask(bytes, readBytes(key)) : bytes)
  } catch (error) {
    if (error instanceof NoChainError) throw new UsageError(`${file}: ${error.message}`)
    throw error
  }
}

function readBytes(file: string): Uint8Array {
  try {
    return readFileSync(file === '-' ? 0 : file)
  } catch (error) {
    throw new UsageError(`cannot read '${file}': ${plainReason(error)}`)
  }
}
