/** Bitcoin's Script: what verifies that a transaction may spend its coins, and what its signatures sign. */

export { hashType } from './sighash.ts'
export { ripemd160 } from './hashes.ts'
export { type Instruction, instructionAt, instructionsOf, isPushOnly } from './instructions.ts'
export { legacySighash } from './sighash.ts'
export {
  isAnchor,
  isPayToScriptHash,
  isUnspendable,
  payToPublicKey,
  payToPublicKeyHash,
  payToScriptHash,
  payToWitnessProgram,
  publicKeyHashOf,
  type WitnessProgram,
  witnessProgramOf,
} from './script-pubkey.ts'
export { op } from './opcodes.ts'
export { hash160 } from './hashes.ts'
export { pushOf } from './pushes.ts'
export { type ScriptError, scriptErrors } from './script-errors.ts'
export {
  blockScriptFlags,
  mempoolScriptFlags,
  type ScriptFlag,
  type ScriptFlags,
} from './script-flags.ts'
export { decodeNumber, encodeNumber } from './script-number.ts'
export { scriptVerifier } from './script-verifier.ts'
export { SharedHashes } from './sighash.ts'
export type { SignatureCurve, TweakedKey } from './signature-curve.ts'
export {
  countSignatureOperations,
  redeemScriptOf,
  signatureCostOf,
} from './sigop-count.ts'
export { hashOfBranch, hashOfLeaf, taprootTweak, tapscriptLeaf } from './taproot.ts'
export { type TaprootSpending, taprootSighash } from './sighash.ts'
export type { ScriptFailure, VerifyScripts } from './verify-scripts.ts'
export { witnessSighash } from './sighash.ts'
