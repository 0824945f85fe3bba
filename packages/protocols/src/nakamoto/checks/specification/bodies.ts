import type { Block } from '@quorate/bitcoin-rules/block'
import type { ChainParameters } from '@quorate/bitcoin-rules/chain-parameters'
import {
  hashOf,
  type Identifier,
  identifierAt,
  nullIdentifier,
} from '@quorate/bitcoin-rules/identifier'
import type { Transaction } from '@quorate/bitcoin-rules/transaction'
import { doubleSha256 } from '@quorate/primitives/sha256'

/**
 * Bitcoin's rules for a block's transactions, other than the UTXO rules. Like `headers.ts`, this is an
 * independent implementation for the auditor.
 */

const coinSatoshis = 100_000_000
const maxMoney = 21_000_000 * coinSatoshis
const finalSequence = 2 ** 32 - 1
/** Lock times from here on are seconds, those below are heights. */
const firstLockInSeconds = 500_000_000

/**
 * Each hash of a level covers two below it. In a level of odd width, the last hash is paired with
 * itself.
 */
export function merkleRootOf(ids: readonly Identifier[]): Identifier {
  if (ids.length <= 1) return ids[0] ?? nullIdentifier
  const above: Identifier[] = []
  for (let i = 0; i < ids.length; i += 2) {
    const left = ids[i] as Identifier
    const right = ids[i + 1] ?? left
    above.push(identifierAt(doubleSha256(Uint8Array.of(...hashOf(left), ...hashOf(right))), 0))
  }
  return merkleRootOf(above)
}

/** Why a block's body is invalid, in one line; undefined if it is valid. */
export function faultOfBody(
  block: Block,
  height: number,
  medianTime: number,
  chain: ChainParameters,
): string | undefined {
  const { header, transactions } = block
  const ids = transactions.map(({ id }) => id)
  if (merkleRootOf(ids) !== header.merkleRoot)
    return 'its merkle root is that of other transactions'
  if (new Set(ids).size < ids.length) return 'a transaction is in it twice'
  if (block.weight > 4_000_000 || 4 * block.strippedSize > 4_000_000) return 'it is too large'
  if (4 * block.signatureOperations > 80_000) return 'it has too many signature operations'
  if (transactions.findLastIndex(createsMoney) !== 0)
    return 'not its first transaction alone is a coinbase'
  const { unlockingScript } = (transactions[0] as Transaction).inputs[0] as Transaction['inputs'][0]
  if (unlockingScript.length < 2 || unlockingScript.length > 100) {
    return `the script of its coinbase has ${unlockingScript.length} bytes`
  }
  if (height >= chain.activation.bip34 && heightIn(unlockingScript) !== height) {
    return `its coinbase does not begin with the height ${height}`
  }
  const time = height >= chain.activation.csv ? medianTime : header.time
  for (const transaction of transactions) {
    const fault = faultOfTransaction(transaction, height, time)
    if (fault !== undefined) return `transaction ${transaction.id} ${fault}`
  }
  return undefined
}

function createsMoney({ inputs }: Transaction): boolean {
  return (
    inputs.length === 1 &&
    inputs[0]?.previousId === nullIdentifier &&
    inputs[0].previousIndex === 2 ** 32 - 1
  )
}

/** The number that a script pushes first: small numbers have dedicated opcodes, and others are little-endian. */
function heightIn(script: Uint8Array): number {
  const first = script[0] as number
  if (first > 0x50 && first <= 0x60) return first - 0x50
  return script.subarray(1, 1 + first).reduceRight((height, byte) => height * 256 + byte, 0)
}

function faultOfTransaction(transaction: Transaction, height: number, time: number) {
  const { inputs, outputs, lockTime } = transaction
  if (inputs.length === 0) return 'has no inputs'
  if (outputs.length === 0) return 'has no outputs'
  const outpoints = inputs.map(({ previousId, previousIndex }) => `${previousId}:${previousIndex}`)
  if (new Set(outpoints).size < outpoints.length) return 'spends a coin twice'
  if (!createsMoney(transaction)) {
    if (inputs.some(({ previousId }) => previousId === nullIdentifier)) return 'spends nothing'
    if (inputs.some(({ witness }) => witness.length > 0)) return 'has a witness'
  }
  let sum = 0
  for (const { value } of outputs) {
    sum += value
    if (value < 0 || sum > maxMoney) return 'pays out more money than there can be'
  }
  const passed = lockTime < (lockTime < firstLockInSeconds ? height : time)
  if (lockTime === 0 || passed || inputs.every(({ sequence }) => sequence === finalSequence))
    return undefined
  return `is locked until ${lockTime}`
}
