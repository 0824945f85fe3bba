import { Transaction, type TransactionInput, type TransactionOutput } from '@quorate/bitcoin-rules'
import { op } from '@quorate/bitcoin-rules/script'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { outputScript } from '../keys/output-scripts.ts'
import { keyPairOf } from '../keys/private-key.ts'
import { signed } from '../keys/signing.ts'
import { RegtestNode } from '../node/regtest-node.ts'
import { scriptHashOf } from '../node/script-hash.ts'
import { rejectReasonOf } from './rejection.ts'

const key = keyPairOf(new Uint8Array(32).fill(1))
const payTo = outputScript('bech32', key.publicKey)
const worth = 5_000_000_000

describe('a node rejects a payment with the same reason as Bitcoin Core', () => {
  const node = new RegtestNode({ seed: 'reasons', time: 1_800_000_000 })
  let coin: { readonly previousId: string; readonly previousIndex: number }

  beforeAll(() => {
    node.start()
    for (let height = 1; height <= 101; height += 1) node.mine({ payTo })
    const paid = node.unspent(scriptHashOf(payTo))[0]
    coin = { previousId: paid?.id ?? '', previousIndex: 0 }
  })
  afterAll(() => node.stop())

  interface Changes {
    readonly version?: number
    readonly lockTime?: number
    readonly input?: Partial<TransactionInput>
    readonly output?: Partial<TransactionOutput>
    readonly unsigned?: boolean
  }

  function reason({
    version = 2,
    lockTime = 0,
    input,
    output,
    unsigned,
  }: Changes): string | undefined {
    const transaction = new Transaction({
      version,
      inputs: [
        {
          ...coin,
          unlockingScript: new Uint8Array(0),
          sequence: 0xffff_fffd,
          witness: [],
          ...input,
        },
      ],
      outputs: [{ value: worth - 1_000, lockingScript: payTo, ...output }],
      lockTime,
    })
    const spent = [{ value: worth, lockingScript: payTo }]
    const [tried] = node.tryOut([
      signed(transaction, spent, () => (unsigned ? undefined : { keys: [key] })),
    ])
    return typeof tried === 'object' ? rejectReasonOf(tried) : undefined
  }

  test.each([
    [undefined, {}],
    ['version', { version: 4 }],
    ['non-final', { lockTime: 200 }],
    ['non-BIP68-final', { input: { sequence: 200 } }],
    ['bad-txns-inputs-missingorspent', { input: { previousIndex: 7 } }],
    ['scriptpubkey', { output: { lockingScript: Uint8Array.of(op[1]) } }],
    ['tx-size-small', { output: { lockingScript: Uint8Array.of(op.RETURN) } }],
    ['dust', { output: { value: 293 } }],
    ['min relay fee not met', { output: { value: worth } }],
    ['bad-txns-in-belowout', { output: { value: worth + 1 } }],
    ['mempool-script-verify-flag-failed (Witness program hash mismatch)', { unsigned: true }],
  ] satisfies [string | undefined, Changes][])('%s: %o', (expected, changes) => {
    expect(reason(changes)).toBe(expected)
  })
})
