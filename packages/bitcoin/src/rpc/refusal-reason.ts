import type { MempoolRejection } from '@quorate/core/protocols/nakamoto'

/** Why the pool refused a transaction, in the words of Bitcoin Core. */
export function reasonOf(refused: MempoolRejection): string {
  if (refused.kind === 'violation') {
    // The pool has other words for some rules than a block has.
    if (refused.rule === 'lock-time') return 'non-final'
    if (refused.rule === 'relative-lock-time') return 'non-BIP68-final'
    if (refused.rule === 'coinbase-only') return 'coinbase'
  }
  return refused.core.replace(/^block-script/, 'mempool-script')
}
