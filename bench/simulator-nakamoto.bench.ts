/**
 * The simulator on Nakamoto consensus: blocks per second with 1,000 nodes on the `bitcoin` network, and the
 * memory per node.
 */
import { formatInteger } from '@quorate/primitives/quantity'
import type { Scenario } from '@quorate/simulator/experiments'
import { heapBytesOf, measure, show } from './simulated-run.ts'
import { sized } from './size.ts'

const nodes = sized(1000, 20)
const nakamoto: Scenario = { protocol: 'nakamoto', nodes, network: 'bitcoin', until: 100, seed: 1 }

const chain = measure(nakamoto, false)
show(`nakamoto, ${formatInteger(nodes)} nodes`, chain)
const blocks = (chain.decisions / chain.processorSeconds).toFixed(0)
const eventsPerBlock = formatInteger(Math.round(chain.events / chain.decisions))
process.stdout.write(`  ${blocks} blocks per CPU second, ${eventsPerBlock} events per block\n`)
const kilobytes = (heapBytesOf(nakamoto) / nodes / 1024).toFixed(0)
process.stdout.write(`  ${kilobytes} kB of heap per node after ${chain.decisions} blocks\n`)
