import { sqrt } from '@quorate/primitives/exact-math'
import type { NetworkProfile } from '@quorate/simulator/simulation/network/profile'
import { measurePropagation, type PropagationMeasurement } from './propagation-measurement.ts'

export interface PropagationConfig {
  readonly network: NetworkProfile
  readonly nodes: number
  /** The number of nodes that mine, all with equal hash power. */
  readonly miners: number
  readonly spacingSeconds: number
  readonly blockBytes: number
  /** The same as `blockBytes` if blocks are sent whole. */
  readonly compactBlockBytes: number
  readonly compactBlockUsage: number
}

export interface PropagationAverage {
  readonly blocks: number
  readonly stale: number
  readonly staleRate: number
  /** The standard error of a count of rare, independent events. */
  readonly staleRateError: number
  readonly meanDelaySeconds: number
  readonly reachedSeconds: PropagationMeasurement['reachedSeconds']
  readonly how: string
}

/** Averages several simulations, each with a new random topology and placement. */
export function averagePropagation(
  config: PropagationConfig,
  blocksPerSimulation: number,
  simulations: number,
): PropagationAverage {
  const { network, nodes, miners, spacingSeconds, ...sizes } = config
  const hashShares = Array.from({ length: nodes }, (_, node) => (node < miners ? 1 / miners : 0))
  const parameters = { miners, targetSpacingSeconds: spacingSeconds, ...sizes }
  const all = Array.from({ length: simulations }, (_, index) =>
    measurePropagation({ hashShares, network, parameters }, blocksPerSimulation, index + 1),
  )
  const sum = (of: (one: PropagationMeasurement) => number) =>
    all.reduce((total, one) => total + of(one), 0)
  const mean = (of: (one: PropagationMeasurement) => number) => sum(of) / simulations
  const blocks = sum((one) => one.blocks)
  const stale = sum((one) => one.stale)
  return {
    blocks,
    stale,
    staleRate: stale / blocks,
    // One more than were seen: if there were none, the error must not be zero.
    staleRateError: sqrt(stale + 1) / blocks,
    meanDelaySeconds: mean((one) => one.meanDelaySeconds),
    reachedSeconds: {
      half: mean((one) => one.reachedSeconds.half),
      ninety: mean((one) => one.reachedSeconds.ninety),
      all: mean((one) => one.reachedSeconds.all),
    },
    how: `${nodes} nodes on '${network.name}', ${miners} of them mine, a block every ${spacingSeconds} s, seeds 1 to ${simulations}`,
  }
}
