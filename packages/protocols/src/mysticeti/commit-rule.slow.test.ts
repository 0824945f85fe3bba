import { scaled } from '@quorate/primitives/testing/scaled'
import { Random, toHex } from '@quorate/protocol-api'
import { describe, expect, test } from 'vitest'
import * as plantedRules from './checks/wrong-commit-rules.ts'
import { CommitRule, type SlotStatus } from './commit-rule.ts'
import type { Dag } from './dag.ts'
import type { Block } from './mysticeti.messages.ts'
import { drawDag, randomDag, randomView } from './testing/drawn-dags.ts'

/** The status of the slot of round 1, whose leader is b. */
function firstSlot(...rounds: string[]): string {
  const [status] = new CommitRule(drawDag('*', ...rounds), 4).tryDecide(1, rounds.length + 1)
  const anchor = status?.kind === 'undecided' ? undefined : status?.anchor
  return anchor === undefined ? `${status?.kind}` : `${status?.kind} by ${anchor}`
}

// The situations of Sui's base_committer_declarative_tests.rs. As there, blocks may have fewer than n − f parents.
describe('as in Sui’s tests of its committer', () => {
  const threeVotes = 'a:b b:b c:b d:'
  const twoVotes = 'a:abcd b:abcd c:acd d:acd'

  test('three votes and three certificates commit directly', () => {
    expect(firstSlot(threeVotes, 'a:abc b:abc c:abc d:')).toBe('commit')
  })

  test('one vote skips directly', () => {
    expect(firstSlot('a:b b: c: d:', '*')).toBe('skip')
  })

  test('two votes leave the slot undecided', () => {
    expect(firstSlot(twoVotes, '*')).toBe('undecided')
  })

  test('one certificate in the history of a committed anchor commits', () => {
    const rounds = [threeVotes, 'a: b: c:abc d:', 'a:c b: c: d:', 'a:a b:a c: d:a']
    expect(firstSlot(...rounds)).toBe('undecided')
    expect(firstSlot(...rounds, 'a:abd b:abd c: d:abd')).toBe('commit by 4')
  })

  test('a committed anchor without a certificate in its history skips', () => {
    expect(firstSlot(twoVotes, '*', '*', '*', '*')).toBe('skip by 4')
  })

  test('an equivocator’s second block can be the third vote', () => {
    expect(firstSlot(`${twoVotes} C:abcd`, 'a:abcd b:abCd c:abCd d:abCd')).toBe('commit')
  })

  test('an equivocator’s second block can be the third missing vote', () => {
    expect(firstSlot(`${twoVotes} A:`, '*')).toBe('skip')
  })
})

describe('the decision rule', () => {
  test('counts an equivocator once, among certificates and among missing votes', () => {
    expect(firstSlot('*', 'a:abc A:abd b:abc')).toBe('undecided')
    expect(firstSlot('a:acd A:cd b:abc c:acd')).toBe('undecided')
  })

  test('does not add up the votes for two blocks of a slot', () => {
    const dag = drawDag('a: b: B: c: d:', 'a:abc b:abc c:aBc d:aBc', '*', '*', '*', '*')
    expect(new CommitRule(dag, 4).tryDecide(1, 6)[0]).toEqual({ kind: 'skip', anchor: 4 })
  })

  const oneCertificate = ['a:abc b:abc c:abc d:acd', 'a:abd b:abd c:abc d:abd']

  test('ignores a certificate outside the anchor’s history', () => {
    const anchorWithoutIt = 'a:abd b:abcd c:abcd d:abcd'
    expect(firstSlot(...oneCertificate, anchorWithoutIt, '*', '*')).toBe('skip by 4')
  })

  test('takes the next slot as the anchor if one is skipped, and waits if one is undecided', () => {
    const noVotes = 'a:bcd b:bcd c:bcd d:bcd'
    expect(firstSlot(...oneCertificate, '*', noVotes, '*', '*')).toBe('commit by 5')
    const twoVotes = 'a:abcd b:bcd c:abcd d:bcd'
    expect(firstSlot(...oneCertificate, '*', twoVotes, '*', '*')).toBe('undecided')
  })
})

// Two mistakes that are too rare for chaos to find, and so are not among the planted bugs.

class PassesUndecidedAnchors extends CommitRule {
  override anchorOf(round: number, later: (round: number) => SlotStatus): number {
    let anchor = round + 3
    while (later(anchor).kind !== 'commit' && this.dag.has(anchor)) anchor += 1
    return anchor
  }
}

class CountsBlocks extends CommitRule {
  override isQuorum(blocks: readonly Block[]): boolean {
    return blocks.length >= this.quorum
  }
}

describe('partial views of random DAGs', () => {
  const rounds = 10

  function viewsOf(seed: number, nodes: number): Dag[] {
    const random = new Random(seed)
    const dag = randomDag(random, nodes, rounds)
    return [dag, ...Array.from({ length: 8 }, () => randomView(random, dag))]
  }

  function disagree(Rule: typeof CommitRule, views: readonly Dag[], nodes: number): boolean {
    const decided: (string | undefined)[] = []
    return views.some((view) =>
      new Rule(view, nodes).tryDecide(1, rounds).some((status, slot) => {
        if (status.kind === 'undecided') return false
        const decision = status.kind === 'commit' ? toHex(status.block.id) : 'skip'
        decided[slot] ??= decision
        return decided[slot] !== decision
      }),
    )
  }

  test.each([
    [4, 500],
    [5, 100],
    [7, 100],
  ])('of %i nodes never decide a slot differently', (nodes, dags) => {
    for (let seed = 1; seed <= scaled(dags); seed += 1) {
      expect(disagree(CommitRule, viewsOf(seed, nodes), nodes), `seed ${seed}`).toBe(false)
    }
  })

  test.each(Object.entries({ ...plantedRules, PassesUndecidedAnchors, CountsBlocks }))(
    'do under the wrong rule %s',
    (_name, Rule) => {
      const seeds = Array.from({ length: 3_000 }, (_, seed) => seed + 1)
      expect(seeds.some((seed) => disagree(Rule, viewsOf(seed, 4), 4))).toBe(true)
    },
  )
})
