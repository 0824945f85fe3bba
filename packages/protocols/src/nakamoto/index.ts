/**
 * Nakamoto consensus for hosts that are written for it, such as the Bitcoin regtest node. The consensus
 * rules that it enforces are in `bitcoin-rules`.
 */
export { ledgerContext } from './block-effects.ts'
export { BlockEntry, forkPoint } from './block-index.ts'
export { acceptBlock, prefer } from './chain-selection.ts'
export { type MempoolRejection, spendable, transactionsBetween } from './mempool.ts'
export type { BlockOrder } from './mining.ts'
export {
  NakamotoMessage,
  NakamotoRecord,
} from './nakamoto.messages.ts'
export { nakamotoParameters } from './nakamoto.parameters.ts'
export type { MempoolEntry, Presync } from './nakamoto.state.ts'
export { Nakamoto } from './nakamoto.ts'
export { bestOf } from './peer-state.ts'
export { rosenfeldProbability } from './presentation/reversal-risk.ts'
export { offer } from './transaction-relay.ts'
export { checkCoins, effectsOf } from './utxo-set.ts'
