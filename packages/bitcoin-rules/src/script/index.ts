/** Bitcoin Script: the verifier, the standard scriptPubKeys and the sighashes. */

export { hash160 } from './hashes.ts'
export { instructionsOf, isPushOnly } from './instructions.ts'
export { op } from './opcodes.ts'
export { pushOf } from './pushes.ts'
export { scriptErrors } from './script-errors.ts'
export {
  blockScriptFlags,
  mempoolScriptFlags,
  type ScriptFlag,
  type ScriptFlags,
} from './script-flags.ts'
export { decodeNumber, encodeNumber } from './script-number.ts'
export {
  isAnchor,
  isPayToScriptHash,
  isUnspendable,
  payToPublicKey,
  payToPublicKeyHash,
  payToScriptHash,
  payToWitnessProgram,
  publicKeyHashOf,
  witnessProgramOf,
} from './script-pubkey.ts'
export { scriptVerifier } from './script-verifier.ts'
export {
  hashType,
  legacySighash,
  SharedHashes,
  taprootSighash,
  witnessSighash,
} from './sighash.ts'
export type { SignatureCurve, TweakedKey } from './signature-curve.ts'
export {
  countSignatureOperations,
  redeemScriptOf,
  signatureCostOf,
} from './sigop-count.ts'
export { hashOfBranch, hashOfLeaf, taprootTweak, tapscriptLeaf } from './taproot.ts'
export type { VerifyScripts } from './verify-scripts.ts'
