import { describe, expect, test } from 'vitest'
import { Claim, claimText } from './distributed-clock.ts'
import type { DlsMessage } from './dls.ts'
import { ScriptedRounds, type Sent } from './testing/scripted-rounds.ts'

const isClock = ({ message }: Sent): boolean => message.kind === 'claim' || message.kind === 'tick'

function claimOf(rounds: ScriptedRounds, node: number, round: number, signer = node): Claim {
  const signature = rounds.node(signer).host.sign(claimText({ round }))
  return Claim({ node, round, signature })
}

function started(): ScriptedRounds {
  const rounds = new ScriptedRounds(4).propose('a', 'a', 'a', 'a')
  rounds.drop()
  return rounds
}

const claim = (one: Claim, tick: Claim[] = []): DlsMessage => ({ kind: 'claim', claim: one, tick })

describe('the distributed clock', () => {
  test('starts with the initial value, or when the others start', () => {
    const rounds = new ScriptedRounds(4)
    expect(rounds.processors.map(({ round }) => round)).toEqual([0, 0, 0, 0])
    rounds.propose('a', 'a').exchange()
    expect(rounds.processors.map(({ round }) => round)).toEqual([1, 1, 0, 0])
    rounds.endRound(0, 1).exchange()
    expect(rounds.processors.map(({ round }) => round)).toEqual([2, 2, 2, 2])
  })

  test('resumes after a restart in a round that was entered without an initial value', () => {
    const rounds = new ScriptedRounds(4)
    rounds.node(2).apply({ kind: 'round', round: 2 })
    expect(rounds.host(2).timers.has('round')).toBe(false)
    rounds.node(2).start()
    expect(rounds.host(2).timers.has('round')).toBe(true)
  })

  test('advances when t + 1 processors claim a later round, but not when t do', () => {
    const rounds = started()
    rounds.endRound(0).exchange()
    expect(rounds.processors.map(({ round }) => round)).toEqual([1, 1, 1, 1])
    rounds.endRound(2).exchange()
    expect(rounds.processors.map(({ round }) => round)).toEqual([2, 2, 2, 2])
  })

  test('goes no further than a correct processor claims, whatever t others do', () => {
    const rounds = started()
    const one = rounds.node(1)
    one.receive(3, claim(claimOf(rounds, 3, 1_000)))
    expect(one.round).toBe(1)
    one.receive(2, claim(claimOf(rounds, 2, 5)))
    expect(one.round).toBe(5)
  })

  test('rejects a claim made in another processor’s name', () => {
    const rounds = started()
    const one = rounds.node(1)
    one.receive(3, claim(claimOf(rounds, 3, 9)))
    one.receive(3, claim(claimOf(rounds, 2, 9, 3)))
    one.receive(3, claim(claimOf(rounds, 3, 10)))
    expect(one.round).toBe(1)
  })

  test('brings a partitioned processor to the others’ round with one tick', () => {
    const rounds = started()
    rounds.untilRound(6, (sent) => isClock(sent) && sent.to !== 3)
    expect(rounds.node(3).round).toBe(1)
    rounds.endRound(0)
    const tickMessage = rounds.inFlight.find(({ to }) => to === 3) as Sent
    rounds.node(3).receive(0, tickMessage.message)
    expect(rounds.node(3).round).toBe(rounds.node(0).round)
  })

  test('relays the tick, so that no processor is alone in knowing of a round', () => {
    const rounds = started()
    for (const from of [3, 2])
      rounds.hand({ from, to: 1, message: claim(claimOf(rounds, from, 2)) })
    rounds.exchange(isClock)
    expect(rounds.processors.map(({ round }) => round)).toEqual([2, 2, 2, 2])
  })

  test('lets rounds of later phases last longer', () => {
    const rounds = started()
    const first = rounds.node(0).roundMicros
    rounds.untilRound(5, isClock)
    const { roundGrowthMs } = rounds.node(0).parameters
    expect(rounds.node(0).roundMicros - first).toBeCloseTo(roundGrowthMs * 1_000, -1)
  })
})

describe('a message of the algorithm', () => {
  test('is processed in its round', () => {
    const rounds = new ScriptedRounds(4).propose('a', 'a', 'a', 'a').exchange()
    expect(rounds.node(0).lists.size).toBe(4)
  })

  test('is ignored if it arrives after its round', () => {
    const rounds = new ScriptedRounds(4).propose('a', 'a', 'a', 'a')
    const sent = rounds.drop()
    rounds.untilRound(2, isClock)
    for (const { from, to, message } of sent) rounds.node(to).receive(from, message)
    expect(rounds.node(0).lists.size).toBe(1)
  })

  test('is buffered if it arrives early, keeping only the latest of its kind', () => {
    const rounds = new ScriptedRounds(4).propose(undefined, 'a', 'a', 'a')
    rounds.inFlight.push(...rounds.inFlight)
    rounds.exchange()
    expect(rounds.node(0).lists.size).toBe(0)
    expect(rounds.node(0).early).toHaveLength(3)
    rounds.propose('a')
    expect(rounds.node(0).lists.size).toBe(4)
    expect(rounds.node(0).early).toEqual([])
  })
})
