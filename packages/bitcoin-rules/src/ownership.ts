import { type RuleViolation, violation } from './rule-violation.ts'
import { instructionAt } from './script/instructions.ts'
import { op } from './script/opcodes.ts'
import { pushOf } from './script/pushes.ts'
import type { Transaction } from './transaction.ts'
import type { TransactionOutput } from './transaction-fields.ts'

/**
 * Coin ownership on Quorate's own chains. This is not Bitcoin Script, although it resembles
 * pay-to-pubkey. The scriptPubKey is a push of the owner's public key and a signature check. The
 * scriptSig is a push of the owner's signature over one digest of the whole transaction. Nothing else is
 * spendable. The verifier defines keys and signatures: real ones in a cluster, node ids and ideal
 * signatures in the simulator.
 *
 * The digest (`Transaction.signatureDigest`) is the double SHA-256 of the transaction with no witnesses
 * and empty scriptSigs, so it commits to every input and output. Neither the digest nor the txid covers
 * a witness, so any relay could add one. Witnesses are therefore forbidden, as BIP141 requires for such
 * coins.
 */

/** Whether `signature` is the owner's over `digest`. */
export type VerifySignature = (
  owner: Uint8Array,
  digest: Uint8Array,
  signature: Uint8Array,
) => boolean

/** The script that locks a coin to an owner: a public key, 1 to 255 bytes. */
export function lockTo(owner: Uint8Array): Uint8Array {
  if (owner.length === 0 || owner.length > 255) {
    throw new RangeError(`an owner is named by 1 to 255 bytes, not ${owner.length}`)
  }
  return Uint8Array.of(...pushOf(owner), op.CHECKSIG)
}

/** The owner that a script locks to; `undefined` if the script has another form. */
export function ownerOf(scriptPubKey: Uint8Array): Uint8Array | undefined {
  const last = scriptPubKey.length - 1
  if (last < 1 || scriptPubKey[last] !== op.CHECKSIG) return undefined
  const owner = pushedAlone(scriptPubKey.subarray(0, last))
  return owner !== undefined && owner.length > 0 ? owner : undefined
}

/** The script that unlocks a coin with its owner's signature, at most 255 bytes. */
export function unlockWith(signature: Uint8Array): Uint8Array {
  return pushOf(signature)
}

/** A transaction other than a coinbase has no witnesses. */
export function checkNoWitness(transaction: Transaction): RuleViolation | undefined {
  if (!transaction.hasWitness) return undefined
  return violation(
    'input-witness',
    `transaction ${transaction.id} has a witness, but spends no coin that is locked to one`,
  )
}

/** Checks that the owner of every spent coin signed the transaction, and that it has no witness. */
export function checkOwners(
  transaction: Transaction,
  coins: readonly TransactionOutput[],
  verify: VerifySignature,
): RuleViolation | undefined {
  const witnessed = checkNoWitness(transaction)
  if (witnessed !== undefined) return witnessed
  for (const [i, coin] of coins.entries()) {
    if (isSignedByOwner(transaction, i, coin, verify)) continue
    return violation(
      'signature',
      `input ${i} of transaction ${transaction.id} is not signed by the owner of ${transaction.spends[i]}`,
    )
  }
  return undefined
}

/** Whether the owner of `coin` signed the input at this index. */
export function isSignedByOwner(
  transaction: Transaction,
  index: number,
  coin: TransactionOutput,
  verify: VerifySignature,
): boolean {
  const owner = ownerOf(coin.lockingScript)
  const signature = pushedAlone(transaction.inputs[index]?.unlockingScript ?? new Uint8Array(0))
  if (owner === undefined || signature === undefined) return false
  return verify(owner, transaction.signatureDigest, signature)
}

/** The data of a script that consists of one minimal push. */
function pushedAlone(script: Uint8Array): Uint8Array | undefined {
  if (script.length === 0) return undefined
  const push = instructionAt(script, 0)
  if (push === undefined || push.end !== script.length || push.end - push.data > 255)
    return undefined
  const bytes = script.subarray(push.data, push.end)
  // Allow only one encoding, or anyone could malleate the txid.
  return pushOf(bytes).length === script.length ? bytes : undefined
}
