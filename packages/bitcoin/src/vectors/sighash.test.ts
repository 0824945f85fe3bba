import { decodeTransaction } from '@quorate/bitcoin-rules'
import {
  hashOfBranch,
  hashOfLeaf,
  legacySighash,
  SharedHashes,
  taprootSighash,
  taprootTweak,
} from '@quorate/bitcoin-rules/script'
import { ifPresent } from '@quorate/primitives/testing/outside-data'
import { describe, expect, test } from 'vitest'
import { curve } from '../keys/curve.ts'
import { taprootPrivateKey } from '../keys/signing.ts'
import { cases, numbered, vectors } from './testing/reference-vectors.ts'

const bytes = (hex: string) => new Uint8Array(Buffer.from(hex, 'hex'))
const hex = (from: Uint8Array | undefined) => from && Buffer.from(from).toString('hex')

/** [transaction, script, input, sighash type, digest with its bytes reversed] */
type DigestCase = readonly [string, string, number, number, string]
const digests = cases('sighash.json') as readonly DigestCase[] | undefined

describe.skipIf(digests === undefined)(`Bitcoin Core's signature digests ${ifPresent}`, () => {
  test('pre-SegWit digests match', () => {
    for (const [transaction, script, index, type, expected] of digests ?? []) {
      const found = legacySighash(decodeTransaction(bytes(transaction)), index, bytes(script), type)
      expect(hex(found.toReversed())).toBe(expected)
    }
    expect(digests?.length).toBeGreaterThan(400)
  })
})

type Tree = { readonly script: string; readonly leafVersion: number } | readonly [Tree, Tree]
interface TaprootVectors {
  readonly scriptPubKey: readonly {
    readonly given: { readonly internalPubkey: string; readonly scriptTree: Tree | null }
    readonly intermediary: { readonly merkleRoot: string | null; readonly tweak: string }
    readonly expected: { readonly scriptPubKey: string }
  }[]
  readonly keyPathSpending: readonly {
    readonly given: {
      readonly rawUnsignedTx: string
      readonly utxosSpent: readonly { readonly scriptPubKey: string; readonly amountSats: number }[]
    }
    readonly inputSpending: readonly {
      readonly given: {
        readonly txinIndex: number
        readonly internalPrivkey: string
        readonly merkleRoot: string | null
        readonly hashType: number
      }
      readonly intermediary: { readonly tweakedPrivkey: string; readonly sigHash: string }
    }[]
  }[]
}
const taproot = vectors<TaprootVectors>('bip341_wallet_vectors.json')

describe.skipIf(taproot === undefined)(`the vectors of BIP341 ${ifPresent}`, () => {
  test.each(numbered(taproot?.scriptPubKey, 7))('derives output %d from its tree', (_, vector) => {
    const { internalPubkey, scriptTree } = vector.given
    const root = scriptTree === null ? undefined : rootOf(scriptTree)
    const tweak = taprootTweak(bytes(internalPubkey), root)
    expect(hex(root) ?? null).toBe(vector.intermediary.merkleRoot)
    expect(hex(tweak)).toBe(vector.intermediary.tweak)
    const key = curve.tweakPublicKey(bytes(internalPubkey), tweak)?.publicKey
    expect(`5120${hex(key)}`).toBe(vector.expected.scriptPubKey)
  })

  test.each(numbered(taproot?.keyPathSpending, 1))(
    'computes the digests of key-path spends',
    (_, { given, ...vector }) => {
      const transaction = decodeTransaction(bytes(given.rawUnsignedTx))
      const spent = given.utxosSpent.map(({ scriptPubKey, amountSats }) => ({
        lockingScript: bytes(scriptPubKey),
        value: amountSats,
      }))
      const shared = new SharedHashes(transaction, spent)
      const byKey = { annex: undefined, leaf: undefined }
      for (const { given, intermediary } of vector.inputSpending) {
        const coin = spent[given.txinIndex] as (typeof spent)[number]
        const { txinIndex, hashType } = given
        const digest = taprootSighash(transaction, txinIndex, coin, hashType, byKey, shared)
        expect(hex(digest)).toBe(intermediary.sigHash)
        const root = given.merkleRoot === null ? undefined : bytes(given.merkleRoot)
        const key = taprootPrivateKey(bytes(given.internalPrivkey), root)
        expect(hex(key)).toBe(intermediary.tweakedPrivkey)
      }
    },
  )
})

function rootOf(tree: Tree): Uint8Array {
  return 'script' in tree
    ? hashOfLeaf(bytes(tree.script), tree.leafVersion)
    : hashOfBranch(rootOf(tree[0]), rootOf(tree[1]))
}
