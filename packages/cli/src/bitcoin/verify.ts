import { existsSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import {
  ChainCheck,
  type ChainData,
  chainDataOf,
  NoChainError,
  StartError,
  withoutMask,
} from '@quorate/bitcoin/verify'
import type { ChainParameters } from '@quorate/bitcoin-rules'
import { readFileOrStdin } from '@quorate/jobs/input/file-or-stdin'
import { unreadableFile } from '@quorate/jobs/input/text-file'
import { formatInteger, secondsText } from '@quorate/primitives/quantity'
import { UsageError } from '@quorate/primitives/usage-error'
import { columnsOf } from '@quorate/reports/output/text-layout'
import { exitCodes } from '../exit-codes.ts'
import { jsonText } from '../output/json-text.ts'
import { untilInterrupted } from '../process/terminal-job.ts'
import { verifyDocument, verifyText } from './verify-output.ts'

export interface VerifyFlags {
  readonly from?: number
  readonly network?: ChainParameters
  /** Undefined means true. */
  readonly scripts?: boolean
  readonly json?: boolean
}

/** @returns the exit code */
export async function verify(file: string, flags: VerifyFlags): Promise<number> {
  const check = await startedCheck(file, flags)
  const ended = await untilInterrupted((job) =>
    job.inSlices(
      () => !check.advance(),
      (seconds) => {
        const { verified, total } = check
        return `${formatInteger(verified)} of ${formatInteger(total)} in ${secondsText(seconds * 1e6, { decimals: 0 })}`
      },
    ),
  )
  const verified = {
    ...ended,
    file,
    report: check.report,
    areScriptsSkipped: flags.scripts === false,
  }
  const document = verifyDocument(verified)
  process.stdout.write(
    flags.json ? jsonText(document) : verifyText(verified, columnsOf(process.stdout)),
  )
  return exitCodes[ended.interrupted ? 'interrupted' : document.verdict]
}

async function startedCheck(
  file: string,
  { from, network: chain, scripts = true }: VerifyFlags,
): Promise<ChainCheck> {
  const data = await readChain(file)
  const verifyScripts =
    scripts && data.kind === 'blocks'
      ? (await import('@quorate/bitcoin/scripts')).verifyScripts
      : undefined
  try {
    return new ChainCheck(data, {
      nowSeconds: Date.now() / 1_000,
      ...(from !== undefined && { from }),
      ...(chain !== undefined && { chain }),
      ...(verifyScripts !== undefined && { verifyScripts }),
    })
  } catch (error) {
    if (error instanceof StartError) throw new UsageError(`${file}: ${error.message}`)
    throw error
  }
}

/**
 * Reads the headers or blocks of a file. Bitcoin Core obfuscates its block files with the key in
 * `xor.dat`.
 * @param file a path, or - for standard input
 * @throws UsageError if the file is unreadable or contains no chain
 */
async function readChain(file: string): Promise<ChainData> {
  const bytes = await readBytes(file)
  const key = join(dirname(file), 'xor.dat')
  const isMasked = /^blk\d+\.dat$/.test(basename(file)) && existsSync(key)
  try {
    return chainDataOf(isMasked ? withoutMask(bytes, await readBytes(key)) : bytes)
  } catch (error) {
    if (error instanceof NoChainError) throw new UsageError(`${file}: ${error.message}`)
    throw error
  }
}

async function readBytes(file: string): Promise<Uint8Array> {
  try {
    return await readFileOrStdin(file)
  } catch (error) {
    throw unreadableFile(file, error)
  }
}
