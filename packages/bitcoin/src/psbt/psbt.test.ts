import { Transaction } from '@quorate/bitcoin-rules'
import { DecodeError, fromHex } from '@quorate/protocol-api'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { psbtView } from '../rpc/psbt-view.ts'
import { type Answer, someone, start, startFunded } from '../testing/started.ts'
import { inputOf } from '../wallet/funding.ts'
import { globalField, inputField, outputField } from './fields.ts'
import { decodePsbt, emptyPsbt, encodePsbt } from './psbt.ts'

const point = '0279be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798'
const hash = '11'.repeat(32)

/** A PSBT with one input, one output and this field, all in hex. */
function withField(map: 'global' | 'input' | 'output', key: string, value: string): string {
  const outputs = [{ value: 1, lockingScript: Uint8Array.of(0x51) }]
  const psbt = emptyPsbt(
    new Transaction({ version: 2, inputs: [inputOf(hash, 0)], outputs, lockTime: 0 }),
  )
  const fields = { global: psbt.global, input: psbt.inputs[0], output: psbt.outputs[0] }[map]
  fields?.set(key, fromHex(value))
  return encodePsbt(psbt)
}

test.for([
  ['global', 'fb', '02000000', 'Unsupported version number'],
  ['global', `01${point}`, '00000000', 'expected size for the type global xpub'],
  ['input', '03ff', '01000000', 'Sighash type key is more than one byte type'],
  ['input', '03', '0100000000', 'Size of value was not the stated size'],
  ['input', `02${point}`, '300001', 'Signature is not a valid encoding'],
  ['input', `0605${hash}`, '00000000', 'Invalid pubkey'],
  ['input', `06${point}`, '0000000000', 'Invalid length for HD key path'],
  ['input', '13', hash, 'shorter than 64 bytes'],
  ['input', `15${point}00`, '51c0', 'control block size is not valid'],
  ['input', `16${hash}`, '0100000000', 'keypath has an invalid length'],
  ['output', '06', '01c00151', 'tree is malformed'],
  ['output', '06', '00c0015100c00151', 'tree is malformed'],
  ['output', `08${point}`, hash, 'not a multiple of 33'],
] as const)('a malformed field is refused: %s %s %s', ([map, key, value, message]) => {
  expect(() => decodePsbt(withField(map, key, value))).toThrow(message)
})

test.for([
  ['input', `0b${hash}`, 'ff', { sha256_preimages: { [hash]: 'ff' } }],
  [
    'input',
    `15${point}`,
    '51c0',
    { taproot_scripts: [{ script: '51', leaf_ver: 0xc0, control_blocks: [point] }] },
  ],
  ['input', 'fc01aa07', 'ff', { proprietary: [{ identifier: 'aa', subtype: 7, value: 'ff' }] }],
  [
    'output',
    '06',
    '01c0015101c00152',
    {
      taproot_tree: [
        { depth: 1, script: '51' },
        { depth: 1, script: '52' },
      ],
    },
  ],
  ['output', 'f0aa', 'ff', { unknown: { f0aa: 'ff' } }],
] as const)('a field is shown by its name: %s %s', ([map, key, value, shown]) => {
  expect(psbtView(decodePsbt(withField(map, key, value)))).toMatchObject({ [`${map}s`]: [shown] })
})

test('a PSBT with any field is refused, or can be shown and encodes to the same bytes', () => {
  const types = [
    globalField.xpub,
    globalField.version,
    ...Object.values(inputField),
    ...Object.values(outputField),
  ]
  const hex = fc
    .array(fc.constantFrom('00', '01', 'c0', 'fd', '00000000', hash, point), { maxLength: 3 })
    .map((parts) => parts.join(''))
  const map = fc.constantFrom('global', 'input', 'output')
  fc.assert(
    fc.property(map, fc.constantFrom(...types), hex, hex, (where, type, keyData, value) => {
      const text = withField(where, type + keyData, value)
      let psbt: ReturnType<typeof decodePsbt>
      try {
        psbt = decodePsbt(text)
      } catch (error) {
        if (error instanceof DecodeError) return
        throw error
      }
      expect(psbtView(psbt)).toHaveProperty('tx')
      expect(encodePsbt(psbt)).toBe(text)
    }),
    { numRuns: 500 },
  )
})

test.for([
  [true, ['non_witness_utxo', 'witness_utxo']],
  [false, ['witness_utxo']],
] as const)(
  'with txindex %s, utxoupdatepsbt adds %j for a confirmed coin',
  async ([txindex, fields]) => {
    const regtest = await start({ features: { txindex } })
    const txid = await regtest.faucet(someone, 9_000)
    await regtest.mine()
    const psbt = await regtest.rpc('createpsbt', [{ txid, vout: 0 }], { [someone]: 0.00008 })
    const { inputs } = await regtest.rpc<{ inputs: object[] }>(
      'decodepsbt',
      await regtest.rpc('utxoupdatepsbt', psbt),
    )
    expect(Object.keys(inputs[0] ?? {}).sort()).toEqual(fields)
  },
)

test('an input is not finalized with a signature of another sighash type than it names', async () => {
  const regtest = await startFunded()
  const funded = await regtest.rpc<Answer>('walletcreatefundedpsbt', [], { [someone]: 1 })
  const { psbt } = await regtest.rpc<Answer>(
    'walletprocesspsbt',
    funded.psbt,
    true,
    'NONE',
    true,
    false,
  )
  expect(await regtest.rpc('finalizepsbt', psbt)).toMatchObject({ complete: true })
  const changed = decodePsbt(psbt)
  changed.inputs[0]?.set(inputField.sighashType, Uint8Array.of(1, 0, 0, 0))
  expect(await regtest.rpc('finalizepsbt', encodePsbt(changed))).toMatchObject({ complete: false })
})
