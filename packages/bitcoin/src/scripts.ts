import { scriptVerifier } from '@quorate/bitcoin-rules/script'
import { curve } from './keys/curve.ts'

/** Verifies Bitcoin Script with secp256k1, for `ChainParameters.verifyScripts`. */
export const verifyScripts = scriptVerifier(curve)
