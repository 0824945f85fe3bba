import { schnorr, secp256k1 } from '@noble/curves/secp256k1.js'
import type { SignatureCurve } from '@quorate/bitcoin-rules/script'

const { Point } = secp256k1

/** The table for a window of 10 bits is slow to build, so only a process that derives many keys builds it. */
const wideWindowBits = 10
const multiplicationsBeforeWideWindow = 500
let multiplications = 0
let base = Point.BASE

/**
 * Multiplies the base point by a scalar. It does not blind the scalar against side channels, which
 * would double the cost: the keys here belong to test networks.
 */
export function multiplyBase(scalar: bigint): typeof Point.BASE {
  multiplications += 1
  // On `Point.BASE` itself, the wide window would also make the library rebuild its table for signing.
  if (multiplications === multiplicationsBeforeWideWindow)
    base = Point.fromAffine(Point.BASE.toAffine()).precompute(wideWindowBits)
  return base.multiplyUnsafe(scalar)
}

/** The secp256k1 operations that Script needs. */
export const curve: SignatureCurve = {
  verifyEcdsa: (publicKey, digest, signature) =>
    answered(() =>
      secp256k1.verify(signature, digest, publicKey, { prehash: false, lowS: false }),
    ) ?? false,

  verifySchnorr: (publicKey, digest, signature) =>
    answered(() => schnorr.verify(signature, digest, publicKey)) ?? false,

  tweakPublicKey: (publicKey, tweak) =>
    answered(() => {
      const tweaked = pointOf(publicKey).add(multiplyBase(scalarOf(tweak)))
      const bytes = tweaked.toBytes(true)
      return { publicKey: bytes.subarray(1), isOdd: bytes[0] === 3 }
    }),
}

/** The point for an x-only key: the one with even y. */
function pointOf(publicKey: Uint8Array) {
  return Point.fromBytes(Uint8Array.of(2, ...publicKey))
}

function scalarOf(bytes: Uint8Array): bigint {
  return BigInt(`0x${Buffer.from(bytes).toString('hex')}`)
}

/** Returns undefined where the library throws on a malformed point, scalar or signature. */
function answered<Answer>(ask: () => Answer): Answer | undefined {
  try {
    return ask()
  } catch {
    return undefined
  }
}
