import { inColumns } from '@quorate/reports/output/text-layout'
import type { ChainRules } from '@quorate/user-chains/declaration'
import { chanceText } from '@quorate/user-chains/double-spend/chance-text'
import { studyPayments } from '@quorate/user-chains/double-spend/payment-study'
import { Rules } from '@quorate/user-chains/rules'
import { expect, test } from 'vitest'
import { type Chance, paymentsAnswer, paymentsRows, paymentsTable } from './payments-report.ts'
import { paymentsSection } from './payments-section.ts'

const study = (rules: ChainRules) =>
  studyPayments(new Rules(rules, 4, { intervalMs: 10_000 }), 1, {
    hashShares: [0.1, 0.2, 0.75],
    blocks: 30_000,
  })

test.each<[string, ChainRules, RegExp]>([
  ['the default', {}, /With 20%, it undoes a final block with a chance of 2\.\d%\.$/],
  [
    'shallow',
    { final: (head) => head.parent },
    /With 10%, it undoes a final block with a chance of 5\.\d%\.$/,
  ],
  [
    'deep',
    { final: (head) => head.ancestor(19) },
    /With 75%, it undoes a final block with a chance of >9\d%\.$/,
  ],
  ['absent', { final: () => undefined }, /No block became final in 6,132 blocks\.$/],
])('the answer if final is %s', (_, rules, ending) => {
  const answer = paymentsAnswer(study(rules))
  expect(answer).toMatch(
    /^With 10% .* the best attack that we found .* below 0\.1% after 6 confirmations\./,
  )
  expect(answer).toMatch(ending)
})

test('a checkpoint has a split, and bounds instead of zeros, within 80 columns', () => {
  const payments = study({
    head: (current, added) =>
      added.work > current.work && current.height - current.commonAncestor(added).height < 10
        ? added
        : current,
    final: (head) => head.ancestor(9),
  })
  expect(paymentsAnswer(payments)).toMatch(
    /No attack that we tried undid a final block within 530 blocks \(with 75%, .*\)\. An attacker with 20% can split the nodes/,
  )
  const table = paymentsTable(payments)
  expect(table[0]).toEqual(['hash power', '1', '6', '12', '30', 'final', 'split'])
  for (const row of table.slice(1))
    for (const cell of row.slice(3, 6)) expect(cell).toMatch(/^<.*[1-9]/)
  for (const line of inColumns(table.map((row) => ['', ...row])).split('\n'))
    expect(line.length).toBeLessThanOrEqual(80)
  expect(new Map(paymentsRows(payments)).get('the attack')).toContain(
    'A race ends after 530 blocks',
  )
  expect(paymentsSection(payments).content).toMatch(/<polyline.*>depth 12</s)
})

test.each([
  [{ value: 0.000_591, low: 0.000_5, high: 0.000_7 }, '0.059%'],
  [{ value: null, low: 0, high: 0.014_01 }, '<1.5%'],
  [{ value: 1e-9, low: 0, high: 2e-9 }, '<0.0001%'],
  [{ value: 0.001, low: 0, high: 0.02 }, '<2%'],
  [{ value: 1, low: 0.926, high: 1 }, '>92%'],
])('%o is shown as %s', (chance, text) => {
  expect(chanceText(chance)).toBe(text)
})

test('an upper bound above the risk is not taken to mean that a payment is unsafe', () => {
  const payments = study({})
  const answerWith = (chance: Chance) =>
    paymentsAnswer({
      ...payments,
      attackers: payments.attackers.map((one) => ({
        ...one,
        byDepth: one.byDepth.map(() => chance),
      })),
    })
  expect(answerWith({ value: null, low: 0, high: 0.02 })).toMatch(
    /^The races could not decide .* at most 2%\./,
  )
  expect(answerWith({ value: 0.02, low: 0.019, high: 0.021 })).toMatch(
    /^Yes, at every depth that was tried/,
  )
})

test('a checkpoint in the rule valid has a split too', () => {
  const { attackers } = study({
    valid({ parent }, { children }) {
      let block = children(parent)[0]
      for (let depth = 1; block && depth < 3; depth += 1) block = children(block)[0]
      return block === undefined
    },
  })
  expect(attackers.map(({ split }) => split.low > 0.001)).toEqual([true, true, true])
})
