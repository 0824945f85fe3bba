/**
 * Whether five miners' shares of 360 blocks of the active chain agree with their hash rates, at a spacing of 1 s. The
 * test is Pearson's chi-squared test at the 1% level, so a correct network misses the target in one run of 100.
 */

import { formatNumber } from '@quorate/primitives/quantity'
import { defaultHashesPerSecond } from '../../packages/bitcoin/src/network/hash-rate.ts'
import { sized } from '../size.ts'
import { heightOf, untilDownloaded, untilHeight } from './observation.ts'
import { type RunningNode, startNetwork, startNode, stopAll } from './processes.ts'
import { report } from './report.ts'

const blocks = sized(360, 2)
const joinerRates = [2_000, 5_000]
/** The 99th percentile of the chi-squared distribution with four degrees of freedom. */
const criticalValue = 13.28

export async function measure(): Promise<void> {
  const network = await startNetwork(1)
  const { alice, initialNodes } = network
  const joiners = await Promise.all(
    joinerRates.map((rate) =>
      startNode(['--join', alice.peerAddress, '--hashes-per-second', String(rate)]),
    ),
  )
  await untilDownloaded(joiners)
  const first = (await heightOf(alice)) + 1
  await untilHeight(alice, first + blocks + sized(6, 0))
  const winners: string[] = []
  for (let i = 0; i < blocks; i += 1) winners.push(await rewardedAddress(alice, first + i))
  await stopAll(network, ...joiners)

  const rates = [...initialNodes.map(() => defaultHashesPerSecond), ...joinerRates]
  const totalRate = rates.reduce((sum, rate) => sum + rate)
  let chiSquared = 0
  for (const [i, { address }] of [...initialNodes, ...joiners].entries()) {
    const rate = rates[i]!
    const expected = (blocks * rate) / totalRate
    const mined = winners.filter((winner) => winner === address).length
    chiSquared += (mined - expected) ** 2 / expected
    report(`blocks at ${formatNumber(rate)} hashes per second (${expected} expected)`, mined)
  }
  report('chi-squared', chiSquared, { max: criticalValue })
}

async function rewardedAddress({ client }: RunningNode, height: number): Promise<string> {
  const { url } = await client.status()
  const response = await fetch(new URL(`/rest/block/${await client.blockAt(height)}.json`, url))
  return JSON.parse(await response.text()).tx[0].vout[0].scriptPubKey.address
}
