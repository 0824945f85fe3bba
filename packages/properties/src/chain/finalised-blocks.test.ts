import type { Checker, NodeId } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { Chains, FinalisedBlocksAgree, HeadExtendsFinalised } from './finalised-blocks.ts'

/**
 * The properties that these events break.
 * @param events `0 ab`: node 0 adopts the chain a, b. `0 !b2`: it finalises b at height 2. `0 x`: it crashes.
 */
function brokenBy(...events: string[]): string[] {
  const all = new Chains()
  const checkers: Checker[] = [all, new FinalisedBlocksAgree(all), new HeadExtendsFinalised(all)]
  const chains = new Map<NodeId, string>()
  for (const [event, text] of events.entries()) {
    const [node, what] = [Number(text[0]), text.slice(2)]
    const moment = { event, timeMicros: event }
    const before = chains.get(node) ?? ''
    const differing = [...what].findIndex((id, i) => id !== before[i])
    const fork = differing < 0 ? what.length : differing
    const adopted = {
      tip: what.slice(-1),
      height: what.length,
      disconnected: before.length - fork,
      connected: what.slice(fork).split(''),
    }
    for (const checker of checkers) {
      if (what === 'x') checker.crashed?.(node, moment)
      else if (what[0] === '!')
        checker.output?.(
          node,
          { kind: 'finalised', block: what.charAt(1), height: Number(what[2]) },
          moment,
        )
      else checker.output?.(node, { kind: 'adopted', ...adopted }, moment)
    }
    if (what[0] !== '!') chains.set(node, what === 'x' ? '' : what)
  }
  return checkers.flatMap(({ violation }) => violation?.property ?? [])
}

const agree = 'finalised blocks agree'
const extend = 'the head extends the finalised block'

test.each([
  [['0 ab', '1 ac', '0 !a1', '1 !a1', '1 abd', '1 !d3', '0 !b2'], []],
  [['0 ab', '0 !b2', '0 x', '0 a', '0 !a1'], []],
  [['0 ab', '1 acd', '0 !b2', '1 !d3'], [agree]],
  [['0 abe', '1 ac', '0 !e3', '1 !c2'], [agree]],
  [['0 ab', '0 !b2', '0 x', '0 ac', '0 !c2'], [agree]],
  [['0 ab', '1 cb', '0 !b2', '1 !b2'], [agree]],
  [['0 ab', '0 !b2', '0 acd'], [extend]],
  [['0 ab', '0 !c2'], [extend]],
  [['0 ab', '0 !b2', '0 !a1'], [extend]],
])('%j breaks %j', (events, properties) => {
  expect(brokenBy(...events)).toEqual(properties)
})
