/** The hash functions that Script needs besides SHA-256: HASH160, tagged hashes, RIPEMD-160 and SHA-1. */
import { sha256 } from '@quorate/primitives/sha256'
import { joined } from './serialization.ts'

/** HASH160: the RIPEMD-160 of the SHA-256, 20 bytes. */
export function hash160(bytes: Uint8Array): Uint8Array {
  return ripemd160(sha256(bytes))
}

type Tag = 'TapSighash' | 'TapLeaf' | 'TapBranch' | 'TapTweak'

/** The tagged hash of BIP340. The tag keeps hashes for different purposes apart. */
export function taggedHash(tag: Tag, parts: readonly Uint8Array[]): Uint8Array {
  const hashOfTag = sha256(Uint8Array.from(tag, (letter) => letter.charCodeAt(0)))
  return sha256(joined([hashOfTag, hashOfTag, ...parts]))
}

/** A block of SHA-1 and RIPEMD-160, in bytes. */
const blockBytes = 64

/**
 * Pads a message for SHA-1 and RIPEMD-160: a one bit, zeros up to a whole block, and the length in bits.
 */
function messageBlocks(bytes: Uint8Array, littleEndian: boolean): DataView {
  const blocks = Math.ceil((bytes.length + 9) / blockBytes)
  const message = new Uint8Array(blocks * blockBytes)
  message.set(bytes)
  message[bytes.length] = 0x80
  const view = new DataView(message.buffer)
  view.setBigUint64(message.length - 8, BigInt(bytes.length) * 8n, littleEndian)
  return view
}

/** Serializes 32-bit words as a digest. */
function digestOf(words: readonly number[], littleEndian: boolean): Uint8Array {
  const digest = new Uint8Array(4 * words.length)
  const view = new DataView(digest.buffer)
  for (const [i, word] of words.entries()) view.setInt32(4 * i, word, littleEndian)
  return digest
}

function rotate(word: number, by: number): number {
  return (word << by) | (word >>> (32 - by))
}

/**
 * RIPEMD-160 (Dobbertin, Bosselaers, Preneel, 1996). Two lines of five times sixteen steps run over each
 * block, and differ in the order of the words, the rotations, the constants and the functions.
 */

/** Which word of the block each step takes, sixteen steps a line. */
const leftOrder = hexDigits(
  '0123456789abcdef',
  '74d1a6f3c0952eb8',
  '3ae49f812706db5c',
  '19ba08c4d37fe562',
  '40597c2ae138b6fd',
)
const rightOrder = hexDigits(
  '5e7092b4d6f81a3c',
  '6b370d5aef8c4912',
  'f5137e69b8c2a04d',
  '86413bf05c2d97ae',
  'cfa4158762de039b',
)
/** By how many bits each step rotates. */
const leftRotations = hexDigits(
  'befc5879bdef6798',
  '768db97f7cf9b7dc',
  'bd67e9dfe8d65c75',
  'bcefef989e56865c',
  '9f5b68dc5cdeb856',
)
const rightRotations = hexDigits(
  '899bdff5778beec6',
  '9df7c89b77c76fdb',
  '97fb866ecd5edd75',
  'f58bee6e69c9c5f8',
  '85c9c5e68d65fdbb',
)
const leftConstants = [0, 0x5a827999, 0x6ed9eba1, 0x8f1bbcdc, 0xa953fd4e]
const rightConstants = [0x50a28be6, 0x5c4dd124, 0x6d703ef3, 0x7a6d76e9, 0]

/** The digest, 20 bytes. */
export function ripemd160(bytes: Uint8Array): Uint8Array {
  const message = messageBlocks(bytes, true)
  let hash = [0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476, 0xc3d2e1f0]
  for (let start = 0; start < message.byteLength; start += blockBytes) {
    const words = Array.from({ length: 16 }, (_, i) => message.getInt32(start + 4 * i, true))
    const left = line(hash, words, leftOrder, leftRotations, leftConstants, (round) => round)
    const right = line(
      hash,
      words,
      rightOrder,
      rightRotations,
      rightConstants,
      (round) => 4 - round,
    )
    const before = hash
    // Each word is the sum of one word each from the hash, the left line and the right line, at
    // successive offsets.
    hash = before.map((_, i) => {
      const at = (words: readonly number[], index: number) => words[(i + index) % 5] as number
      return (at(before, 1) + at(left, 2) + at(right, 3)) | 0
    })
  }
  return digestOf(hash, true)
}

/** One of the two lines over a block: the five words that it ends with. */
function line(
  hash: readonly number[],
  words: readonly number[],
  order: readonly number[],
  rotations: readonly number[],
  constants: readonly number[],
  functionOf: (round: number) => number,
): number[] {
  let [a = 0, b = 0, c = 0, d = 0, e = 0] = hash
  for (let i = 0; i < 80; i += 1) {
    const round = i >> 4
    const sum = a + ripemdRound(functionOf(round), b, c, d) + (words[order[i] as number] as number)
    const next = (rotate((sum + (constants[round] as number)) | 0, rotations[i] as number) + e) | 0
    a = e
    e = d
    d = rotate(c, 10)
    c = b
    b = next
  }
  return [a, b, c, d, e]
}

function ripemdRound(which: number, x: number, y: number, z: number): number {
  if (which === 0) return x ^ y ^ z
  if (which === 1) return (x & y) | (~x & z)
  if (which === 2) return (x | ~y) ^ z
  if (which === 3) return (x & z) | (y & ~z)
  return x ^ (y | ~z)
}

function hexDigits(...lines: string[]): number[] {
  return Array.from(lines.join(''), (digit) => Number.parseInt(digit, 16))
}

/** The SHA-1 digest, 20 bytes (FIPS 180-4). Broken, and in use only because OP_SHA1 asks for it. */
export function sha1(bytes: Uint8Array): Uint8Array {
  const message = messageBlocks(bytes, false)
  const hash = [0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476, 0xc3d2e1f0]
  const schedule = new Int32Array(80)
  for (let start = 0; start < message.byteLength; start += blockBytes) {
    for (let i = 0; i < 80; i += 1) {
      schedule[i] = i < 16 ? message.getInt32(start + 4 * i) : rotate(expandWord(schedule, i), 1)
    }
    let [a = 0, b = 0, c = 0, d = 0, e = 0] = hash
    for (let i = 0; i < 80; i += 1) {
      const next = (rotate(a, 5) + sha1Round(i, b, c, d) + e + (schedule[i] as number)) | 0
      e = d
      d = c
      c = rotate(b, 30)
      b = a
      a = next
    }
    for (const [i, word] of [a, b, c, d, e].entries()) hash[i] = ((hash[i] as number) + word) | 0
  }
  return digestOf(hash, false)
}

function expandWord(schedule: Int32Array, i: number): number {
  const [a = 0, , b = 0] = schedule.subarray(i - 16, i - 13)
  return a ^ b ^ (schedule[i - 8] as number) ^ (schedule[i - 3] as number)
}

/** The function of round `i` with its constant: each serves for twenty rounds. */
function sha1Round(i: number, b: number, c: number, d: number): number {
  if (i < 20) return ((b & c) | (~b & d)) + 0x5a827999
  if (i < 40) return (b ^ c ^ d) + 0x6ed9eba1
  if (i < 60) return ((b & c) | (b & d) | (c & d)) + 0x8f1bbcdc
  return (b ^ c ^ d) + 0xca62c1d6
}
