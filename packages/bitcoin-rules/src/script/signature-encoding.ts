import { fromHex } from '@quorate/primitives/hex'
import { fail } from './script-errors.ts'
import type { ScriptFlags } from './script-flags.ts'
import { hashType } from './sighash.ts'

/**
 * The encodings of pre-taproot signatures and keys. The first version used OpenSSL, which accepted
 * almost any bytes as a signature, and old blocks contain such signatures. `readSignature` accepts what
 * OpenSSL did; the flags require strict DER.
 */

const sequenceTag = 0x30
const integerTag = 0x02
/** The size of r and of s. */
const scalarBytes = 32

const order = fromHex('fffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141')
/** Both s and its negation are valid. LOW_S requires the one that is at most half of the curve's order. */
const halfOrder = fromHex('7fffffffffffffffffffffffffffffff5d576e7357a4501ddfe92f46681b20a0')

/**
 * Fails the script if the flags forbid the form of this signature, its sighash type included. An empty
 * signature is always allowed, and never valid.
 */
export function checkSignatureEncoding(signature: Uint8Array, flags: ScriptFlags): void {
  if (signature.length === 0) return
  const isStrict = flags.has('DERSIG') || flags.has('LOW_S') || flags.has('STRICTENC')
  if (isStrict && !isStrictDer(signature)) fail('SIG_DER')
  if (flags.has('LOW_S') && hasHighS(signature)) fail('SIG_HIGH_S')
  if (flags.has('STRICTENC') && !hasKnownHashType(signature)) fail('SIG_HASHTYPE')
}

/** Fails the script if the flags forbid the form of this key. */
export function checkKeyEncoding(key: Uint8Array, inWitness: boolean, flags: ScriptFlags): void {
  const [first = 0] = key
  const isCompressed = key.length === 33 && (first === 2 || first === 3)
  const isUncompressed = key.length === 65 && first === 4
  if (flags.has('STRICTENC') && !isCompressed && !isUncompressed) fail('PUBKEYTYPE')
  if (flags.has('WITNESS_PUBKEYTYPE') && inWitness && !isCompressed) fail('WITNESS_PUBKEYTYPE')
}

/**
 * The key in compressed or uncompressed form; `undefined` if it is malformed. The hybrid form begins
 * with 6 or 7 to give the parity of y, although y follows in full.
 */
export function readPublicKey(key: Uint8Array): Uint8Array | undefined {
  const [first = 0] = key
  if (key.length === 33) return first === 2 || first === 3 ? key : undefined
  if (key.length !== 65) return undefined
  if (first === 4) return key
  const parity = (key[64] as number) & 1
  if (first !== 6 + parity) return undefined
  const standard = Uint8Array.from(key)
  standard[0] = 4
  return standard
}

/**
 * r and s, 32 bytes each, of a signature without its sighash type; `undefined` if they cannot be read, or
 * are too large to be right.
 */
export function readSignature(der: Uint8Array): Uint8Array | undefined {
  const lengthByte = der[1]
  if (der[0] !== sequenceTag || lengthByte === undefined) return undefined
  // The declared length of the sequence is ignored.
  const r = integerAt(der, 2 + (lengthByte >= 0x80 ? lengthByte - 0x80 : 0))
  const s = r === undefined ? undefined : integerAt(der, r.end)
  if (r === undefined || s === undefined) return undefined
  const signature = new Uint8Array(2 * scalarBytes)
  for (const [i, { digits }] of [r, s].entries()) {
    if (digits.length > scalarBytes) return undefined
    signature.set(digits, (i + 1) * scalarBytes - digits.length)
    if (!isBelow(signature.subarray(i * scalarBytes), order)) return undefined
  }
  return signature
}

/** The integer that begins at `offset`, without leading zeros, and where it ends. */
function integerAt(
  der: Uint8Array,
  offset: number,
): { readonly digits: Uint8Array; readonly end: number } | undefined {
  if (der[offset] !== integerTag) return undefined
  let length = der[offset + 1]
  if (length === undefined) return undefined
  let at = offset + 2
  if (length >= 0x80) {
    // The length itself has this many bytes, of which any number of zeros may come first.
    const end = at + length - 0x80
    if (end > der.length) return undefined
    while (at < end && der[at] === 0) at += 1
    if (end - at >= 4) return undefined
    length = 0
    for (; at < end; at += 1) length = length * 256 + (der[at] as number)
  }
  const end = at + length
  if (end > der.length) return undefined
  while (at < end && der[at] === 0) at += 1
  return { digits: der.subarray(at, end), end }
}

/**
 * Strict DER (BIP66): 30 LENGTH 02 LENGTH r 02 LENGTH s and a sighash type, with minimal integers.
 */
function isStrictDer(signature: Uint8Array): boolean {
  const { length } = signature
  if (length < 9 || length > 73) return false
  if (signature[0] !== sequenceTag || signature[1] !== length - 3) return false
  const lengthOfR = signature[3] as number
  const lengthOfS = signature[5 + lengthOfR]
  if (lengthOfS === undefined || lengthOfR + lengthOfS + 7 !== length) return false
  return isShortInteger(signature, 2) && isShortInteger(signature, 4 + lengthOfR)
}

/** Whether there is a positive integer at `offset`, without an unnecessary leading zero. */
function isShortInteger(signature: Uint8Array, offset: number): boolean {
  const [tag, length = 0, first = 0, second = 0] = signature.subarray(offset, offset + 4)
  if (tag !== integerTag || length === 0 || first >= 0x80) return false
  return length === 1 || first !== 0 || second >= 0x80
}

function hasHighS(signature: Uint8Array): boolean {
  const scalars = readSignature(signature.subarray(0, -1))
  return scalars !== undefined && isBelow(halfOrder, scalars.subarray(scalarBytes))
}

/** Compares the first 32 bytes of both as numbers, the highest byte first. */
function isBelow(left: Uint8Array, right: Uint8Array): boolean {
  for (let i = 0; i < scalarBytes; i += 1) {
    const difference = (left[i] as number) - (right[i] as number)
    if (difference !== 0) return difference < 0
  }
  return false
}

function hasKnownHashType(signature: Uint8Array): boolean {
  const type = (signature.at(-1) as number) & ~hashType.anyoneCanPay
  return type >= hashType.all && type <= hashType.single
}
