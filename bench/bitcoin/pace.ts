/**
 * Whether the pace returns to a spacing of 1 s after the network grows from 3 nodes to 30, and after it shrinks again.
 *
 * The difficulty needs three retargets to follow: the first sees only a part of the change, and a factor of ten takes
 * two steps of at most four. The pace is the mean of the next 108 blocks, by the benchmark's clock. Its standard error
 * is about 10%.
 */

import { fast } from '@quorate/bitcoin-rules'
import { maxOf } from '@quorate/protocol-api'
import { defaultHashesPerSecond } from '../../packages/bitcoin/src/network/hash-rate.ts'
import { sized } from '../size.ts'
import {
  heightOf,
  nowSeconds,
  peakMegabytesOf,
  untilDownloaded,
  untilHeight,
} from './observation.ts'
import { type RunningNode, startJoiners, startNetwork, stopAll } from './processes.ts'
import { report } from './report.ts'

const period = fast.retargetInterval
const measuredBlocks = sized(3 * period, 1)

export async function measure(): Promise<void> {
  const network = await startNetwork(1)
  const { alice, initialNodes } = network
  const joiners = await startJoiners(sized(27, 1), alice)
  await untilDownloaded(joiners)
  await measureRecovery(alice, initialNodes.length + joiners.length)
  await stopAll(...joiners)
  await measureRecovery(alice, initialNodes.length)
  // Alice is not idle, because the benchmark polls her.
  const megabytes = maxOf(initialNodes.slice(1).map(peakMegabytesOf))
  report(`peak resident memory at height ${await heightOf(alice)}, MB`, megabytes, { max: 150 })
  await network.stop()
}

async function measureRecovery(observer: RunningNode, nodes: number): Promise<void> {
  const changed = nowSeconds()
  const height = await heightOf(observer)
  const thirdRetarget = sized((Math.floor(height / period) + 3) * period, height)
  await untilHeight(observer, thirdRetarget)
  const recovered = nowSeconds()
  report(`${nodes} nodes: until the third retarget, s`, recovered - changed)
  await untilHeight(observer, thirdRetarget + measuredBlocks)
  const spacingSeconds = (nowSeconds() - recovered) / measuredBlocks
  report(`${nodes} nodes: time per block after that, s`, spacingSeconds, { min: 0.7, max: 1.3 })
  const { pace } = await observer.client.status()
  // The pace would also be right if the joiners never mined. One retarget has a standard error of 17%.
  const expected = nodes * defaultHashesPerSecond
  report(`${nodes} nodes: difficulty in the end, hashes per block`, pace.hashesPerBlock, {
    min: expected / 2,
    max: expected * 2,
  })
}
