import {
  checkTransactionAlone,
  decodeTransaction,
  type Transaction,
  type TransactionOutput,
} from '@quorate/bitcoin-rules'
import { mempoolScriptFlags, type ScriptFlag, scriptVerifier } from '@quorate/bitcoin-rules/script'
import { ifPresent } from '@quorate/primitives/testing/outside-data'
import { describe, expect, test } from 'vitest'
import { curve } from '../keys/curve.ts'
import { cases, numbered } from './testing/reference-vectors.ts'
import { scriptOf } from './testing/script-text.ts'

/** Each transaction is verified under many flag sets, which check the same signatures repeatedly. */
const answers = new Map<string, boolean>()
const verify = scriptVerifier({
  ...curve,
  verifyEcdsa: (...asked) => {
    const key = asked.map((bytes) => Buffer.from(bytes).toString('hex')).join()
    const answer = answers.get(key) ?? curve.verifyEcdsa(...asked)
    answers.set(key, answer)
    return answer
  },
})
const allFlags: ReadonlySet<ScriptFlag> = new Set([...mempoolScriptFlags, 'SIGPUSHONLY'])

/** [[[id, index, scriptPubKey, satoshis?]...], transaction, flags] */
type Case = readonly [(readonly [string, number, string, number?])[], string, string]

const valid = cases('tx_valid.json') as readonly Case[] | undefined
const invalid = cases('tx_invalid.json') as readonly Case[] | undefined

describe.skipIf(valid === undefined)(`Bitcoin Core's valid transactions ${ifPresent}`, () => {
  test.each(numbered(valid, 121))('%d', (_, [coins, hex, excluded]) => {
    const transaction = decodeTransaction(Buffer.from(hex, 'hex'))
    const left = flagsOf(excluded)
    const flags = new Set([...allFlags].filter((flag) => !left.has(flag)))
    expect(checkTransactionAlone(transaction)).toBeUndefined()
    expect(isAccepted(transaction, coins, withoutDependents(flags))).toBe(true)
    // A transaction that is valid under all flags stays valid under fewer.
    for (const flag of flags) {
      const fewer = new Set([...flags].filter((each) => each !== flag))
      expect(isAccepted(transaction, coins, withoutDependents(fewer)), `without ${flag}`).toBe(true)
    }
    // The excluded flags are the ones that the transaction violates.
    for (const flag of left) {
      const more = withDependences(new Set([...flags, flag]))
      expect(isAccepted(transaction, coins, more), `with ${flag}`).toBe(false)
    }
  })
})

describe.skipIf(invalid === undefined)(`Bitcoin Core's invalid transactions ${ifPresent}`, () => {
  test.each(numbered(invalid, 93))('%d', (_, [coins, hex, demanded]) => {
    const transaction = decodeTransaction(Buffer.from(hex, 'hex'))
    const broken = checkTransactionAlone(transaction)
    if (demanded === 'BADTX') return expect(broken).toBeDefined()
    expect(broken).toBeUndefined()
    const flags = flagsOf(demanded)
    expect(isAccepted(transaction, coins, withDependences(flags))).toBe(false)
    // A transaction that is invalid under some flags stays invalid under more.
    for (const flag of allFlags) {
      const more = withDependences(new Set([...flags, flag]))
      expect(isAccepted(transaction, coins, more), `with ${flag}`).toBe(false)
    }
  })
})

function isAccepted(
  transaction: Transaction,
  coins: Case[0],
  flags: ReadonlySet<ScriptFlag>,
): boolean {
  const outputs = new Map(
    coins.map(([id, index, script, value = 0]): [string, TransactionOutput] => [
      `${id}:${index >>> 0}`,
      { value, lockingScript: scriptOf(script) },
    ]),
  )
  const spent = transaction.spends.map((outpoint) => outputs.get(outpoint) as TransactionOutput)
  return verify(transaction, spent, flags) === undefined
}

function flagsOf(text: string): Set<ScriptFlag> {
  return new Set(text === 'NONE' || text === '' ? [] : (text.split(',') as ScriptFlag[]))
}

/** WITNESS requires P2SH, and CLEANSTACK requires WITNESS. */
function withDependences(flags: Set<ScriptFlag>): Set<ScriptFlag> {
  if (flags.has('CLEANSTACK')) flags.add('WITNESS')
  return flags.has('WITNESS') ? flags.add('P2SH') : flags
}

function withoutDependents(flags: Set<ScriptFlag>): Set<ScriptFlag> {
  if (!flags.has('P2SH')) flags.delete('WITNESS')
  if (!flags.has('WITNESS')) flags.delete('CLEANSTACK')
  return flags
}
