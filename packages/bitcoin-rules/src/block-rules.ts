import { digestBytes } from '@quorate/primitives/sha256'
import { type Block, maxBlockWeight } from './block.ts'
import type { ChainParameters } from './chain-parameters.ts'
import { checkHeader } from './header-rules.ts'
import { isFinal } from './lock-time.ts'
import { type RuleViolation, violation } from './rule-violation.ts'
import { pushOfHeight } from './script/pushes.ts'
import { maxSignatureCost } from './script/sigop-count.ts'
import { strippedSize } from './transaction.ts'
import { checkTransactionAlone } from './transaction-rules.ts'
import { checkWitnesses } from './witness-commitment.ts'

/** The weight of a byte or sigop outside a witness, relative to one inside (BIP141). */
const witnessScale = 4

/**
 * The context-free block rules (CheckBlock in Bitcoin Core, in the same order).
 *
 * Only legacy sigops are counted here, because those in redeem scripts and witnesses depend on the spent
 * coins. A block near the limit may therefore pass here although Bitcoin rejects it.
 */
export function checkBlock(block: Block, parameters: ChainParameters): RuleViolation | undefined {
  return (
    checkHeader(block.header, parameters) ??
    checkMerkleRoot(block) ??
    checkSize(block) ??
    checkCoinbase(block) ??
    checkTransactions(block)
  )
}

/**
 * The contextual block rules, other than the UTXO rules (ContextualCheckBlock in Bitcoin Core).
 * @param height the height of the block
 * @param medianTime the median time past of its parent, in seconds
 */
export function checkBlockInContext(
  block: Block,
  height: number,
  medianTime: number,
  parameters: ChainParameters,
): RuleViolation | undefined {
  const { activation } = parameters
  const time = height >= activation.csv ? medianTime : block.header.time
  for (const transaction of block.transactions) {
    if (!isFinal(transaction, height, time)) {
      return violation(
        'lock-time',
        `transaction ${transaction.id} is locked until ${transaction.lockTime}, past block ${height}`,
      )
    }
  }
  return (
    (height >= activation.bip34 ? checkCoinbaseHeight(block, height) : undefined) ??
    checkWitnesses(block, height >= activation.segwit) ??
    checkWeight(block)
  )
}

function checkMerkleRoot(block: Block): RuleViolation | undefined {
  const { root, mutated } = block.merkle
  if (root !== block.header.merkleRoot) {
    return violation(
      'merkle-root',
      `the transactions of block ${block.id} have the merkle root ${root}, not ${block.header.merkleRoot}`,
    )
  }
  if (mutated) {
    return violation('merkle-duplicate', `the transactions of block ${block.id} repeat themselves`)
  }
  return checkInnerHashes(block)
}

/**
 * An inner merkle node hashes 64 bytes, which can also be parsed as a transaction. A list of such
 * "transactions" has the same root as the real block (IsBlockMutated in Bitcoin Core). Finding a pair of
 * hashes that parses as a coinbase takes 2^224 tries.
 */
function checkInnerHashes({ id, transactions }: Block): RuleViolation | undefined {
  if (transactions[0]?.isCoinbase === true) return undefined
  const pair = transactions.findIndex(
    (transaction) => strippedSize(transaction) === 2 * digestBytes,
  )
  if (pair < 0) return undefined
  return violation(
    'merkle-inner-hashes',
    `transaction ${pair} of block ${id} takes 64 bytes and no coinbase comes first: these may be hashes of its merkle tree`,
  )
}

function checkSize(block: Block): RuleViolation | undefined {
  const { length } = block.transactions
  if (length === 0) return violation('block-size', `block ${block.id} has no transactions`)
  const weight = block.strippedSize * witnessScale
  if (weight <= maxBlockWeight) return undefined
  return violation(
    'block-size',
    `block ${block.id} takes ${block.strippedSize} bytes without witnesses, but the limit is ${maxBlockWeight / witnessScale}`,
  )
}

function checkCoinbase(block: Block): RuleViolation | undefined {
  const { transactions } = block
  if (transactions[0]?.isCoinbase !== true) {
    return violation('coinbase-first', `block ${block.id} does not begin with a coinbase`)
  }
  for (let i = 1; i < transactions.length; i += 1) {
    if (transactions[i]?.isCoinbase === true) {
      return violation('coinbase-only', `transaction ${i} of block ${block.id} is a coinbase too`)
    }
  }
  return undefined
}

function checkTransactions(block: Block): RuleViolation | undefined {
  for (const transaction of block.transactions) {
    const broken = checkTransactionAlone(transaction)
    if (broken !== undefined) return broken
  }
  const cost = block.signatureOperations * witnessScale
  if (cost <= maxSignatureCost) return undefined
  return violation(
    'signature-operations',
    `the signature operations of block ${block.id} cost ${cost}, but the limit is ${maxSignatureCost}`,
  )
}

function checkCoinbaseHeight(block: Block, height: number): RuleViolation | undefined {
  const script = block.transactions[0]?.inputs[0]?.unlockingScript ?? new Uint8Array(0)
  const expected = pushOfHeight(height)
  if (expected.every((byte, i) => script[i] === byte)) return undefined
  return violation(
    'coinbase-height',
    `the coinbase of block ${block.id} does not begin with the height ${height}`,
  )
}

function checkWeight(block: Block): RuleViolation | undefined {
  if (block.weight <= maxBlockWeight) return undefined
  return violation(
    'block-weight',
    `block ${block.id} weighs ${block.weight}, but the limit is ${maxBlockWeight}`,
  )
}
