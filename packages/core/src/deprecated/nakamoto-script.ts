/** `quorate/protocols/nakamoto/rules/script`, the earlier name of `quorate/bitcoin-rules/script`. */
export * from '../bitcoin-rules/script/index.ts'
export {
  /** @deprecated Use `mempoolScriptFlags`. */
  mempoolScriptFlags as poolScriptFlags,
} from '../bitcoin-rules/script/script-flags.ts'
export {
  /** @deprecated Use `legacySighash`. */
  legacySighash as legacyDigest,
  /** @deprecated Use `taprootSighash`. */
  taprootSighash as taprootDigest,
  /** @deprecated Use `witnessSighash`. */
  witnessSighash as witnessDigest,
} from '../bitcoin-rules/script/sighash.ts'
