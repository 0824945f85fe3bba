import { rosenfeldProbability } from '@quorate/protocols/nakamoto/presentation/reversal-risk'
import { describe, expect, test } from 'vitest'
import type { Block } from '../block.ts'
import type { ChainRules } from '../declaration.ts'
import { RuleError, Rules } from '../rules.ts'
import { studyPayments } from './payment-study.ts'
import type { Chance } from './sampling.ts'

const intervalMs = 10_000

function study(declared: ChainRules, hashShares: number[], seed = 1, blocks = 30_000) {
  const report = studyPayments(new Rules(declared, 4, { intervalMs }), seed, { hashShares, blocks })
  const attackers = report.attackers.map((attacker) => ({
    ...attacker,
    at: (depth: number) => attacker.byDepth[report.depths.indexOf(depth)] as Chance,
  }))
  return { ...report, attackers }
}

const checkpointAt = (depth: number): ChainRules => ({
  head: (current, added) =>
    added.work > current.work && current.height - current.commonAncestor(added).height < depth
      ? added
      : current,
})

describe('if the most work wins', () => {
  test('the intervals contain Rosenfeld’s formula, and there is no split', () => {
    const isCovered = [1, 2, 3, 4].flatMap((seed) => {
      const { attackers, depths } = study({}, [0.1, 0.3, 0.45, 0.51], seed)
      return attackers.flatMap(({ hashShare, at, split, followsMostWork, final }) => {
        expect([split.value, followsMostWork, final]).toEqual([null, true, at(6)])
        return depths.map((depth) => {
          const exact = rosenfeldProbability(hashShare, depth)
          return at(depth).low <= exact && exact <= at(depth).high
        })
      })
    })
    expect(isCovered.filter(Boolean).length / isCovered.length).toBeGreaterThan(0.9)
  })

  test('a small chance is measured closely, and a seed gives the same plain data', () => {
    const run = () =>
      studyPayments(new Rules({}, 4, { intervalMs }), 1, { hashShares: [0.1], blocks: 50_000 })
    const report = run()
    const final = report.attackers[0]?.final as Chance
    expect(final.high / final.low).toBeLessThan(1.5)
    expect(JSON.parse(JSON.stringify(run()))).toEqual(report)
  })
})

test('a rolling checkpoint stops even a majority, but can split the nodes', () => {
  const rules: ChainRules = { ...checkpointAt(10), final: (head) => head.ancestor(9) }
  const { attackers } = study(rules, [0.2, 0.75])
  for (const { at, final, split, followsMostWork } of attackers) {
    expect(at(9).low).toBeGreaterThan(0)
    expect([at(10).value, at(30).value, final?.value]).toEqual([null, null, null])
    expect(final?.high).toBeGreaterThan(0)
    expect(split.low).toBeGreaterThan(0)
    expect(followsMostWork).toBe(false)
  }
  expect(attackers[1]?.split.value).toBeGreaterThan(0.95)
})

test('the depths reach beyond a deep checkpoint and a deep final block', () => {
  const [majority] = study(checkpointAt(80), [0.75], 1, 0).attackers
  expect([majority?.at(50).value, majority?.at(100).value]).toEqual([1, null])
  const { depths, finalDepth } = study({ final: (head) => head.ancestor(249) }, [])
  expect([finalDepth, ...depths.slice(-2)]).toEqual([250, 250, 300])
})

test('final is asked during the race, and may finalise nothing', () => {
  // A large attacker slows the honest chain down, so its blocks reach this age with fewer confirmations.
  const final = (head: Block) =>
    head.latest(40).find(({ timeMs }) => timeMs < head.timeMs - 10 * intervalMs)
  const { attackers, finalDepth } = study({ final }, [0.2])
  expect(attackers[0]?.final?.low).toBeGreaterThan(rosenfeldProbability(0.2, finalDepth as number))
  const never = study({ final: () => undefined }, [0.2], 1, 0)
  expect([never.finalDepth, never.attackers[0]?.final]).toEqual([null, null])
})

test('if the most blocks win, a small attacker lowers its difficulty with late timestamps', () => {
  const rules: ChainRules = {
    difficulty: ({ difficulty, timeMs, parent }) =>
      difficulty / (1 + ((timeMs - parent.timeMs) / intervalMs - 1) / 20),
    valid: ({ timeMs, parent }, { nowMs }) =>
      timeMs > parent.timeMs && timeMs <= nowMs + 120 * intervalMs,
    head: (current, added) => (added.height > current.height ? added : current),
  }
  const [attacker] = study(rules, [0.1]).attackers
  expect(attacker?.falseTimestamps).toBe('latest')
  expect(attacker?.final?.low).toBeGreaterThan(0.5)
})

test('a penalty for late blocks does not stop an attacker that publishes its branch at once', () => {
  const head: ChainRules['head'] = (current, added, { receivedAtMs }) => {
    const fork = current.commonAncestor(added)
    const firstMs = receivedAtMs(added.ancestor(added.height - fork.height - 1))
    const ours = current.latest(current.height - fork.height)
    const delay = ours.filter((block) => receivedAtMs(block) < firstMs).length
    const penalty = delay < 5 ? 0 : (delay * (delay + 1)) / 2
    return added.height - penalty > current.height ? added : current
  }
  const [attacker] = study({ head }, [0.4]).attackers
  expect(attacker?.strategy.parameters.attackPublishesAt).toBe(1)
  expect(attacker?.at(6).low).toBeLessThan(rosenfeldProbability(0.4, 6))
  expect(attacker?.at(6).high).toBeGreaterThan(rosenfeldProbability(0.4, 6))
})

test('an author’s policy takes part, with its own timestamps', () => {
  const head: ChainRules['head'] = (current, added) =>
    added.work > current.work || (added.maker === 0 && added.timeMs === 7) ? added : current
  const chain = { head, policies: { seven: { timeMs: () => 7 } } }
  const [plain] = study({ head }, [0.1], 1, 3_000).attackers
  const [attacker] = study(chain, [0.1], 1, 3_000).attackers
  expect(plain?.final?.high).toBeLessThan(0.01)
  expect(attacker?.strategy.attack).toBe('seven')
  expect(attacker?.final?.value).toBeCloseTo(1, 6)
})

test('a weaker attacker never gets a higher bound than a stronger one', () => {
  const { attackers } = study(checkpointAt(4), [0.1, 0.2, 0.3, 0.4], 1, 3_000)
  const bounds = attackers.map(({ at }) => at(12).high)
  expect(bounds).toEqual(bounds.toSorted((left, right) => left - right))
})

test('a fork choice that reads the whole tree gets shorter races', () => {
  const head: ChainRules['head'] = (current, added, { children }) => {
    let last = current.commonAncestor(added)
    const sizeOf = (root: Block): number =>
      children(root).reduce((sum, child) => sum + sizeOf(child), 1)
    for (let next = children(last); next.length > 0; next = children(last))
      last = next.reduce((best, child) => (sizeOf(child) > sizeOf(best) ? child : best))
    return last
  }
  const { maxRaceBlocks, attackers } = study({ head }, [0.51], 1, 0)
  expect(maxRaceBlocks).toBeLessThan(study({}, []).maxRaceBlocks)
  expect([attackers[0]?.final?.value, attackers[0]?.split.value]).toEqual([1, null])
})

test('a mistake in a rule is a RuleError', () => {
  expect(() => study({ head: (current) => current }, [0.1])).toThrow(RuleError)
})

test('if uncles add weight, the attacker cites the honest blocks', () => {
  const weightOf = (tip: Block, fork: Block) =>
    tip.latest(tip.height - fork.height).reduce((sum, { uncles }) => sum + 1 + uncles.length, 0)
  const rules: ChainRules = {
    uncles(parent, { children }) {
      const chain = parent.latest(12)
      const known = [...chain, ...chain.flatMap(({ uncles }) => uncles)]
      const stale = known.flatMap((one) => [...children(one.parent), ...children(one)])
      return [...new Set(stale)].filter(
        (one) => !known.includes(one) && one.height > parent.height - 6,
      )
    },
    head(current, added) {
      const fork = current.commonAncestor(added)
      return weightOf(added, fork) > weightOf(current, fork) ? added : current
    },
  }
  const [attacker] = study(rules, [0.1], 1, 3_000).attackers
  expect(attacker?.at(6).low).toBeGreaterThan(3 * rosenfeldProbability(0.1, 6))
})
