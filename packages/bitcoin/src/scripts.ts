import { scriptVerifier } from '@quorate/core/bitcoin-rules/script'
import { curve } from './keys/curve.ts'

/** Bitcoin Script with the curve secp256k1: who may spend a coin on a real chain. */
export const verifyScripts = scriptVerifier(curve)
