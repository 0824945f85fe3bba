/**
 * Whether 30 mining nodes agree. 27 nodes join the initial nodes at the default spacing, so blocks come ten times too fast
 * at first. After a payment and 36 more blocks, each node is asked once for its block six below alice's tip, and for
 * the payee's balance.
 */
import { satoshisPerCoin } from '@quorate/bitcoin-rules'
import { sized } from '../size.ts'
import {
  heightOf,
  nowSeconds,
  peakMegabytesOf,
  processorPercents,
  untilDownloaded,
  untilHeight,
} from './observation.ts'
import { startJoiners, startNetwork, stopAll } from './processes.ts'
import { report } from './report.ts'

const payee = 'bcrt1qw508d6qejxtdg4y5r3zarvary0c5xw7kygt080'
const depth = 6
const sum = (values: number[]) => values.reduce((total, value) => total + value, 0)

export async function measure(): Promise<void> {
  const network = await startNetwork(sized(undefined, 1))
  const { alice } = network
  const start = nowSeconds()
  const joiners = await startJoiners(sized(27, 1), alice)
  await untilDownloaded(joiners)
  report(`until ${joiners.length} joiners have the chain, s`, nowSeconds() - start)

  const nodes = [...network.initialNodes, ...joiners]
  await network.submit(`alice pays ${payee} 5`)
  const height = (await heightOf(alice)) + sized(36, 1)
  const percents = await processorPercents(nodes, untilHeight(alice, height))
  const block = await alice.client.blockAt(height - depth)
  let disagreeing = 0
  for (const { client } of nodes) {
    const isPaid = (await client.balance(payee)).confirmed === 5 * satoshisPerCoin
    if (!isPaid || (await client.blockAt(height - depth)) !== block) disagreeing += 1
  }
  report(`nodes that disagree, of ${nodes.length}`, disagreeing, { max: 0 })
  report('stale blocks that alice has', (await alice.client.status()).staleBlocks)
  report('processor of all nodes, % of a core', sum(percents))
  report('peak resident memory of all nodes, MB', sum(nodes.map(peakMegabytesOf)))
  await stopAll(network, ...joiners)
}
