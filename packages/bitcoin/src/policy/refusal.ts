import type { MempoolRejection } from '@quorate/core/protocols/nakamoto'

/** What the pool does not want, though a block may have it. */
export type PolicyRefusal = Extract<MempoolRejection, { kind: 'policy' }>

/** @param core the reason that Bitcoin Core gives */
export function refusal(core: string, message: string): PolicyRefusal {
  return { kind: 'policy', core, message }
}
