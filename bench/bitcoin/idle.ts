/**
 * What a node costs while it mines at the default rate and spacing, and gets no requests. Three initial nodes and a joiner
 * run for a minute after a warm-up, and the costliest node counts. `pace` reports the memory at a greater height.
 */

import { setTimeout } from 'node:timers/promises'
import { maxOf } from '@quorate/protocol-api'
import { sized } from '../size.ts'
import { peakMegabytesOf, processorPercents, untilDownloaded } from './observation.ts'
import { startJoiners, startNetwork, stopAll } from './processes.ts'
import { report } from './report.ts'

export async function measure(): Promise<void> {
  const network = await startNetwork(sized(undefined, 1))
  const joiners = await startJoiners(1, network.alice)
  const nodes = [...network.initialNodes, ...joiners]
  await untilDownloaded(nodes)
  await setTimeout(sized(10_000, 0))
  const percents = await processorPercents(nodes, setTimeout(sized(60_000, 100)))
  report('processor, % of a core', maxOf(percents), { max: 3 })
  report('peak resident memory, MB', maxOf(nodes.map(peakMegabytesOf)), { max: 150 })
  await stopAll(network, ...joiners)
}
