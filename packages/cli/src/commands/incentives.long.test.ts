import { join } from 'node:path'
import { incentives } from 'quorate/engines'
import { expect, test } from 'vitest'

const example = (name: string) =>
  join(import.meta.dirname, `../../../../examples/chains/${name}.ts`)

test("with Ethereum's uncles, the thresholds are Niu and Feng's", async () => {
  const incomeOf = async (eip100: number) =>
    (
      await incentives(example('ethereum'), {
        policy: 'selfish-mining',
        gamma: 0.5,
        parameters: { eip100 },
      })
    ).thresholds.income as number
  expect(Math.abs((await incomeOf(0)) - 0.054)).toBeLessThan(0.015)
  expect(Math.abs((await incomeOf(1)) - 0.27)).toBeLessThan(0.015)
})

test("Bitcoin's time warp is found, and is gone under BIP 54", async () => {
  const violationsWith = async (bip54: number) =>
    (await incentives(example('bitcoin'), { parameters: { bip54 } })).violations
  expect(await violationsWith(0)).toMatchObject([
    { failure: 'fast', explanation: expect.stringContaining('(a time warp)') },
  ])
  expect(await violationsWith(1)).toEqual([])
})
