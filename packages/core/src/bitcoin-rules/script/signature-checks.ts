import type { Execution, SpendingInput } from './execution.ts'
import { fail } from './script-errors.ts'
import {
  hashType,
  legacySighash,
  type TaprootSpending,
  taprootSighash,
  witnessSighash,
} from './sighash.ts'
import {
  checkKeyEncoding,
  checkSignatureEncoding,
  readPublicKey,
  readSignature,
} from './signature-encoding.ts'

/** A signature check in a tapscript takes as much of the budget as this many bytes of witness give. */
const validationWeightPerSigop = 50

/** Is it the key's signature? Scripts of before taproot ask so. `code` is what it covers of the script. */
export function checkEcdsaSignature(
  { input, version }: Execution,
  signature: Uint8Array,
  key: Uint8Array,
  code: Uint8Array,
): boolean {
  const { transaction, index, spentOutput, shared, curve, flags } = input
  checkSignatureEncoding(signature, flags)
  checkKeyEncoding(key, version === 'witness', flags)
  const type = signature.at(-1)
  const publicKey = readPublicKey(key)
  if (type === undefined || publicKey === undefined) return false
  const scalars = readSignature(signature.subarray(0, -1))
  if (scalars === undefined) return false
  const digest =
    version === 'witness'
      ? witnessSighash(transaction, index, code, spentOutput.value, type, shared)
      : legacySighash(transaction, index, code, type)
  return curve.verifyEcdsa(publicKey, digest, scalars)
}

/**
 * Is it the key's signature? Tapscripts ask so (BIP342). An empty signature is the only one that may be
 * wrong: any other ends the script.
 */
export function checkTapscriptSignature(
  { input, tapscript, codeSeparator }: Execution,
  signature: Uint8Array,
  key: Uint8Array,
): boolean {
  if (tapscript === undefined) throw new Error('a tapscript runs without its leaf')
  const isSigned = signature.length > 0
  if (isSigned) {
    tapscript.signatureBudget -= validationWeightPerSigop
    if (tapscript.signatureBudget < 0) fail('TAPSCRIPT_VALIDATION_WEIGHT')
  }
  if (key.length === 0) fail('TAPSCRIPT_EMPTY_PUBKEY')
  if (key.length !== 32) {
    // A kind of key that a later soft fork may define: until then all its signatures are right.
    if (input.flags.has('DISCOURAGE_UPGRADABLE_PUBKEYTYPE'))
      fail('DISCOURAGE_UPGRADABLE_PUBKEYTYPE')
    return isSigned
  }
  const { annex, leafHash } = tapscript
  if (isSigned) {
    requireSchnorrSignature(input, signature, key, {
      annex,
      leaf: { hash: leafHash, codeSeparator },
    })
  }
  return isSigned
}

/** Ends the script unless it is the key's signature: 64 bytes, and one more if its hash type is not the default. */
export function requireSchnorrSignature(
  { transaction, index, spentOutput, shared, curve }: SpendingInput,
  signature: Uint8Array,
  key: Uint8Array,
  spending: TaprootSpending,
): void {
  if (signature.length !== 64 && signature.length !== 65) fail('SCHNORR_SIG_SIZE')
  const type = signature[64] ?? hashType.default
  if (signature.length === 65 && type === hashType.default) fail('SCHNORR_SIG_HASHTYPE')
  const digest = taprootSighash(transaction, index, spentOutput, type, spending, shared)
  if (digest === undefined) fail('SCHNORR_SIG_HASHTYPE')
  if (!curve.verifySchnorr(key, digest, signature.subarray(0, 64))) fail('SCHNORR_SIG')
}
