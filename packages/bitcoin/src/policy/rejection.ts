import type { MempoolRejection } from '@quorate/core/protocols/nakamoto'

/** A mempool policy rejection. The transaction may still be valid in a block. */
export type PolicyRejection = Extract<MempoolRejection, { kind: 'policy' }>

/** @param core Bitcoin Core's reject reason */
export function rejection(core: string, message: string): PolicyRejection {
  return { kind: 'policy', core, message }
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
