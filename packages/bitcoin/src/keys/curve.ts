import { schnorr, secp256k1 } from '@noble/curves/secp256k1.js'
import type { SignatureCurve } from '@quorate/core/bitcoin-rules/script'

const { Point } = secp256k1

/** The curve secp256k1, as Script asks for it. */
export const curve: SignatureCurve = {
  verifyEcdsa: (publicKey, digest, signature) =>
    answered(() =>
      secp256k1.verify(signature, digest, publicKey, { prehash: false, lowS: false }),
    ) ?? false,

  verifySchnorr: (publicKey, digest, signature) =>
    answered(() => schnorr.verify(signature, digest, publicKey)) ?? false,

  tweakPublicKey: (publicKey, tweak) =>
    answered(() => {
      const tweaked = pointOf(publicKey).add(Point.BASE.multiplyUnsafe(scalarOf(tweak)))
      const bytes = tweaked.toBytes(true)
      return { publicKey: bytes.subarray(1), isOdd: bytes[0] === 3 }
    }),
}

/** The point of a key of 32 bytes: that with the even y. */
function pointOf(publicKey: Uint8Array) {
  return Point.fromBytes(Uint8Array.of(2, ...publicKey))
}

function scalarOf(bytes: Uint8Array): bigint {
  return BigInt(`0x${Buffer.from(bytes).toString('hex')}`)
}

/** The library throws where bytes are no point, no number of the curve or no signature. */
function answered<Answer>(ask: () => Answer): Answer | undefined {
  try {
    return ask()
  } catch {
    return undefined
  }
}
