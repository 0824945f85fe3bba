import { Random } from '@quorate/primitives/random'
import { expect, test } from 'vitest'
import { challenges } from './challenges.ts'
import { fragmentOf, maxActions } from './link.ts'
import { type ProtocolName, protocolNames } from './network/actions.ts'
import { isSpentTwice } from './network/snapshot.ts'
import { Session } from './session.ts'
import { withoutMarkup } from './testing/claims.ts'
import { actionsOf, played } from './testing/played.ts'
import { randomActions } from './testing/random-actions.ts'

function sessionAfter(protocol: ProtocolName, codes: string, challenge = 0): Session {
  const session = new Session()
  session.open(fragmentOf({ challenge, protocol, actions: [] }))
  for (const action of actionsOf(codes)) session.act(action)
  return session
}

test.for([
  [0, 'c6 w'],
  [1, 'f4 f3 f2 f1'],
  [2, 'n5 w'],
] as const)(
  'challenge %i is won by "%s" under the protocols that the page names',
  ([index, codes]) => {
    const { answers, isWon } = challenges[index]!
    for (const protocol of protocolNames)
      expect(isWon(played(protocol, codes))).toBe(answers[protocol].canWin)
  },
)

test('a secret branch undoes a final payment with most of the power, but not with a tenth', () => {
  expect(played('nakamoto', 'b3 w c7 w').nodes[3]?.payments).toEqual({ A: 'final', B: 'undone' })
  expect(isSpentTwice(played('nakamoto', 'b3 w c1 w w w'))).toBe(false)
})

test('Sam takes the lead of Raft in order to lie', () => {
  expect(played('raft', 'f0 n0').leader).not.toBe(0)
  expect(isSpentTwice(played('raft', 'f0 n0 c6'))).toBe(true)
})

test('a Raft node that restarts without a leader still has its final payment', () => {
  expect(played('raft', 'a1 x f4 n4').nodes[4]?.payments.A).toBe('final')
})

test('the hints solve each challenge, whatever the reader has done before', () => {
  const random = new Random(1)
  for (let seed = 0; seed < 90; seed += 1) {
    const session = sessionAfter(random.pick(protocolNames), '', seed % 3)
    for (const action of randomActions(seed, random.below(12))) session.act(action)
    for (let presses = 0; presses < 12 && !session.isSolved; presses += 1) session.followHint()
    expect(session.isSolved, fragmentOf(session.run)).toBe(true)
  }
})

test.for([
  ['raft', 'x'],
  ['raft', 'x c6'],
  ['raft', 'f1 f2 c6'],
  ['raft', 'f4 a1'],
  ['nakamoto', 'a1'],
  ['nakamoto', 'x b1 b3'],
  ['nakamoto', 'c1 w'],
  ['nakamoto', 'c1 w c7'],
] as const)('under %s, the hints win after "%s" without a new start', ([protocol, codes]) => {
  const session = sessionAfter(protocol, codes)
  for (let presses = 0; presses < 4 && !session.isSolved; presses += 1) {
    expect(session.hint.control).not.toBe('restart')
    session.followHint()
  }
  expect(session.isSolved).toBe(true)
})

test.for([
  ['raft', 'f1 f2 c6', 'What Sam’s own node says does not count'],
  ['raft', 'x a2 b4', 'the right side waits, because it has no majority'],
  ['nakamoto', 'b1 c4', 'a secret branch that pays Ann'],
  ['nakamoto', 'c4', 'only by chance'],
] as const)('under %s, the page explains "%s"', ([protocol, codes, reason]) => {
  const { narration, hint } = sessionAfter(protocol, codes)
  expect(withoutMarkup(narration) + hint.text).toContain(reason)
})

test('two double spends are compared by what became of them', () => {
  const session = sessionAfter('nakamoto', 'c6 w')
  session.switchTo('raft')
  expect(withoutMarkup(session.narration)).toMatch(
    /still disagree, whereas .* Ann’s payment was undone/,
  )
})

test.for([
  ['x b3 w h', 0, 'Ben lost a final payment'],
  [`x b3 w h n5 ${'h'.repeat(16)}`, 100, 'Ben’s final payment is pending again'],
  ['x b3 w f3 f4', 0, 'Ben’s payment became final only at nodes that are now off'],
] as const)('after "%s", Ben has $%i, and the comparison says why', ([codes, dollars, clause]) => {
  const session = sessionAfter('raft', codes)
  session.switchTo('nakamoto')
  expect(session.snapshot.nodes[1]?.balances.B).toBe(dollars)
  expect(withoutMarkup(session.narration)).toContain(`Under Nakamoto consensus, ${clause}`)
})

test('Sam’s node calls the payment of his secret branch secret, while other nodes refuse it', () => {
  const session = sessionAfter('nakamoto', 'c6 b3')
  expect(session.snapshot.nodes[0]?.payments).toEqual({ A: 'pending', B: 'secret' })
  expect(withoutMarkup(session.narration)).toBe(
    'Ben’s payment is on Sam’s secret branch, and refused at node 3.',
  )
})

test('a link keeps a comparison and its success, and shows the run step by step', () => {
  const sender = sessionAfter('nakamoto', 'x a2 b4 w h')
  sender.switchTo('raft')
  const session = new Session()
  session.open(fragmentOf(sender.run))
  expect(session).toMatchObject({ isSolved: true, narration: sender.narration })
  for (let shown = 0; shown <= 5; shown += 1) {
    session.followHint()
    expect(session.run.actions).toEqual(sender.run.actions.slice(0, shown))
  }
  expect(session.narration).toBe(sender.narration)
  expect(session.hint.control).toBe('next')
})

test('after any undo, restart, switch and work in the background, the link shows the same', () => {
  const random = new Random(1)
  const session = new Session()
  for (const action of randomActions(1, 80)) {
    session.act(action)
    while (random.bernoulli(0.3)) session.undo()
    if (random.bernoulli(0.3)) session.redo()
    if (random.bernoulli(0.1)) session.restart()
    while (random.bernoulli(0.8)) session.prepare()
    if (random.bernoulli(0.4)) session.switchTo(random.pick(protocolNames))
    const other = new Session()
    other.open(fragmentOf(session.run))
    expect(session.snapshot).toEqual(other.snapshot)
    expect(session.narration).toBe(other.narration)
  }
})

test('Undo brings back a run that a new start has replaced', () => {
  const session = sessionAfter('raft', 'x a1')
  const { run } = session
  session.restart()
  session.nextChallenge()
  session.undo()
  session.undo()
  expect(session.run).toEqual(run)
})

test('a run takes no more actions than its link can hold', () => {
  const session = sessionAfter('nakamoto', 'x'.repeat(maxActions))
  session.act({ kind: 'heal' })
  expect(session.problem).toContain('at most 300 actions')
  expect(session.snapshot.isCut).toBe(true)
})

// People send such links to each other, so their outcomes must stay.
test.for([
  ['#run=1-nakamoto-xa2b4wh-75e5e9', 'Ben’s payment is undone on the right'],
  ['#run=1-nakamoto-c6w-1fc1ee', 'It had become final after 97 minutes'],
  ['#run=1-nakamoto.pbft-xb3wh-bec1ae', 'Under Nakamoto consensus, Ben lost a final payment'],
  ['#run=1-nakamoto.raft-xb3wh-df8c78', 'Under Nakamoto consensus, Ben lost a final payment'],
  ['#run=1-nakamoto.raft-c3f2xw-186721', 'Under Nakamoto consensus, Sam spent the $100 twice'],
  ['#run=1-nakamoto-c6b0-dcb6ab', 'Ben’s payment is on Sam’s secret branch'],
  ['#run=1-raft-c6-6d21b6', 'Ben’s payment is final on the right'],
  ['#run=1-pbft-c6-fdf2fb', 'Ben’s payment is refused at every running node'],
  ['#run=2-raft-f4f3f2-d63e4f', 'The bank has stopped'],
  ['#run=3-nakamoto-n5w-9f86bc', 'You waited 34 minutes. The stranger has mined a block'],
] as const)('%s keeps its outcome', ([fragment, narration]) => {
  const session = new Session()
  session.open(fragment)
  expect(withoutMarkup(session.narration)).toContain(narration)
})
