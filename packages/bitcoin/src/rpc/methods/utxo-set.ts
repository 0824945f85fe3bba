import { createCipheriv, createHash, hash } from 'node:crypto'
import { type Coin, hashOf, identifierAt, type Outpoint } from '@quorate/bitcoin-rules'
import { sumOf } from '../../policy/fees.ts'
import { RpcError } from '../../rpc-error.ts'
import { countedBytes, int32Bytes, int64Bytes } from '../../wire-bytes.ts'
import { Amount } from '../amount.ts'
import type { Methods } from '../rpc-context.ts'

type Entry = readonly [Outpoint, Coin]

/** What Bitcoin Core counts for a coin besides its script, in a size that depends on no database. */
const bogosizePerCoin = 50
const muhashBytes = 384
const muhashModulus = 2n ** 3_072n - 1_103_717n

const hashes: { readonly [type: string]: (coins: readonly Entry[]) => string | undefined } = {
  hash_serialized_3: serializedHash,
  muhash,
  none: () => undefined,
}

/** Statistics and hashes of the UTXO set. */
export const utxoSetMethods: Methods = {
  gettxoutsetinfo: {
    // Without the index of coin statistics, `use_index` has no effect in Bitcoin Core either.
    parameters: ['hash_type?: string', 'hash_or_height?: any', 'use_index?: bool'],
    run: ({ node }, args) => {
      const type = args.text('hash_type', 'hash_serialized_3')
      if (!Object.hasOwn(hashes, type))
        throw new RpcError('invalidParameter', `'${type}' is not a valid hash_type`)
      if (args.has('hash_or_height'))
        throw new RpcError(
          'invalidParameter',
          'Querying specific block heights requires coinstatsindex',
        )
      const coins = [...node.machine.coins.table]
      return {
        height: node.tip.height,
        bestblock: node.tip.id,
        txouts: coins.length,
        bogosize: coins.reduce(
          (sum, [, coin]) => sum + bogosizePerCoin + coin.lockingScript.length,
          0,
        ),
        [type]: hashes[type]?.(coins),
        total_amount: new Amount(sumOf(coins.map(([, coin]) => coin))),
        transactions: new Set(coins.map(([outpoint]) => outpoint.split(':')[0])).size,
        // The set is only in memory.
        disk_size: 0,
      }
    },
  },
}

/** The double SHA-256 of all coins, in the order of their txids' bytes and then their indexes. */
function serializedHash(coins: readonly Entry[]): string {
  const sorted = coins
    .map(serialized)
    .sort(
      (one, other) =>
        one.compare(other, 0, 32, 0, 32) || one.readUInt32LE(32) - other.readUInt32LE(32),
    )
  const inner = createHash('sha256')
  for (const bytes of sorted) inner.update(bytes)
  return identifierAt(hash('sha256', inner.digest(), 'buffer'), 0)
}

/** MuHash3072: a product of the coins' hashes, so their order does not matter. */
function muhash(coins: readonly Entry[]): string {
  let product = 1n
  for (const coin of coins) {
    const cipher = createCipheriv(
      'chacha20',
      hash('sha256', serialized(coin), 'buffer'),
      new Uint8Array(16),
    )
    const factor = cipher.update(new Uint8Array(muhashBytes)).reverse().toString('hex')
    product = (product * BigInt(`0x${factor}`)) % muhashModulus
  }
  const bytes = Buffer.from(product.toString(16).padStart(2 * muhashBytes, '0'), 'hex').reverse()
  return identifierAt(hash('sha256', bytes, 'buffer'), 0)
}

function serialized([outpoint, { height, coinbase, value, lockingScript }]: Entry): Buffer {
  const [id = '', index] = outpoint.split(':')
  return Buffer.concat([
    hashOf(id),
    int32Bytes(Number(index)),
    int32Bytes(2 * height + Number(coinbase)),
    int64Bytes(value),
    countedBytes(lockingScript),
  ])
}
