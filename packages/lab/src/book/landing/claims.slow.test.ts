// What the introduction says about each scene must hold on every path through it, not only on the intended one.

import { Random } from '@quorate/primitives/random'
import { scaled } from '@quorate/primitives/testing/scaled'
import { expect, test } from 'vitest'
import { chosenValue } from '../games/paxos/flp.ts'
import { decisionOf } from '../games/paxos/paxos-nodes.ts'
import type { Game } from '../kit/game.ts'
import { values } from '../kit/values.ts'
import { played } from '../testing/played.ts'
import { playRandomly, seed } from '../testing/random-play.ts'
import { isPaid, outcomeAt, paymentsAt } from './leader-change.ts'
import { sceneByzantine } from './scene-byzantine.tsx'
import { sceneChain } from './scene-chain.tsx'
import { sceneFlp } from './scene-flp.tsx'
import { sceneLeader } from './scene-leader.tsx'
import { sceneOrder } from './scene-order.tsx'
import { sceneQuorums } from './scene-quorums.tsx'
import { sceneRaft } from './scene-raft.tsx'
import { sceneSybil } from './scene-sybil.tsx'
import { sceneWork } from './scene-work.tsx'

interface Seen<State> {
  readonly state: State
  readonly narration: string
  readonly isViolated: boolean
  readonly isWon: boolean
  readonly offered: readonly string[]
  /** Whether some further moves, at most this many, reach the goal. */
  canWinWithin(moves: number): boolean
}

/** Plays at random, and checks the claims once for each sequence of moves that comes up. */
function checkClaims<State>(
  { game }: { readonly game: Game<State> },
  setting: { readonly playthroughs: number; readonly switched?: readonly string[] },
  claims: (seen: Seen<State>) => void,
): void {
  const { playthroughs, switched = [] } = setting
  const random = new Random(seed)
  const checked = new Set<string>()
  const canWin = (moves: readonly string[], depth: number): boolean => {
    const { state, isWon } = played({ game }, moves.join(' '), switched)
    return (
      isWon || (depth > 0 && game.moves(state).some((move) => canWin([...moves, move], depth - 1)))
    )
  }
  for (let count = 0; count < scaled(playthroughs); count += 1)
    playRandomly(game, switched, random, ({ state, moves, address }) => {
      if (checked.has(address)) return
      checked.add(address)
      const seen: Seen<State> = {
        state,
        narration: game.narration(state, undefined),
        isViolated: (game.verdicts?.(state) ?? []).some(({ kind }) => kind === 'violated'),
        isWon: game.isWon(state),
        offered: game.moves(state),
        canWinWithin: (depth) => canWin(moves, depth),
      }
      try {
        claims(seen)
      } catch (cause) {
        throw new Error(`a claim fails after ${address}`, { cause })
      }
    })
}

test('scene 1: the copies disagree only if the order differs, and otherwise the reader is sent back', () => {
  checkClaims(sceneOrder, { playthroughs: 10 }, ({ state, narration, isWon }) => {
    expect(narration.includes('$200')).toBe(state.first !== 'A')
    expect(narration.includes('Go back')).toBe(!isWon)
  })
})

test('scene 2: each choice is wrong in one of the two cases, and the other choice stays open', () => {
  checkClaims(sceneLeader, { playthroughs: 2 }, ({ state, narration, offered }) => {
    expect(narration).toMatch(state.choice === 'wait' ? /never works again/ : /spent twice/)
    expect(offered).toEqual([state.choice === 'wait' ? 'replace' : 'wait'])
  })
})

test('scene 3: two majorities always share a node, and quorums of two need not', () => {
  checkClaims(sceneQuorums, { playthroughs: 3 }, ({ narration, isViolated, canWinWithin }) => {
    expect([isViolated, canWinWithin(2)]).toEqual([false, true])
    expect(narration).toContain('in both')
  })
  checkClaims(sceneQuorums, { playthroughs: 3, switched: ['smaller'] }, (seen) => {
    const areApart = Math.abs(seen.state.first.A - seen.state.first.B) >= 2
    expect([seen.isViolated, seen.narration.includes('share no node')]).toEqual([
      areApart,
      areApart,
    ])
  })
})

test('scene 4: with the rule on, every leader has Ann’s payment, and Ben’s is never paid', () => {
  checkClaims(sceneRaft, { playthroughs: 20 }, ({ state, narration, isViolated, offered }) => {
    const { nodes, failures } = state.cluster
    expect([isPaid(state, 'A'), isPaid(state, 'B'), isViolated]).toEqual([true, false, false])
    expect(failures).toEqual([])
    for (const id of nodes.filter((node) => state.isLeader(node)))
      expect(paymentsAt(state, id)[0]).toBe('A')
    if (offered.length > 0) return
    expect([1, 2].map((id) => outcomeAt(state, id, 'B'))).toEqual(['refused', 'refused'])
    expect(narration).toMatch(/refused.*Turn off the rule/)
  })
})

test('scene 4: with the rule off, no server fails, and the goal stays reachable or the dead end is announced', () => {
  checkClaims(sceneRaft, { playthroughs: 30, switched: ['stale-log-elected'] }, (seen) => {
    const { state, narration, offered, canWinWithin } = seen
    expect(state.cluster.failures).toEqual([])
    expect(offered.length).toBeLessThanOrEqual(2)
    expect(narration.includes('You cannot win')).toBe(!canWinWithin(6))
    expect(narration.includes('$200')).toBe(values.every((payment) => isPaid(state, payment)))
  })
})

test('scene 5: no node crashes or disagrees, and the reader can delay until told that it is too late', () => {
  checkClaims(sceneFlp, { playthroughs: 8 }, ({ state, narration, offered }) => {
    const chosen = chosenValue(state)
    expect(state.cluster.living.size).toBe(3)
    for (const id of state.cluster.nodes)
      expect([undefined, chosen]).toContain(decisionOf(state.cluster, id))
    expect(offered.includes('move')).toBe(chosen === undefined)
    expect(/No order of messages can change|Go back/.test(narration)).toBe(chosen !== undefined)
  })
})

test.for([{ switched: [] }, { switched: ['accomplice'] }])(
  'scene 6: both payments are made only with an accomplice (options: $switched)',
  ({ switched }) => {
    checkClaims(sceneByzantine, { playthroughs: 2, switched }, (seen) => {
      const { replicas, hasAccomplice } = seen.state
      const paid = new Set(replicas.correct.flatMap((id) => replicas.executedBy(id) ?? []))
      expect(replicas.cluster.failures).toEqual([])
      expect([seen.isWon, seen.narration.includes('one too many')]).toEqual([
        paid.size > 1,
        paid.size > 1,
      ])
      if (!hasAccomplice) expect([paid.size > 1, seen.isViolated]).toEqual([false, false])
      if (seen.narration.includes('You tell every backup the same'))
        expect(replicas.correct.filter((id) => !replicas.executedBy(id))).toEqual([])
      // The picture has no commit phase, so three signatures for a proposal must be enough.
      for (const id of replicas.correct)
        expect(replicas.executedBy(id) !== undefined).toBe(replicas.isPrepared(id))
    })
  },
)

test('scene 7: the laptop outvotes the others exactly when it has more than ten identities', () => {
  checkClaims(sceneSybil, { playthroughs: 1 }, ({ state, narration, isViolated, canWinWithin }) => {
    expect(narration.includes('outvotes')).toBe(state.identities > 10)
    expect([isViolated, canWinWithin(3)]).toEqual([state.identities >= 5, true])
  })
})

test('scene 8: only the last try has its zeros, and identities do not change the share of blocks', () => {
  checkClaims(sceneWork, { playthroughs: 1 }, ({ state: { tries, races } }) => {
    expect(tries.map(({ hash }) => hash.startsWith('000'))).toEqual([false, false, true])
    for (const { wins } of races)
      expect(Math.abs(wins.filter(Boolean).length / wins.length - 0.25)).toBeLessThan(0.04)
  })
})

test('scene 9: only a longer branch is followed, and with most of the power Sam is never hopeless', () => {
  checkClaims(sceneChain, { playthroughs: 3 }, ({ state: { race }, narration, offered }) => {
    expect(race.isAdopted).toBe(race.isPublished && race.isAhead)
    expect(narration.includes('Ann has lost')).toBe(race.isAdopted && race.hasGoods)
    expect(offered).toContain('race')
    if (race.config.share < 0.5) return
    expect(narration).not.toContain('hardly')
    if (race.isPublished && !race.isAdopted) expect(narration).toMatch(/too early|in the end/)
  })
})
