import { stripVTControlCharacters } from 'node:util'
import { answersOf } from '@quorate/incentives/job/answers'
import { incentivesPage } from '@quorate/incentives/job/incentives-page'
import type { IncentivesReport } from '@quorate/incentives/job/incentives-report'
import type { ChainViolation } from '@quorate/incentives/job/violations'
import { studyPayments } from '@quorate/user-chains/double-spend/payment-study'
import { studyPace } from '@quorate/user-chains/pace/study-pace'
import { Rules } from '@quorate/user-chains/rules'
import { longestChain } from '@quorate/user-chains/testing/fork-choices'
import { retargeting } from '@quorate/user-chains/testing/retargeting'
import { expect, test } from 'vitest'
import { answerText, limitsText } from './incentives-summary.ts'
import { detailsText } from './incentives-text.ts'

const attack = {
  explanation: 'The attacker withholds blocks.',
  scenario: { protocol: './chain.ts' },
  command: 'quorate run ./chain.ts',
  hashShare: 0.4,
}
const best = { value: 0.49, low: 0.48, high: 0.5, pays: true, explanation: attack.explanation }
const rules = new Rules({}, 4, { intervalMs: 10_000 })
const nothingFound: IncentivesReport = {
  schema: 'quorate.incentives/1',
  protocol: './chain.ts',
  gamma: 0,
  seed: 1,
  policy: null,
  budgetFactor: 1,
  pace: studyPace(rules, 1).pace,
  paceAttacks: { tried: 9, fastest: null, horizon: null },
  lessWork: null,
  doubleSpend: null,
  payments: studyPayments(rules, 1, { hashShares: [0.1, 0.2], blocks: 30_000 }),
  thresholds: { share: null, income: null },
  attacks: { share: null, income: null },
  settlingBlocks: 0,
  curve: [{ hashShare: 0.05, honest: 0.05, share: null, income: null }],
  violation: null,
  violations: [],
  unconfirmed: [],
  accepted: [],
  cutShort: [],
  unanswered: [],
  notTried: [],
  blocks: 1e6,
  wallSeconds: 1,
}
const violationOf = (
  failure: ChainViolation['failure'],
  question: ChainViolation['question'] = 'pace',
): ChainViolation => ({
  ...attack,
  failure,
  question,
  property: 'a property',
  message: 'it <broke>',
  fromHashShare: 0.2,
})

function textOf(change: Partial<IncentivesReport>, columns = 400, rest = detailsText): string {
  const report = { ...nothingFound, ...change }
  const answers = answersOf(report).map((answer) => `${answerText(answer, columns)}\n`)
  return stripVTControlCharacters(answers.join('') + rest(report, columns))
}
const linesOf = (text: string) => (text.split('\n\n')[0] as string).split('\n')

test('the report begins with three answers, in a line each', () => {
  expect(linesOf(textOf({}))).toEqual([
    expect.stringMatching(
      /^Does it keep its pace\? +Only while .* every 10 s, .* did not recover\. None of the 9 attacks that we tried /,
    ),
    expect.stringMatching(
      /^When does cheating pay\? +No attack that we tried pays, with up to 49%/,
    ),
    expect.stringMatching(/^Can a payment be undone\? +With 10% .* the best attack that we found /),
  ])
})

test('it gives the lowest threshold, and the gain of an attack only where it pays', () => {
  const text = textOf({
    thresholds: { share: 0.25, income: 0.33 },
    attacks: {
      share: { ...attack, revenue: 0.488, losesAt: 0.24 },
      income: { ...attack, revenue: 0.488, losesAt: null },
    },
    curve: [
      { hashShare: 0.4, honest: 0.4, share: best, income: { ...best, value: 0.3, pays: false } },
    ],
  })
  expect(linesOf(text)[1]).toContain(
    'The best attack that we found pays from 25% of the hash power (and loses at 24%).',
  )
  expect(text).toMatch(/^ +40% +40% +49\.00% \(\+2[23]%\) +no gain$/m)
})

test('it says if only the income grows, and if only one policy was tried', () => {
  const [pace, cheating] = linesOf(
    textOf({ thresholds: { share: 0.3, income: 0.0025 }, policy: 'mine' }, 400),
  )
  expect(pace).toContain('The time warp was not tried.')
  expect(cheating).toMatch(
    /income from 0\.25% .*the least that was tried.* grows from 30%\. Only the policy mine was tried\.$/,
  )
})

test.each([
  ['fast', 'pace', 0, 'makes the chain over ten times too fast'],
  ['stopped', 'pace', 0, 'stops the chain'],
  ['failed rule', 'cheating', 1, 'makes a rule fail'],
  ['split', 'payments', 2, 'splits the honest miners'],
] as const)('the failure %s is the answer to its question', (failure, question, index, words) => {
  const text = textOf({ violations: [violationOf(failure, question)] })
  expect(linesOf(text).filter((line) => line.includes('×'))).toEqual([linesOf(text)[index]])
  expect(linesOf(text)[index]).toContain(`× An attacker with 40% of the hash power ${words}`)
  expect(text).toContain('saw this from 20%')
})

test('if honest miners are far off too, the first answer names the rule before the attacker', () => {
  const steady = { ...nothingFound.pace.steady, outcome: 'off', meanIntervalMs: 68_000 } as const
  const text = textOf({ pace: { ...nothingFound.pace, steady }, violations: [violationOf('slow')] })
  expect(linesOf(text)[0]).toMatch(
    /the rule difficulty gives a block every 68 s.* An attacker with/,
  )
})

test('a failure that no run confirmed is neither a violation nor a yes', () => {
  const [pace] = linesOf(textOf({ unconfirmed: [violationOf('slow')] }))
  expect(pace).toMatch(/\? +… In the search, an attacker with 20% .* did not confirm that\.$/)
})

test('what valid accepts is a finding, unless it had no effect', () => {
  const text = textOf({
    accepted: [
      { kind: 'future', what: 'a late date', isHarmless: true },
      { kind: 'cited', what: 'a cited uncle', isHarmless: false },
    ],
  })
  expect(text.split('\n\n')[1]).toContain('It does not reject a cited uncle.')
  expect(text).toContain('The chain accepts a late date. That did no harm')
})

test('the report fits 80 columns, and its page keeps a message as text', () => {
  const change = { violations: [violationOf('split')], notTried: ['several attackers'] }
  for (const line of textOf(change, 80).split('\n')) expect(line.length).toBeLessThanOrEqual(80)
  const page = incentivesPage({ ...nothingFound, ...change })
  expect(page).toContain('it &lt;broke&gt;')
  expect(page).toContain('<li><p>several attackers</p></li>')
})

test('the table of revenues is only in the details', () => {
  const hasTable = (rest: typeof detailsText) => /^ +5% +5% /m.test(textOf({}, 400, rest))
  expect([detailsText, limitsText].map(hasTable)).toEqual([true, false])
})

const longCommand = `quorate run ./chain.ts${' --param attackTrail=1'.repeat(5)}`

test.each<[string, Partial<IncentivesReport>, string]>([
  ['no finding', {}, 'Add --details for each attack'],
  [
    'two violations',
    {
      violations: [
        { ...violationOf('slow'), command: longCommand },
        violationOf('split', 'payments'),
      ],
    },
    `withholds blocks. To see it: ${longCommand}`,
  ],
  ['a small budget', { cutShort: ['pace', 'payments'] }, 'The budget limited the answers'],
  [
    'a lax rule',
    { accepted: [{ kind: 'cited', what: 'a cited uncle', isHarmless: false }] },
    'It does not reject a cited uncle.',
  ],
])('with %s, the default report fits on one screen', (_, change, expected) => {
  const notTried = Array.from({ length: 8 }, (_, i) => `attack ${i} with several attackers at once`)
  const text = textOf({ ...change, notTried }, 80, limitsText).replace('npx ', '')
  const lines = text.trimEnd().split('\n')
  expect(lines.length).toBeLessThanOrEqual(16)
  expect(lines.filter((line) => line.length > 80 && line.trim() !== longCommand)).toEqual([])
  expect(text.replace(/\s+/g, ' ')).toContain(expected)
  expect(text).toContain('Not tried: attack 0')
})

test('no answer calls anything safe, and one that the budget prevented is inconclusive', () => {
  expect(textOf({})).not.toMatch(/\bsafe\b/i)
  const text = textOf({ unanswered: ['cheating'], cutShort: ['pace', 'payments'] })
  expect(linesOf(text)[1]).toMatch(/\? +… The rules are too costly .* --budget-factor\.$/)
  expect(text).toContain(
    'The budget limited the answers about the pace and payments. --budget-factor 4',
  )
})

test('the text and the page say first that less work can win, and give no small chance', () => {
  const declared = { ...retargeting(), head: longestChain }
  const scope = { hashShares: [0.1], blocks: 0, budgetFactor: 0.001 }
  const change = {
    lessWork: { blocks: 1_024, undoneBlocks: 1_023, workShare: 0.2 },
    payments: studyPayments(new Rules(declared, 4, { intervalMs: 10_000 }), 1, scope),
    unanswered: ['payments'] as const,
  }
  const [first, , , payments] = linesOf(textOf(change))
  expect(first).toMatch(/No: a branch with less work can win\. .* 20% as much work\.$/)
  expect(payments).toMatch(/… No number of confirmations .* 3,230 blocks .*--budget-factor 4\.$/)
  const page = incentivesPage({ ...nothingFound, ...change })
  expect(page.indexOf('less work can win')).toBeLessThan(page.indexOf('keep its pace'))
  for (const report of [textOf(change), page]) {
    expect(report).toContain('unknown')
    expect(report).not.toMatch(/below 0\.1%|(<|&lt;)\d/)
  }
})

test('if the budget covers too few periods, the answer on the pace names a larger budget', () => {
  const horizon = { periodBlocks: 10_000, periods: 15.1, neededPeriods: 32 }
  const paceAttacks = { tried: 57, fastest: null, horizon }
  const [pace] = linesOf(textOf({ paceAttacks, unanswered: ['pace'] }))
  expect(pace).toMatch(/… .* only 15 periods .*10,000 blocks each.*--budget-factor 4\.$/)
  expect(pace).not.toContain('None of')
})

test('only a difficulty that never changed is said not to react', () => {
  const { steady } = nothingFound.pace
  const difficulty = { ...steady.difficulty, max: 2 }
  const pace = { ...nothingFound.pace, steady: { ...steady, difficulty } }
  expect([{}, { pace }].map((one) => textOf(one).includes('does not react'))).toEqual([true, false])
})
