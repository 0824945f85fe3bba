import { ChainCheck, type ChainReport, StartError } from '@quorate/bitcoin/verify'
import type { ChainParameters } from '@quorate/core/bitcoin-rules'
import { whole } from '@quorate/core/experiments'
import { columnsOf } from '../output/text-layout.ts'
import { exitCodes, UsageError } from '../process/exit-codes.ts'
import { type Ended, inSlices } from '../process/until-interrupted.ts'
import { readChain } from './read-chain.ts'
import { verifyDocument } from './verify-document.ts'
import { verifyText } from './verify-text.ts'

export interface VerifyFlags {
  readonly from?: number
  readonly network?: ChainParameters
  readonly scripts?: boolean
  readonly json?: boolean
}

/** What `quorate bitcoin verify` has to tell. */
export interface Verified extends Ended {
  readonly file: string
  readonly report: ChainReport
}

/** @returns the exit code */
export async function verify(file: string, flags: VerifyFlags): Promise<number> {
  const check = await startedCheck(file, flags)
  const ended = await inSlices(
    () => !check.advance(),
    (seconds) => {
      const { verified, total } = check
      return `${whole(verified)} of ${whole(total)} in ${seconds.toFixed(0)} s`
    },
  )
  const verified = { ...ended, file, report: check.report }
  process.stdout.write(
    flags.json
      ? `${JSON.stringify(verifyDocument(verified), null, 2)}\n`
      : verifyText(verified, columnsOf(process.stdout)),
  )
  if (ended.interrupted) return exitCodes.interrupted
  return verified.report.broken === undefined ? exitCodes.held : exitCodes.violated
}

async function startedCheck(
  file: string,
  { from, network: chain, scripts }: VerifyFlags,
): Promise<ChainCheck> {
  const data = readChain(file)
  const verifyScripts = scripts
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
