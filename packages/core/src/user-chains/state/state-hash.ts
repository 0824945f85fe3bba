import { toHex } from '../../base/hex.ts'
import { sha256 } from '../../base/sha256.ts'
import { utf8Bytes } from '../../base/utf8.ts'
import type { PersistentMap } from './persistent-map.ts'

// The hash of a state is the sum of its entries' hashes, so it does not depend on the shape of the tree. It detects
// mistakes, and does not resist an attacker. Nodes of different releases compare it, so its definition must not change.

const hashBytes = 8

/** Smaller subtrees are hashed again, which keeps the cache at a fraction of the state's size. */
const minCachedHeight = 3

/** A state shares most subtrees with earlier states, so only the paths to its changed keys are hashed. */
const sums = new WeakMap<object, bigint>()

/** The hash of a state's keys and values, in hexadecimal. */
export function stateHash(state: PersistentMap<string>): string {
  return sumOf(state)
    .toString(16)
    .padStart(2 * hashBytes, '0')
}

function sumOf(branch: PersistentMap<string>): bigint {
  if (!branch) return 0n
  const cached = sums.get(branch)
  if (cached !== undefined) return cached
  const { key, value, left, right, height } = branch
  const digest = sha256(utf8Bytes(`${JSON.stringify(key)}:${value}`))
  const own = BigInt(`0x${toHex(digest.subarray(0, hashBytes))}`)
  const sum = BigInt.asUintN(8 * hashBytes, sumOf(left) + own + sumOf(right))
  if (height >= minCachedHeight) sums.set(branch, sum)
  return sum
}
