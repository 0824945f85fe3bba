import { expect, test } from 'vitest'
import { decidedModels } from './isolation-levels.ts'
import { concurrent } from './testing/notation.ts'
import { checkTransactions } from './transaction-checker.ts'

const check = (transactions: readonly string[], model: string) =>
  checkTransactions(concurrent(...transactions), { consistencyModels: [model] })

test.each([
  [['ax1 ry rx', 'rx[1]'], 'T2 appended 1 to key x, but then read key x as [].'],
  [['ax1 ax2 rx[1]'], 'T1 appended 2 to key x, but then read key x as [1].'],
  [['ax1 rx[1] ax2 rx[2]'], 'T1 appended 1 to key x, but then read key x as [2].'],
  [['ax1 rx[21] rx[2]', 'ax2'], 'T2 appended 1 to key x, but then read key x as [2].'],
  [['wx1 rx'], 'T1 wrote 1 to key x, but then read key x as nil.'],
  [['wx1 wx2 rx1'], 'T1 wrote 2 to key x, but then read key x as 1.'],
  [['wx1 rx1 rx2', 'wx2'], 'T2 wrote 1 to key x, but then read key x as 2.'],
])('%j misses its own write, which violates every model', (transactions, explanation) => {
  for (const model of [...decidedModels, 'monotonic-view', 'update-serializable']) {
    const { verdict, anomalies } = check(transactions, model)
    expect(verdict, model).toBe('violated')
    expect(anomalies.find(({ type }) => type === 'missed-own-write')).toMatchObject({
      isForbidden: true,
      examples: [{ explanation }],
    })
    expect(anomalies.map(({ type }) => type)).toContain('internal')
  }
})

test.each([
  [['rx rx[1]', 'ax1'], 'read-committed'],
  [['rx ax2 rx[12]', 'ax1'], 'read-committed'],
  [['ax2 rx[2] rx[21]', 'ax1'], 'read-uncommitted'],
  [['rx1 rx2 wx3 rx3', 'wx1', 'wx2'], 'read-committed'],
])('the changed read of %j satisfies %s, but not repeatable-read', (transactions, model) => {
  expect(check(transactions, model).verdict).toBe('held')
  expect(check(transactions, 'repeatable-read').anomalies).toContainEqual(
    expect.objectContaining({ type: 'internal', isForbidden: true }),
  )
})

test('the reads of a transaction that did not commit prove nothing', () => {
  const transactions = ['fail: ax1 rx', 'info: ax2 rx', 'rx[2]']
  expect(check(transactions, 'serializable').anomalies).toEqual([])
})
