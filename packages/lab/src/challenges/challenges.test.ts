import { Experiment, planOf } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'
import { recordRun } from '../families/testing/record-run.ts'
import { scenarioOf, settingsOf } from '../scenario-address.ts'
import { type Challenge, challenges, judged } from './challenges.ts'

const [undecided, byzantine, doubleSpend] = challenges as [Challenge, Challenge, Challenge]

function attempt(challenge: Challenge, moves: string) {
  const settings = settingsOf(challenge.scenario + moves)
  return judged(
    challenge,
    settings,
    new Experiment(planOf(scenarioOf(settings))).complete().report(0),
  )
}

test.for(challenges)('$title: doing nothing does not solve it', (challenge) => {
  expect(attempt(challenge, '')).toBe('open')
})

test('Paxos stays undecided if accepts are delayed, as the hint says', () => {
  let moves = ''
  for (let delays = 0; delays < 15 && attempt(undecided, moves) === 'open'; delays += 1) {
    const { marks, messages } = recordRun(scenarioOf(settingsOf(undecided.scenario + moves)))
    const decidedMicros = marks.find(({ kind }) => kind === 'decided')?.atMicros ?? 0
    const {
      name,
      sentMicros = 0,
      arrivesMicros = 0,
    } = messages.findLast((one) => one.kind === 'accept' && one.arrivesMicros <= decidedMicros) ??
    {}
    // The button "delay" doubles the latency.
    moves += `&intervene=hold:${name}@${sentMicros + 1}us+${arrivesMicros - sentMicros}us`
  }
  expect(attempt(undecided, moves)).toBe('won')
})

test.for([
  'drop:1>2:accept@65.451ms@68ms',
  'repeat:1>2:accept@65.451ms@68ms',
  'partition:0|1|2@68ms',
  'crash:all@1ms',
])('%s is outside the model of the FLP result, and against the rules', (move) => {
  expect(attempt(undecided, `&intervene=${move}`)).toBe('foul')
})

test('two Byzantine replicas break PBFT, and one does not', () => {
  const first = '&byzantine=0=equivocates@0.5s'
  expect(attempt(byzantine, first)).toBe('open')
  expect(attempt(byzantine, `${first}&byzantine=2=equivocates@0.5s`)).toBe('won')
})

test('the double spend succeeds as the hint says', () => {
  const presses = [1, 2, 3, 4, 5, 6, 7, 8].map(
    (press) => `&intervene=reseed:${press}@40.00000${press}s`,
  )
  expect(
    presses.map((_, last) => attempt(doubleSpend, presses.slice(0, last + 1).join(''))),
  ).toContain('won')
})
