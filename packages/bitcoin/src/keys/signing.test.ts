import {
  decodeTransaction,
  encodeTransaction,
  Transaction,
  type TransactionOutput,
} from '@quorate/bitcoin-rules'
import { mempoolScriptFlags, scriptVerifier } from '@quorate/bitcoin-rules/script'
import { describe, expect, test } from 'vitest'
import { curve } from './curve.ts'
import { addressTypes, outputScript } from './output-scripts.ts'
import { keyPairOf } from './private-key.ts'
import { signed } from './signing.ts'

const bytes = (hex: string) => new Uint8Array(Buffer.from(hex, 'hex'))

function signedBy(
  unsigned: string,
  coins: readonly (readonly [script: string, value: number, privateKey: string])[],
): string {
  const outputs = coins.map(([script, value]) => ({ lockingScript: bytes(script), value }))
  const keys = new Map(coins.map(([script, , key]) => [script, { keys: [keyPairOf(bytes(key))] }]))
  const keyOf = (script: Uint8Array) => keys.get(Buffer.from(script).toString('hex'))
  const transaction = signed(decodeTransaction(bytes(unsigned)), outputs, keyOf)
  return Buffer.from(encodeTransaction(transaction)).toString('hex')
}

describe('the BIP143 examples, byte for byte', () => {
  test('native P2WPKH and P2PK', () => {
    const found = signedBy(
      '0100000002fff7f7881a8099afa6940d42d1e7f6362bec38171ea3edf433541db4e4ad969f0000000000eeffffffef51e1b804cc89d182d279655c3aa89e815b1b309fe287d9b2b55d57b90ec68a0100000000ffffffff02202cb206000000001976a9148280b37df378db99f66f85c95a783a76ac7a6d5988ac9093510d000000001976a9143bde42dbee7e4dbe6a21b2d50ce2f0167faa815988ac11000000',
      [
        [
          '2103c9f4836b9a4f77fc0d81f7bcb01b7f1b35916864b9476c241ce9fc198bd25432ac',
          625_000_000,
          'bbc27228ddcb9209d7fd6f36b02f7dfa6252af40bb2f1cbc7a557da8027ff866',
        ],
        [
          '00141d0f172a0ecb48aee1be1f2687d2963ae33f71a1',
          600_000_000,
          '619c335025c7f4012e556c2a58b2506e30b8511b53ade95ea316fd8c3286feb9',
        ],
      ],
    )
    expect(found).toBe(
      '01000000000102fff7f7881a8099afa6940d42d1e7f6362bec38171ea3edf433541db4e4ad969f00000000494830450221008b9d1dc26ba6a9cb62127b02742fa9d754cd3bebf337f7a55d114c8e5cdd30be022040529b194ba3f9281a99f2b1c0a19c0489bc22ede944ccf4ecbab4cc618ef3ed01eeffffffef51e1b804cc89d182d279655c3aa89e815b1b309fe287d9b2b55d57b90ec68a0100000000ffffffff02202cb206000000001976a9148280b37df378db99f66f85c95a783a76ac7a6d5988ac9093510d000000001976a9143bde42dbee7e4dbe6a21b2d50ce2f0167faa815988ac000247304402203609e17b84f6a7d30c80bfa610b5b4542f32a8a0d5447a12fb1366d7f01cc44a0220573a954c4518331561406f90300e8f3358f51928d43c212a8caed02de67eebee0121025476c2e83188368da1ff3e292e7acafcdb3566bb0ad253f62fc70f07aeee635711000000',
    )
  })

  test('P2SH-P2WPKH', () => {
    const found = signedBy(
      '0100000001db6b1b20aa0fd7b23880be2ecbd4a98130974cf4748fb66092ac4d3ceb1a54770100000000feffffff02b8b4eb0b000000001976a914a457b684d7f0d539a46a45bbc043f35b59d0d96388ac0008af2f000000001976a914fd270b1ee6abcaea97fea7ad0402e8bd8ad6d77c88ac92040000',
      [
        [
          'a9144733f37cf4db86fbc2efed2500b4f4e49f31202387',
          1_000_000_000,
          'eb696a065ef48a2192da5b28b694f87544b30fae8327c4510137a922f32c6dcf',
        ],
      ],
    )
    expect(found).toBe(
      '01000000000101db6b1b20aa0fd7b23880be2ecbd4a98130974cf4748fb66092ac4d3ceb1a5477010000001716001479091972186c449eb1ded22b78e40d009bdf0089feffffff02b8b4eb0b000000001976a914a457b684d7f0d539a46a45bbc043f35b59d0d96388ac0008af2f000000001976a914fd270b1ee6abcaea97fea7ad0402e8bd8ad6d77c88ac02473044022047ac8e878352d3ebbde1c94ce3a10d057c24175747116f8288e5d794d12d482f0220217f36a485cae903c713331d877c1f64677e3622ad4010726870540656fe9dcb012103ad1d8e89212f0b92c74d23bb710c00662ad1470198ac48c43f7d6f93a2a2687392040000',
    )
  })
})

describe('coins of every address type', () => {
  const key = keyPairOf(bytes('11'.repeat(32)))
  const stranger = keyPairOf(bytes('22'.repeat(32)))
  const coins = addressTypes.map(
    (type, i): TransactionOutput => ({
      value: 1_000 + i,
      lockingScript: outputScript(type, key.publicKey),
    }),
  )
  const transaction = new Transaction({
    version: 2,
    inputs: coins.map((_, i) => ({
      previousId: 'ab'.repeat(32),
      previousIndex: i,
      unlockingScript: new Uint8Array(0),
      sequence: 0xffff_fffd,
      witness: [],
    })),
    outputs: [{ value: 3_000, lockingScript: outputScript('bech32m', stranger.publicKey) }],
    lockTime: 0,
  })
  const verify = scriptVerifier(curve)

  test('can be spent with their key, under the strictest script flags', () => {
    expect(
      verify(
        signed(transaction, coins, () => ({ keys: [key] })),
        coins,
        mempoolScriptFlags,
      ),
    ).toBeUndefined()
  })

  test.each([...addressTypes.entries()])(
    '%d: %s coins cannot be spent with another key',
    (inputIndex) => {
      const keyOf = (script: Uint8Array) => ({
        keys: [
          script === coins[inputIndex]?.lockingScript
            ? { ...key, privateKey: stranger.privateKey }
            : key,
        ],
      })
      expect(verify(signed(transaction, coins, keyOf), coins, mempoolScriptFlags)?.inputIndex).toBe(
        inputIndex,
      )
    },
  )

  test('an input without a known key is left unchanged', () => {
    expect(signed(transaction, coins, () => undefined).id).toBe(transaction.id)
  })
})
