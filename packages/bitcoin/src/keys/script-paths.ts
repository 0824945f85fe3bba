/** Spends a coin by a script that its descriptor explains: P2WSH miniscript, or a leaf of a taproot tree. */

import { finalSequence, type Transaction, type TransactionInput } from '@quorate/bitcoin-rules'
import { pushOf } from '@quorate/bitcoin-rules/script'
import { toHex } from '@quorate/protocol-api'
import type {
  Satisfaction,
  ScriptPath,
  Secrets,
  SigningData,
  Solution,
} from './spending-conditions.ts'

/** Lock times from here on are in seconds, not blocks. */
const lockTimeThreshold = 500_000_000
/** The parts of a sequence number (BIP68). */
const sequenceBits = { disabled: 2 ** 31, inSeconds: 2 ** 22, value: 0xffff } as const

/** The smallest satisfaction that the secrets and the transaction's time locks allow, if there is one. */
export function satisfactionByScript(
  transaction: Transaction,
  index: number,
  known: SigningData,
  secretsFor: (path: ScriptPath) => Secrets,
): Satisfaction | undefined {
  const isUnlocked = (solution: Solution) => meetsTimeLocks(transaction, index, solution)
  return satisfactionsOf(known, (path) => path.solve(secretsFor(path)).filter(isUnlocked))[0]
}

/** A placeholder of the maximum size, for estimating fees. */
export function maxSatisfactionByScript(known: SigningData): Satisfaction | undefined {
  return satisfactionsOf(known, (path) => {
    const signature = new Uint8Array(path.controlBlock ? 64 : 72)
    const signatures = new Map(path.publicKeys.map((key) => [toHex(key), signature]))
    return path.solve({ signatures, preimageOf: () => new Uint8Array(32) })
  }).at(-1)
}

/** The smallest first. */
function satisfactionsOf(
  { paths = [], redeemScript }: SigningData,
  solve: (path: ScriptPath) => Solution[],
): Satisfaction[] {
  const unlockingScript = redeemScript ? pushOf(redeemScript) : new Uint8Array(0)
  const sizeOf = ({ witness }: Satisfaction) =>
    witness.reduce((sum, { length }) => sum + length + 1, 0)
  return paths
    .flatMap((path) => {
      const ending = path.controlBlock ? [path.script, path.controlBlock] : [path.script]
      return solve(path).map(({ stack }) => ({ unlockingScript, witness: [...stack, ...ending] }))
    })
    .sort((one, other) => sizeOf(one) - sizeOf(other))
}

/** The comparisons of OP_CHECKLOCKTIMEVERIFY (BIP65) and OP_CHECKSEQUENCEVERIFY (BIP112). */
function meetsTimeLocks(transaction: Transaction, index: number, wanted: Solution): boolean {
  const { sequence } = transaction.inputs[index] as TransactionInput
  const { lockTime, version } = transaction
  const { disabled, inSeconds, value } = sequenceBits
  const isLateEnough =
    wanted.lockTime === undefined ||
    (sequence !== finalSequence &&
      lockTime >= wanted.lockTime &&
      lockTime < lockTimeThreshold === wanted.lockTime < lockTimeThreshold)
  const isOldEnough =
    wanted.sequence === undefined ||
    (version >= 2 &&
      sequence < disabled &&
      (sequence & inSeconds) === (wanted.sequence & inSeconds) &&
      (sequence & value) >= (wanted.sequence & value))
  return isLateEnough && isOldEnough
}
