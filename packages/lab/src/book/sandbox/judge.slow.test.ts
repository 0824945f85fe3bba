import { longUnless } from '@quorate/primitives/testing/long-tier'
import { Nakamoto } from '@quorate/protocols/nakamoto/nakamoto'
import { Pbft } from '@quorate/protocols/pbft/pbft'
import { afterEach, expect, test, vi } from 'vitest'
import { Bank } from './network/bank.ts'
import { pageSeed } from './network/networks.ts'
import { wrongBalances } from './testing/balances.ts'
import { claims, Reader } from './testing/claims.ts'
import { mistakesIn } from './testing/judge.ts'
import { JudgedRun } from './testing/judged-run.ts'
import { actionsOf } from './testing/played.ts'
import { randomActions } from './testing/random-actions.ts'

afterEach(() => void vi.restoreAllMocks())

for (const runs of [40, 200])
  test(
    `in ${runs} random runs under each protocol, the balances, the verdicts and every sentence are true`,
    longUnless(runs === 40),
    () => {
      const reader = new Reader()
      for (let seed = 1; seed <= runs; seed += 1) {
        const actions = randomActions(seed, 5 + (seed % 26))
        expect(mistakesIn(actions, seed % 2 === 1 ? pageSeed : seed, reader)).toEqual([])
      }
      for (const codes of [
        'f0 f1 f2 f3 f4',
        'x c6 h',
        'f1 f2 c6 n1',
        'f4 a1 c6 n4',
        `x b3 w h n5 ${'h'.repeat(16)}`,
        `x w a1 b3 ${'x'.repeat(8)} h w`,
        'c6 b0',
        'x a1 w f0 f1 f2',
        'c6 w f3 f4',
      ])
        expect(mistakesIn(actionsOf(codes), pageSeed, reader)).toEqual([])
      expect(claims.filter((claim) => !reader.seen.has(claim))).toEqual([])
    },
  )

test.for([
  [
    'a bank that pays Ben too',
    () => vi.spyOn(Bank.prototype, 'balances', 'get').mockReturnValue({ Sam: 0, A: 100, B: 100 }),
    'raft: the balances',
  ],
  [
    'a payment that is final after one block',
    () => vi.spyOn(Nakamoto.prototype, 'isFinal').mockImplementation((height) => height > 0),
    'nakamoto: the status',
  ],
  [
    'a reorg that keeps the old payment',
    () => vi.spyOn(Nakamoto.prototype, 'disconnectCoins').mockReturnValue(),
    'nakamoto: the balances',
  ],
  [
    'PBFT with a quorum of three',
    () => vi.spyOn(Pbft.prototype, 'quorum', 'get').mockReturnValue(3),
    'pbft: the verdict of "Stop the bank"',
  ],
] as const)('the judge notices %s', ([, plant, mistake]) => {
  plant()
  expect(mistakesIn(actionsOf('x a2 b4 w h'), pageSeed).join('\n')).toContain(mistake)
})

test('the judge rejects a false sentence, and one that it does not know', () => {
  const run = new JudgedRun('raft', pageSeed)
  for (const action of actionsOf('x a2')) run.act(action)
  const wrong = [
    'Ann’s payment is final at every running node.',
    'Node 4 is the leader now.',
    'All is well.',
  ]
  const right = 'Ann’s payment is final on the left.'
  expect(new Reader().falseSentences([right, ...wrong], run)).toEqual(wrong)
})

test('the judge rejects a comparison of true clauses that hides a lost payment', () => {
  const runs = (['nakamoto', 'pbft'] as const).map((protocol) => new JudgedRun(protocol, pageSeed))
  for (const run of runs) for (const action of actionsOf('x b3 w h')) run.act(action)
  const sentence =
    'Under Nakamoto consensus, the bank works, whereas under PBFT, the bank stopped for a while.'
  expect(new Reader().falseClauses(sentence, runs)).toEqual([])
  expect(wrongBalances(sentence, runs)[0]).toContain('nakamoto: the balances contradict')
})
