import bitcoinData from '@quorate/simulator/data/network/bitcoin-2019.json' with { type: 'json' }
import { bitcoin } from '@quorate/simulator/simulation/network/profiles'
import type { Reproduction, Row } from '../reproduction.ts'
import { averagePropagation } from './propagation-average.ts'

interface ObservedChain {
  readonly name: string
  readonly blockIntervalSeconds: number
  readonly meanBlockBytes: number
  /** The number of nodes in the real network. */
  readonly nodes: number
  readonly staleRate: number
  readonly finding: string
}

const observed = bitcoinData.observed['Gervais et al. 2016']

/**
 * Gervais, Karame, Wüst, Glykantzis, Ritzdorf and Čapkun 2016, table 3: what was observed of the
 * chains of 2015 and 2016. Bitcoin's rate is also the one that SimBlock is tested against.
 * Ethereum's agrees with 20,750 uncles for 280,000 blocks (6.89%: V. Buterin, "More uncle
 * statistics", 2015). For Ethereum we take an interval of 12 to 15 s and blocks of about 1.5 kB.
 */
const chains: readonly ObservedChain[] = [
  {
    ...observed.Bitcoin,
    name: 'Bitcoin',
    finding:
      'their simulation, of a network that sends blocks whole, has 1.85% for it: Bitcoin itself had a relay network between miners',
  },
  {
    ...observed.Litecoin,
    name: 'Litecoin',
    finding: 'miners were nearer to each other than nodes are',
  },
  {
    ...observed.Dogecoin,
    name: 'Dogecoin',
    finding: 'miners were nearer to each other than nodes are',
  },
  {
    name: 'Ethereum',
    blockIntervalSeconds: 13,
    meanBlockBytes: 1_500,
    nodes: 4_000,
    staleRate: 0.068,
    finding: 'its nodes sent new blocks unasked, which here takes a question and an answer more',
  },
]

/** Pools, as in their simulator. */
const miners = 16
/**
 * They had many more nodes, but the way of a block grows only with the logarithm of their number.
 */
const nodes = 300
/** The links are those of 2019, not of 2016, so only the order of magnitude can agree. */
const withinFactor = 2

export const staleRates: Reproduction = {
  name: 'stale-rates',
  title: 'Stale blocks of four chains',
  source: 'Gervais et al. 2016, table 3',
  run(effort, progress) {
    const simulations = effort === 'full' ? 10 : 2
    const blocksPerSimulation = effort === 'full' ? 1_000 : 250
    return chains.map((chain, i): Row => {
      const { name, staleRate, blockIntervalSeconds, meanBlockBytes, finding } = chain
      const measured = averagePropagation(
        {
          network: bitcoin,
          nodes,
          miners,
          spacingSeconds: blockIntervalSeconds,
          blockBytes: meanBlockBytes,
          compactBlockBytes: meanBlockBytes,
          compactBlockUsage: 1,
        },
        blocksPerSimulation,
        simulations,
      )
      progress?.(i + 1, chains.length)
      const ours = measured.staleRate
      const reach = 3 * measured.staleRateError
      return {
        name,
        theirs: staleRate,
        ours,
        standardError: measured.staleRateError,
        tolerance: `a factor of ${withinFactor}, and 3 standard errors`,
        agrees:
          ours - reach <= staleRate * withinFactor && ours + reach >= staleRate / withinFactor,
        runs: measured.blocks,
        how: `blocks of ${meanBlockBytes} bytes sent whole, ${measured.how}`,
        finding,
      }
    })
  },
}
