/**
 * The cost of `bitcoin --join`, from the start of its process until it has verified its only peer's chain. The chain
 * is backdated, has the easiest difficulty and has no payments. Nobody mines. Each figure is the median of three joins.
 */

import { formatNumber } from '@quorate/primitives/quantity'
import { bootstrapBackdated } from '../../packages/bitcoin/src/testing/backdated-network.ts'
import { median } from '../service/table.ts'
import { sized } from '../size.ts'
import { newFolder } from './installation.ts'
import { nowSeconds, peakMegabytesOf, processorSecondsOf, until } from './observation.ts'
import { type RunningNode, startNode } from './processes.ts'
import { report } from './report.ts'

interface Cost {
  readonly seconds: number
  readonly processorSeconds: number
  readonly megabytes: number
}

const noMining = ['--hashes-per-second', '0']

export async function measure(): Promise<void> {
  const height = sized(10_000, 10)
  const short = await measureAt(height, { max: 10 })
  const long = await measureAt(10 * height)
  const target = { max: 12 }
  report('ratio of the elapsed times', long.seconds / short.seconds, target)
  report('ratio of the processor times', long.processorSeconds / short.processorSeconds, target)
  report('ratio of the memory', long.megabytes / short.megabytes, target)
}

async function measureAt(height: number, targetSeconds?: { max: number }): Promise<Cost> {
  const directory = newFolder()
  await bootstrapBackdated({ directory, name: 'alice', height })
  const peer = await startNode(noMining, directory)
  const costs: Cost[] = []
  for (let round = 0; round < sized(3, 1); round += 1) costs.push(await joinOnce(peer, height))
  await peer.stop()
  const seconds = median(costs.map((cost) => cost.seconds))
  const processorSeconds = median(costs.map((cost) => cost.processorSeconds))
  const megabytes = median(costs.map((cost) => cost.megabytes))
  const label = `height ${formatNumber(height)}`
  report(`${label}: elapsed time, s`, seconds, targetSeconds)
  report(`${label}: processor time, s`, processorSeconds)
  report(`${label}: peak resident memory, MB`, megabytes)
  return { seconds, processorSeconds, megabytes }
}

async function joinOnce({ peerAddress }: RunningNode, height: number): Promise<Cost> {
  const start = nowSeconds()
  const joiner = await startNode(['--join', peerAddress, ...noMining])
  const hasChain = async () => {
    const { tip, download } = await joiner.client.status()
    return tip.height === height && download === undefined
  }
  await until('the download', hasChain, 100)
  const cost = {
    seconds: nowSeconds() - start,
    processorSeconds: processorSecondsOf(joiner),
    megabytes: peakMegabytesOf(joiner),
  }
  await joiner.stop()
  return cost
}
