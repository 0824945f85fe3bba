import { blockBytes, digestOf, messageBlocks, rotate } from './message-blocks.ts'

/** The SHA-1 digest, 20 bytes (FIPS 180-4). Broken, and in use only because OP_SHA1 asks for it. */
export function sha1(bytes: Uint8Array): Uint8Array {
  const message = messageBlocks(bytes, false)
  const hash = [0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476, 0xc3d2e1f0]
  const schedule = new Int32Array(80)
  for (let start = 0; start < message.byteLength; start += blockBytes) {
    for (let i = 0; i < 80; i += 1) {
      schedule[i] = i < 16 ? message.getInt32(start + 4 * i) : rotate(mixed(schedule, i), 1)
    }
    let [a = 0, b = 0, c = 0, d = 0, e = 0] = hash
    for (let i = 0; i < 80; i += 1) {
      const next = (rotate(a, 5) + mix(i, b, c, d) + e + (schedule[i] as number)) | 0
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

function mixed(schedule: Int32Array, i: number): number {
  const [a = 0, , b = 0] = schedule.subarray(i - 16, i - 13)
  return a ^ b ^ (schedule[i - 8] as number) ^ (schedule[i - 3] as number)
}

/** The function of round `i` with its constant: each serves for twenty rounds. */
function mix(i: number, b: number, c: number, d: number): number {
  if (i < 20) return ((b & c) | (~b & d)) + 0x5a827999
  if (i < 40) return (b ^ c ^ d) + 0x6ed9eba1
  if (i < 60) return ((b & c) | (b & d) | (c & d)) + 0x8f1bbcdc
  return (b ^ c ^ d) + 0xca62c1d6
}
