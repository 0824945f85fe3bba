import type { Block } from '@quorate/user-chains/block'
import type { ChainRules } from '@quorate/user-chains/declaration'
import { Rules } from '@quorate/user-chains/rules'
import { expect, test } from 'vitest'
import { type DishonestBlock, probeRules } from './probe.ts'
import { parameters } from './testing/study.ts'

const probeOf = (rules: ChainRules) => probeRules(new Rules(rules, 4, parameters))

const checks: { readonly [kind in DishonestBlock]: NonNullable<ChainRules['valid']> } = {
  future: ({ timeMs }, { nowMs }) => timeMs <= nowMs + 600_000,
  past: ({ timeMs, parent }) => timeMs > parent.timeMs,
  ancestor: (block) => block.uncles.every((uncle) => uncle.commonAncestor(block) !== uncle),
  repeated: ({ uncles }) => new Set(uncles).size === uncles.length,
  cited: ({ uncles, parent }) => uncles.every((uncle) => !parent.uncles.includes(uncle)),
}
const kinds = Object.keys(checks) as DishonestBlock[]

const rulesWithout = (missing?: DishonestBlock): ChainRules => ({
  uncles: (parent, { children }) =>
    children(parent.parent).filter((one) => parent.height > 0 && one !== parent),
  valid: (block, view) => kinds.every((kind) => kind === missing || checks[kind](block, view)),
})

test('a rule with every check accepts nothing, and its limit on timestamps is found', () => {
  expect(probeOf(rulesWithout())).toMatchObject({ accepted: [], maxAheadIntervals: 61 })
})

test.each(kinds)('without the check against %s, exactly that is accepted', (kind) => {
  expect(probeOf(rulesWithout(kind)).accepted).toEqual([kind])
})

test('delays matter only to rules that look at stale blocks or at when blocks arrived', () => {
  const heavier = (current: Block, added: Block) => (added.work > current.work ? added : current)
  const all: ChainRules[] = [
    { head: heavier },
    {
      head: (current, added, view) =>
        view.receivedAtMs(added) < 0 ? current : heavier(current, added),
    },
    rulesWithout(),
  ]
  expect(all.map((rules) => probeOf(rules).dependsOnDelays)).toEqual([false, true, true])
})
