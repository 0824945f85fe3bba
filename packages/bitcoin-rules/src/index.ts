export { Block, decodeBlock, encodeBlock, maxBlockWeight, witnessRootOf } from './block.ts'
export { checkBlock, checkBlockInContext } from './block-rules.ts'
export {
  type ChainParameters,
  chains,
  fast,
  mainnet,
  regtest,
  testnet3,
  withoutHashing,
} from './chain-parameters.ts'
export { type Coins, isMature, totalSupply } from './coins.ts'

export { consensusRules } from './consensus-rules.ts'
export {
  checkTargetRange,
  decodeCompact,
  encodeCompact,
  meetsTarget,
  targetText,
  workOf,
} from './difficulty.ts'
export {
  BlockHeader,
  decodeHeader,
  encodeHeader,
  type HeaderFields,
  headerBytes,
  headerOffset,
} from './header.ts'
export {
  HeaderChainCheck,
  type HeaderChainStart,
} from './header-chain.ts'
export { LinkedHistory } from './header-history.ts'
export { checkHeader, checkHeaderInContext } from './header-rules.ts'
export { hashOf, type Identifier, identifierAt, nullIdentifier } from './identifier.ts'
export {
  checkTransaction,
  connectBlock,
} from './ledger.ts'
export { maxLocator } from './locator.ts'

export { medianTimePast } from './median-time.ts'
export { merkleBranch, merkleRoot } from './merkle.ts'

export { retarget } from './retarget.ts'
export { type RuleViolation, violation } from './rule-violation.ts'
export { pushOf, pushOfHeight } from './script/pushes.ts'
export type { ActivationHeights } from './script/script-flags.ts'
export { checkScripts, checkSignatureCost } from './script-rules.ts'
export { type SipKey, sipHash24 } from './siphash.ts'
export { subsidyAt } from './subsidy.ts'
export {
  decodeTransaction,
  decodeUnsignedTransaction,
  encodeTransaction,
  finalSequence,
  maxMoney,
  nullIndex,
  outpointOf,
  satoshisPerCoin,
  strippedSize,
  Transaction,
  transactionSize,
  transactionWeight,
} from './transaction.ts'
export type {
  Coin,
  Outpoint,
  TransactionFields,
  TransactionInput,
  TransactionOutput,
} from './transaction-fields.ts'
export { checkTransactionAlone } from './transaction-rules.ts'
export { WireReader } from './wire-reader.ts'

export { countSize, WireWriter } from './wire-writer.ts'
export { commitmentScript, hasWitnessCommitment, witnessCommitment } from './witness-commitment.ts'
