import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { addressOf } from '../keys/address.ts'
import { outputScript } from '../keys/output-scripts.ts'
import { type KeyPair, keyPairOf } from '../keys/private-key.ts'
import { SeededRandom } from '../node/seeded-random.ts'
import { readSeed } from '../storage/data-directory.ts'

/** A node has one key and one address, so that a class can follow who has what. */
export interface NodeKey extends KeyPair {
  readonly scriptPubKey: Uint8Array
  readonly address: string
}

export function keyOfSeed(seed: string): NodeKey {
  const pair = keyPairOf(new SeededRandom(seed).bytes('node key'))
  const scriptPubKey = outputScript('bech32', pair.publicKey)
  return { ...pair, scriptPubKey, address: addressOf(scriptPubKey, 'regtest') as string }
}

/** @throws RangeError if the directory does not have the key of this address */
export function readKey(directory: string, address: string): NodeKey {
  const path = join(directory, 'seed')
  const key = existsSync(path) ? keyOfSeed(readSeed(directory)) : undefined
  if (key?.address === address) return key
  throw new RangeError(
    `${path} ${key ? 'has changed' : 'is missing'}, and only it has the key of ${address}: restore it, or join with a new directory`,
  )
}
