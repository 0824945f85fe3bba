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

/** The cost of one signature check in a tapscript, in witness bytes. */
const validationWeightPerSigop = 50

/** Verifies an ECDSA signature in a pre-taproot script. `code` is the scriptCode. */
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
 * Verifies a signature in a tapscript (BIP342). Only an empty signature may be invalid without failing
 * the script.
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
    // An unknown key type, reserved for soft forks. Until then every signature is valid.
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

/**
 * Fails the script unless the Schnorr signature is valid. It has 64 bytes, plus one if its sighash type
 * is not the default.
 */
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
