import { nullIdentifier, nullIndex, Transaction } from '@quorate/bitcoin-rules'
import {
  hashOfLeaf,
  type ScriptFlag,
  scriptVerifier,
  type TweakedKey,
  taprootTweak,
} from '@quorate/bitcoin-rules/script'
import { ifPresent } from '@quorate/primitives/testing/outside-data'
import { describe, expect, test } from 'vitest'
import { curve } from '../keys/curve.ts'
import { cases } from './testing/reference-vectors.ts'
import { scriptOf } from './testing/script-text.ts'

const verify = scriptVerifier(curve)

/**
 * A public key whose private key nobody knows (BIP341): the vectors' taproot outputs use it as the internal
 * key.
 */
const nobody = Buffer.from(
  '50929b74c1a04954b78b4b6035e97a5e078a5a0f28ec96d547bfee9ace803ac0',
  'hex',
)

/** `script_tests.json`: [[witness..., coins]?, scriptSig, scriptPubKey, flags, result, comment?] */
const scriptCases = cases('script_tests.json')?.filter(({ length }) => length >= 4)

describe.skipIf(scriptCases === undefined)(`Bitcoin Core's script tests ${ifPresent}`, () => {
  test("all match Bitcoin Core's result and error", () => {
    const disagreements = (scriptCases ?? []).flatMap((line) => {
      const hasWitness = Array.isArray(line[0])
      const [unlocking, locking, flags, expected] = (hasWitness ? line.slice(1) : line) as string[]
      const witnessed = hasWitness ? (line[0] as (string | number)[]) : [0]
      const found = resultOf(witnessed, unlocking ?? '', locking ?? '', flags ?? '')
      return found === expected ? [] : [{ line, found }]
    })
    expect(disagreements).toEqual([])
    expect(scriptCases?.length).toBeGreaterThan(1_000)
  })
})

function resultOf(
  witnessed: readonly (string | number)[],
  unlocking: string,
  locking: string,
  flags: string,
): string {
  const coins = witnessed.at(-1) as number
  const { witness, outputKey } = witnessOf(witnessed.slice(0, -1) as string[])
  const scriptPubKey = scriptOf(
    locking.replace('#TAPROOTOUTPUT#', () => `0x${Buffer.from(outputKey).toString('hex')}`),
  )
  const value = Math.round(coins * 1e8)
  const funding = transactionOf(
    { previousId: nullIdentifier, previousIndex: nullIndex },
    Uint8Array.of(0, 0),
    [],
    { value, lockingScript: scriptPubKey },
  )
  const spending = transactionOf(
    { previousId: funding.id, previousIndex: 0 },
    scriptOf(unlocking),
    witness,
    { value, lockingScript: new Uint8Array(0) },
  )
  return verify(spending, funding.outputs, flagsOf(flags))?.reason ?? 'OK'
}

/** CLEANSTACK requires the P2SH and WITNESS flags. */
function flagsOf(text: string): ReadonlySet<ScriptFlag> {
  const flags = new Set(text.split(',') as ScriptFlag[])
  return flags.has('CLEANSTACK') ? flags.add('P2SH').add('WITNESS') : flags
}

/**
 * `#SCRIPT#` is a tapscript in text form, and `#CONTROLBLOCK#` proves that it is the only one of its output.
 */
function witnessOf(items: readonly string[]): { witness: Uint8Array[]; outputKey: Uint8Array } {
  const witness: Uint8Array[] = []
  let tweaked: TweakedKey | undefined
  for (const item of items) {
    if (item.startsWith('#SCRIPT#')) {
      witness.push(scriptOf(item.slice(8)))
    } else if (item === '#CONTROLBLOCK#') {
      const leaf = hashOfLeaf(witness.at(-1) as Uint8Array)
      tweaked = curve.tweakPublicKey(nobody, taprootTweak(nobody, leaf)) as TweakedKey
      witness.push(Buffer.concat([Uint8Array.of(0xc0 + Number(tweaked.isOdd)), nobody]))
    } else {
      witness.push(Buffer.from(item, 'hex'))
    }
  }
  return { witness, outputKey: tweaked?.publicKey ?? new Uint8Array(0) }
}

function transactionOf(
  outpoint: { previousId: string; previousIndex: number },
  scriptSig: Uint8Array,
  witness: readonly Uint8Array[],
  output: { value: number; lockingScript: Uint8Array },
): Transaction {
  return new Transaction({
    version: 1,
    inputs: [{ ...outpoint, unlockingScript: scriptSig, sequence: 0xffff_ffff, witness }],
    outputs: [output],
    lockTime: 0,
  })
}
