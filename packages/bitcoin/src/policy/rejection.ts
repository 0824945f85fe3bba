import type { Transaction } from '@quorate/bitcoin-rules'
import type { MempoolRejection } from '@quorate/protocols/nakamoto'

/** A mempool rejection, with what Bitcoin Core says after the reject reason. */
export type Rejection = MempoolRejection & {
  readonly details?: string
  /** The fee was too low, so the transaction may still be accepted with a child that pays for it. */
  readonly isFeeFailure?: boolean
}

/**
 * A mempool policy rejection. The transaction may still be valid in a block.
 * @param core Bitcoin Core's reject reason
 */
export function rejection(core: string, message: string = core): Rejection {
  return { kind: 'policy', core, message }
}

/** A policy rejection whose message is Bitcoin Core's too. */
export function detailedRejection(core: string, details: string): Rejection {
  return { ...rejection(core, details), details }
}

export function feeFailure(core: string, details: string): Rejection {
  return { ...detailedRejection(core, details), isFeeFailure: true }
}

export function isMissingInputs(refused: MempoolRejection): boolean {
  return refused.kind === 'violation' && refused.rule === 'coin-exists'
}

/** Bitcoin Core's reject reason for a mempool rejection. */
export function rejectReasonOf(refused: MempoolRejection): string {
  if (refused.kind === 'violation') {
    // Some rules have a different reject reason in the mempool than in a block.
    if (refused.rule === 'lock-time') return 'non-final'
    if (refused.rule === 'relative-lock-time') return 'non-BIP68-final'
    if (refused.rule === 'coinbase-only') return 'coinbase'
  }
  return refused.core.replace(/^block-script/, 'mempool-script')
}

/** The reject reason, followed by the details if there are any. */
export function rejectDetailsOf(refused: Rejection): string {
  const reason = rejectReasonOf(refused)
  return refused.details === undefined ? reason : `${reason}, ${refused.details}`
}

/** Names a transaction as the details of rejections do. */
export function describe({ id, witnessId }: Transaction): string {
  return `tx ${id} (wtxid=${witnessId})`
}

/** Formats satoshis as the details of rejections do: in BTC, with two to eight decimals. */
export function moneyText(satoshis: number): string {
  return (satoshis / 1e8).toFixed(8).replace(/0{1,6}$/, '')
}
