import type { TransactionFields, TransactionOutput } from '../transaction-fields.ts'
import { instructionsOf, isPushOnly } from './instructions.ts'
import { op } from './opcodes.ts'
import type { ScriptFlags } from './script-flags.ts'
import { isPayToScriptHash, type WitnessProgram, witnessProgramOf } from './script-pubkey.ts'

/**
 * Counts signature operations (sigops), which are limited per block. Scripts are not executed for this,
 * so a sigop counts even in a skipped branch.
 */

/** The sigop count of a multisig whose key count is not read: the maximum. */
const maxKeys = 20
/** An operation outside a witness costs as much as four inside (BIP141). */
const legacyCost = 4
/** The limit on a block's sigop cost. */
export const maxSignatureCost = 80_000

/**
 * Counts the sigops in a script.
 * @param readsKeys whether OP_3 before a multisig makes it count as three instead of twenty
 */
export function countSignatureOperations(script: Uint8Array, readsKeys = false): number {
  let count = 0
  let previous = 0
  for (const { opcode } of instructionsOf(script)) {
    if (opcode === op.CHECKSIG || opcode === op.CHECKSIGVERIFY) count += 1
    if (opcode === op.CHECKMULTISIG || opcode === op.CHECKMULTISIGVERIFY) {
      count += readsKeys && isSmallNumber(previous) ? previous - op[1] + 1 : maxKeys
    }
    previous = opcode
  }
  return count
}

/**
 * What all signature operations of a transaction cost, those of redeem scripts and witnesses included
 * (GetTransactionSigOpCost in Bitcoin Core). Tapscripts pay for theirs by their own size.
 * @param spentOutputs the coins in the order of the inputs; none for a coinbase
 */
export function signatureCostOf(
  transaction: TransactionFields & { readonly signatureOperations: number },
  spentOutputs: readonly TransactionOutput[],
  flags: ScriptFlags,
): number {
  let cost = transaction.signatureOperations * legacyCost
  for (const [i, { lockingScript }] of spentOutputs.entries()) {
    const input = transaction.inputs[i]
    if (input === undefined) continue
    const redeemScript = flags.has('P2SH')
      ? redeemScriptOf(lockingScript, input.unlockingScript)
      : undefined
    if (redeemScript !== undefined)
      cost += countSignatureOperations(redeemScript, true) * legacyCost
    const program = flags.has('WITNESS')
      ? witnessProgramOf(redeemScript ?? lockingScript)
      : undefined
    if (program !== undefined) cost += countInWitness(program, input.witness)
  }
  return cost
}

/** The redeem script of a P2SH spend: the last push of the scriptSig. */
export function redeemScriptOf(
  scriptPubKey: Uint8Array,
  scriptSig: Uint8Array,
): Uint8Array | undefined {
  if (!isPayToScriptHash(scriptPubKey) || !isPushOnly(scriptSig)) return undefined
  let last = new Uint8Array(0)
  for (const { data, end } of instructionsOf(scriptSig)) {
    last = scriptSig.slice(data, end)
  }
  return last
}

function countInWitness({ version, program }: WitnessProgram, witness: readonly Uint8Array[]) {
  if (version !== 0) return 0
  if (program.length === 20) return 1
  const script = witness.at(-1)
  return program.length === 32 && script !== undefined ? countSignatureOperations(script, true) : 0
}

function isSmallNumber(opcode: number): boolean {
  return opcode >= op[1] && opcode <= op[16]
}
