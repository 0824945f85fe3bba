import { parameterValues } from '@quorate/protocol-api'
import { variantNamed } from '@quorate/protocols'
import { LinkedBlock } from '@quorate/user-chains/block'
import type { ChainRules } from '@quorate/user-chains/declaration'
import { studyPace } from '@quorate/user-chains/pace/study-pace'
import { Rules } from '@quorate/user-chains/rules'
import { loadProtocols } from '@quorate/user-code/loader/user-protocol'
import { describe, expect, test } from 'vitest'
import { paceAnswer, paceRows } from './pace-report.ts'
import { paceSection } from './pace-section.ts'
import { chainNamed } from './subject.ts'

async function rulesOf(example: string): Promise<Rules> {
  const file = new URL(`../../../../examples/chains/${example}.ts`, import.meta.url).pathname
  await loadProtocols([file])
  const { parameters } = variantNamed(file).node.schema
  return new Rules(chainNamed(file), 2, parameterValues(parameters))
}

/** Returns a function that adds blocks at an interval, and gives the difficulty of the next one. */
function chainUnder(rules: Rules) {
  let head = LinkedBlock.genesis(undefined)
  return (blocks: number, seconds: number) => {
    for (let i = 0; i < blocks; i += 1)
      head = new LinkedBlock(
        head,
        0,
        head.timeMs + 1_000 * seconds,
        rules.difficulty(head, 0, 0),
        0.5,
      )
    return rules.difficulty(head, 0, 0)
  }
}

describe("Bitcoin Cash's rules", () => {
  test('cw-144 gives the targets in the test case of its specification', async () => {
    const add = chainUnder(await rulesOf('cw-144'))
    // Each target begins with 0x1c, and the first is 0x1c0fffff.
    const expectTarget = (difficulty: number, mantissa: number) =>
      expect((difficulty * mantissa) / 0x0fffff).toBeCloseTo(1, 4)
    expect([add(2_059, 600), add(1, 6_000), add(1, -4_800), add(20, 600), add(1, 550)]).toEqual([
      1, 1, 1, 1, 1,
    ])
    expectTarget(add(10, 550), 0x0fe7b1)
    expectTarget(add(20, 10), 0x0db19f)
    expectTarget(add(1, 6_000), 0x0d9222)
    expectTarget(add(93, 6_000), 0x2f13b9)
    expectTarget(add(1, 6_000), 0x2ee9bf)
  })

  test('ASERT halves the difficulty for every two days behind the schedule', async () => {
    const add = chainUnder(await rulesOf('asert'))
    expect([add(10, 600), add(1, 600 + 172_800), add(576, 0)]).toEqual([1, 0.5, 2])
    expect(add(1, 600 + 86_400)).toBeCloseTo(Math.SQRT2, 3)
  })

  test('with a hopping miner, cw-144 costs the steady miners far more than ASERT', async () => {
    const [cw, asert] = [
      studyPace(await rulesOf('cw-144'), 1).pace,
      studyPace(await rulesOf('asert'), 1).pace,
    ]
    expect(Math.abs((cw.hopping?.oscillation.periodBlocks ?? 0) - 144)).toBeLessThan(10)
    expect(asert.hopping?.oscillation.periodBlocks).toBeNull()
    expect(cw.hopping?.steadyLoss.value).toBeGreaterThan(5 * (asert.hopping?.steadyLoss.value ?? 1))
    expect(paceAnswer(asert)).toMatch(/600 s\. A hopping .* factor of 1\.0\d, .* miners 0\.\d+%\.$/)
    expect(paceAnswer(cw)).toMatch(
      /600 s\. A hopping .* factor of 1\.[1-9]\d?, .* miners [4-9]\.\d%\.$/,
    )
    expect(paceRows(cw).filter(([label]) => label.length > 20)).toEqual([])
    expect(paceSection(cw).content.match(/<svg/g)).toHaveLength(4)
  })
})

test.each<[number, RegExp, number]>([
  [3, /^Not quite: .*the rule difficulty gives a block every/, 2],
  [30, /^No: .*the rule difficulty makes the chain over ten times too slow/, 0],
])('a constant difficulty of %d is blamed on its rule', (difficulty, answer, plots) => {
  const rules: ChainRules = { difficulty: () => difficulty }
  const pace = studyPace(new Rules(rules, 2, { intervalMs: 10_000 }), 1).pace
  expect(paceAnswer(pace)).toMatch(answer)
  expect(paceSection(pace).content.split('<svg')).toHaveLength(plots + 1)
})
