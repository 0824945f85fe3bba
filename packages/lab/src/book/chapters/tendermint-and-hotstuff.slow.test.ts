import { expect, test } from 'vitest'
import { endOf } from '../testing/moment.ts'
import { played } from '../testing/played.ts'
import { messageCountsOf } from './pictures/message-count.ts'
import { hotstuffBreakIt, hotstuffViews, tendermintRounds } from './tendermint-and-hotstuff.ts'

test('without a proposal, a Tendermint round ends in nil, and the next proposer is free', () => {
  const { rounds } = played(tendermintRounds, 'timeout timeout timeout').state
  expect([rounds.round, rounds.proposal, rounds.undecided]).toEqual([1, 'B', [0, 1, 2, 3]])
})

test('after a decision, the locks stop B, and a locked proposer brings A back', () => {
  const refused = `${tendermintRounds.game.solution?.moves}`
  expect(played(tendermintRounds, refused).narration).toContain('**locked** on {A}')
  const again = `${refused} timeout timeout propose1 propose3 timeout timeout`
  expect(played(tendermintRounds, again).narration).toContain(
    'Nodes 1, 2 and 3 have three precommits, and **decide {A}**',
  )
})

/** The views of the certified, the locked and the committed block. A is in view 4. */
function stagesAfter(moves: string): number[] {
  const { state } = played(hotstuffViews, moves)
  return [state.viewAt('certified'), state.viewAt('locked'), state.viewAt('committed')]
}

test('three certificates in a row certify, lock and commit a HotStuff block', () => {
  expect(['vote2', 'vote2 vote3', 'vote2 vote3 vote0'].map(stagesAfter)).toEqual([
    [4, 3, 2],
    [5, 4, 3],
    [6, 5, 4],
  ])
})

test('a crashed leader leaves a gap, and the commit waits for three consecutive views', () => {
  const gap = 'vote2 crash timeout vote1 vote3'
  expect(stagesAfter(gap)).toEqual([8, 7, 3])
  expect(stagesAfter(`${gap} timeout`)).toEqual([9, 8, 7])
})

test('a node votes once per view, and against its lock only for a later certificate', () => {
  const narration = (moves: string) => played(hotstuffBreakIt, moves).narration
  expect(narration('A1 B1')).toContain('already voted in this view')
  expect(narration('A1 A2 A3 B4')).toContain('**locked** on the other branch')
  expect(narration('A1 B2 A3 A4 B5')).toContain('makes a certificate')
})

test('a node that sees both branches committed gives a verdict, not an exception', () => {
  const { narration, violations } = played(hotstuffBreakIt, 'A1 A2 A3 A4 B5 B6 B7 B8', [
    'lock-ignored',
  ])
  expect(narration).toContain('stops with an error')
  expect(violations).toEqual(['Both branches are committed'])
})

test.for([4, 10, 31])('the figure counts the messages of real runs with %i nodes', (nodes) => {
  for (const { protocol, messages } of messageCountsOf(nodes)) {
    // PBFT's status messages would cause retransmissions, which are not part of the count.
    const settings = protocol === 'pbft' ? '&param=statusMs=5000' : ''
    const { recording } = endOf(
      `protocol=${protocol}&nodes=${nodes}&clients=0&request=put x 1@0.1s&for=0.15s${settings}`,
    )
    expect(recording.messages.filter(({ kind }) => kind !== 'status')).toHaveLength(messages)
  }
})

test('the counts that the text gives', () => {
  expect(messageCountsOf(4).map(({ messages }) => messages)).toEqual([24, 27, 24])
  expect(messageCountsOf(100).map(({ messages }) => messages)).toEqual([25 * 792, 19_899, 792])
})

test('three prevotes do not lock a Tendermint node that lacks the block', () => {
  const { state, narration } = played(
    tendermintRounds,
    'propose1 propose3 timeout prevote2 timeout',
  )
  expect(state.rounds.votesAt(2, 'prevote').filter(({ id }) => id)).toHaveLength(3)
  expect(narration).toContain('lack the block or three prevotes')
})

test('the Tendermint figure says so when it has no round left', () => {
  const { narration } = played(
    tendermintRounds,
    `${'timeout '.repeat(11)} propose0 propose1 propose2 precommit0 precommit1 precommit2 precommit3`,
  )
  expect(narration).toContain('The figure ends here')
})
