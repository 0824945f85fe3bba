import { join } from 'node:path'
import { incentives } from '@quorate/engines'
import { expect, test } from 'vitest'

const ethereum = join(import.meta.dirname, '../../../../examples/chains/ethereum.ts')

test("with Ethereum's uncles, the thresholds are Niu and Feng's", async () => {
  const incomeOf = async (eip100: number) =>
    (await incentives(ethereum, { policy: 'selfish-mining', gamma: 0.5, parameters: { eip100 } }))
      .thresholds.income as number
  expect(Math.abs((await incomeOf(0)) - 0.054)).toBeLessThan(0.015)
  expect(Math.abs((await incomeOf(1)) - 0.27)).toBeLessThan(0.015)
})
