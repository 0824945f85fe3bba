import { describe, expect, test } from 'vitest'
import { type TransactionModel, transactionModels } from './report.ts'
import { type Behaviour, simulatedHistory } from './testing/simulated-database.ts'
import { checkTransactions, type TransactionOptions } from './transaction-checker.ts'

function check(behaviour: Behaviour, model: TransactionModel, options: TransactionOptions = {}) {
  const history = simulatedHistory({
    behaviour,
    model,
    transactions: 2000,
    seed: 1,
    timeoutProbability: 0.02,
  })
  const report = checkTransactions(history, options)
  return { ...report, types: report.anomalies.map(({ type }) => type) }
}

describe.each(transactionModels)('a simulated database with %s', (model) => {
  test('has no anomaly if it runs each transaction at once, whatever is assumed', () => {
    const options = { wfrKeys: true, sequentialKeys: true, linearizableKeys: true }
    expect(check('strict-serializable', model)).toMatchObject({ verdict: 'held', types: [] })
    expect(check('strict-serializable', model, options)).toMatchObject({
      verdict: 'held',
      types: [],
    })
  })

  test.each([
    ['snapshot-isolation', 'strong-snapshot-isolation', ['G2-item']],
    ['read-committed', 'strong-read-committed', ['lost-update', 'G-single', 'internal']],
    ['dirty-reads', 'strong-read-uncommitted', ['G1a', 'G1b', 'G1c']],
    ['stale-replica', 'serializable', ['G-single-process']],
    ['stale-replica-with-sessions', 'strong-session-serializable', ['G-single-realtime']],
    ['early-acknowledgements', 'serializable', ['G-single-process']],
  ] as const)('and %s is %s, but has %j', (behaviour, level, types) => {
    const report = check(behaviour, model)
    expect(report.verdict).toBe('violated')
    // If reads of a list disagree, its version order is unknown, so no level can be proved.
    const isUnknown = behaviour === 'dirty-reads' && model === 'list-append'
    expect(report.levels[level]).toBe(isUnknown ? 'inconclusive' : 'held')
    expect(report.types).toEqual(expect.arrayContaining([...types]))
  })

  test('and no locks has G0', () => {
    const report = check('no-locks', model, { wfrKeys: true })
    expect(report.types).toContain('G0')
    expect(report.levels['read-uncommitted']).toBe('violated')
  })
})

test('writes that are applied after their acknowledgement give write cycles in time', () => {
  const { types } = check('early-acknowledgements', 'list-append')
  expect(types).toEqual(expect.arrayContaining(['G0-process', 'G0-realtime', 'G1c-process']))
})

test.each(['snapshot-isolation', 'read-committed', 'stale-replica', 'no-locks'] as const)(
  'the verdicts on %s do not depend on the limit of the search',
  (behaviour) => {
    const limited = check(behaviour, 'list-append', {
      maxStepsPerTransaction: 0,
      consistencyModels: ['consistent-view'],
    })
    expect(limited.levels).toEqual(check(behaviour, 'list-append').levels)
    expect(limited.notes.join()).toContain('reached its limit')
    for (const { transactions } of limited.anomalies.flatMap(({ examples }) => examples)) {
      expect(new Set(transactions.map(({ name }) => name)).size).toBe(transactions.length)
    }
  },
)
