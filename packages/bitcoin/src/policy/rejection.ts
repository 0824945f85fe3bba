import type { MempoolRejection } from '@quorate/core/protocols/nakamoto'

/** What the pool does not want, though a block may have it. */
export type PolicyRejection = Extract<MempoolRejection, { kind: 'policy' }>

/** @param core the reason that Bitcoin Core gives */
export function rejection(core: string, message: string): PolicyRejection {
  return { kind: 'policy', core, message }
}

/** Why the pool refused a transaction, in the words of Bitcoin Core. */
export function rejectReasonOf(refused: MempoolRejection): string {
  if (refused.kind === 'violation') {
    // The pool has other words for some rules than a block has.
    if (refused.rule === 'lock-time') return 'non-final'
    if (refused.rule === 'relative-lock-time') return 'non-BIP68-final'
    if (refused.rule === 'coinbase-only') return 'coinbase'
  }
  return refused.core.replace(/^block-script/, 'mempool-script')
}
