import { toHex } from '@quorate/primitives/hex'
import { sha256 } from '@quorate/primitives/sha256'
import { utf8Bytes } from '@quorate/primitives/utf8'
import { differences, type PersistentMap } from './persistent-map.ts'

// The hash of a state is the sum of its entries' hashes, so it does not depend on the shape of the tree. It detects
// mistakes, and does not resist an attacker. Nodes of different releases compare it, and a node keeps it on disk, so its
// definition must not change.

const hashBytes = 8

/** A state whose hash is known. */
export interface HashedState {
  readonly state: PersistentMap<string>
  readonly hash: string
}

/**
 * The hash of a state's keys and values, in hexadecimal.
 * @param base an earlier state. Only the keys that have changed since are hashed.
 */
export function stateHash(
  state: PersistentMap<string>,
  base: HashedState = { state: undefined, hash: '0' },
): string {
  let sum = BigInt(`0x${base.hash}`)
  for (const { key, before, after } of differences(base.state, state))
    sum += entryHash(key, after) - entryHash(key, before)
  return BigInt.asUintN(8 * hashBytes, sum)
    .toString(16)
    .padStart(2 * hashBytes, '0')
}

function entryHash(key: string, json: string | undefined): bigint {
  if (json === undefined) return 0n
  const digest = sha256(utf8Bytes(`${JSON.stringify(key)}:${json}`))
  return BigInt(`0x${toHex(digest.subarray(0, hashBytes))}`)
}
