/** `quorate/protocols/nakamoto/rules`, the earlier name of `quorate/bitcoin-rules`. */

export {
  /** @deprecated Use `maxBlockWeight`. */
  maxBlockWeight as maximumBlockWeight,
} from '../bitcoin-rules/block.ts'
export type {
  /** @deprecated Use `ConsensusRule`. */
  ConsensusRule as Law,
} from '../bitcoin-rules/consensus-rules.ts'
export {
  /** @deprecated Use `consensusRules`. */
  consensusRules as law,
} from '../bitcoin-rules/consensus-rules.ts'
export * from '../bitcoin-rules/index.ts'
export {
  /** @deprecated Use `maxLocator`. */
  maxLocator as maximumLocator,
} from '../bitcoin-rules/locator.ts'
export {
  /** @deprecated Use `maxSupplyAt`. */
  maxSupplyAt as largestSupplyAt,
} from '../bitcoin-rules/subsidy.ts'
export {
  /** @deprecated Use `maxMoney`. */
  maxMoney as maximumMoney,
} from '../bitcoin-rules/transaction.ts'
