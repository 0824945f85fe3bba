/**
 * The secp256k1 operations that Script needs, supplied by the caller. They are pure, and return `false`
 * or `undefined` for a malformed key or signature instead of throwing.
 */
export interface SignatureCurve {
  /**
   * ECDSA over a digest of 32 bytes.
   * @param publicKey 33 bytes, or 65 that begin with 4
   * @param signature r and s, 32 bytes each; a high s is as good as a low one
   */
  verifyEcdsa(publicKey: Uint8Array, digest: Uint8Array, signature: Uint8Array): boolean
  /** Schnorr's signature of 64 bytes, by a key of 32 bytes (BIP340). */
  verifySchnorr(publicKey: Uint8Array, digest: Uint8Array, signature: Uint8Array): boolean
  /**
   * Adds `tweak` times the generator to an x-only key (BIP341). Returns the x-coordinate and the parity
   * of y, or `undefined` if the key is not on the curve or the tweak is not below the curve's order.
   */
  tweakPublicKey(publicKey: Uint8Array, tweak: Uint8Array): TweakedKey | undefined
}

export interface TweakedKey {
  readonly publicKey: Uint8Array
  readonly isOdd: boolean
}
