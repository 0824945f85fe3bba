import { hash } from 'node:crypto'
import { Transaction, type TransactionOutput } from '@quorate/bitcoin-rules'
import { op, payToWitnessProgram } from '@quorate/bitcoin-rules/script'
import { onTestFinished } from 'vitest'
import { RegtestNode } from '../node/regtest-node.ts'
import { sumOf } from '../policy/fees.ts'
import type { MempoolPolicy } from '../policy/mempool-policy.ts'

const witnessScript = Uint8Array.of(op[1])
export const anyone = payToWitnessProgram({
  version: 0,
  program: hash('sha256', witnessScript, 'buffer'),
})

export type Output = readonly [transaction: Transaction, index: number]

interface Shape {
  readonly version?: number
  /** The number of outputs that share the value. */
  readonly count?: number
  /** Further outputs, after those. */
  readonly extra?: readonly TransactionOutput[]
}

/** Spends outputs that need no signature. With one input and one output, the size is 96 vB. */
export function spend(
  spent: readonly Output[],
  fee: number,
  { version = 2, count = 1, extra = [] }: Shape = {},
): Transaction {
  const coins = spent.map(([{ outputs }, index]) => outputs[index] as TransactionOutput)
  const value = Math.floor((sumOf(coins) - fee) / count)
  const inputs = spent.map(([{ id }, index]) => ({
    previousId: id,
    previousIndex: index,
    unlockingScript: new Uint8Array(0),
    sequence: 0xffff_ffff,
    witness: [witnessScript],
  }))
  const outputs = [...Array(count).fill({ value, lockingScript: anyone }), ...extra]
  return new Transaction({ version, inputs, outputs, lockTime: 0 })
}

/** An OP_RETURN output that makes a transaction larger. */
export function padding(bytes: number): TransactionOutput {
  return { value: 0, lockingScript: new Uint8Array(bytes).fill(op[1]).with(0, op.RETURN) }
}

/** A node that stops with the test, and a function that returns a new confirmed coin for `spend`. */
export function startSpendable(policy: Partial<MempoolPolicy> = {}) {
  const node = new RegtestNode({ seed: 'mempool', time: 1_800_000_000, policy })
  node.start()
  onTestFinished(() => node.stop())
  const [reward] = node.machine.bodyOf(node.mine({ payTo: anyone }))?.transactions ?? []
  for (let i = 0; i < 100; i += 1) node.mine({})
  const source = spend([[reward as Transaction, 0]], 0, { count: 10 })
  node.mine({ transactions: [source] })
  let used = 0
  return { node, coin: (): Output => [source, used++] }
}
