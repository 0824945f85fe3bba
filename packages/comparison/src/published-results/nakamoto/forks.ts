import { pow } from '@quorate/primitives/exact-math'
import { percentText } from '@quorate/primitives/quantity'
import { addAll } from '@quorate/protocol-api'
import { bitcoin } from '@quorate/simulator/simulation/network/profiles'
import { computedRow, measuredRow, type Reproduction, type Row } from '../reproduction.ts'
import { averagePropagation, type PropagationAverage } from './propagation-average.ts'

/** Decker and Wattenhofer 2013, section V: 10,000 blocks of 2012, of which 169 were contested. */
const observedForks = 0.0169
const observedSpacingSeconds = 633.68
/** The mean time until a node receives a new block. Their model uses this value. */
const observedDelaySeconds = 11.37
/** Section IV: half of the nodes had a block after that time. */
const observedMedianSeconds = 6.5

/**
 * Their model (equation 10): a fork happens when any node that lacks a block finds another. For each second
 * of the delay, the probability is that of finding a block.
 */
export function forkProbability(delaySeconds: number, spacingSeconds: number): number {
  return 1 - pow(1 - 1 / spacingSeconds, delaySeconds)
}

/**
 * Links are faster today. This size is chosen so that the mean delay of blocks is the one of 2012.
 */
const blockBytes = 3_700_000
const closeDelay = 0.1
/**
 * Blocks spread in another network than theirs, with another distribution of delays: see the
 * finding.
 */
const closeMedian = 0.25

const spacings = [634, 300, 120] as const

export const forks: Reproduction = {
  name: 'forks',
  title: 'Forks, from the time that blocks take to spread',
  source: 'Decker and Wattenhofer 2013, sections IV and V',
  run(effort, progress) {
    const simulations = effort === 'full' ? 10 : 2
    const rows: Row[] = [
      computedRow({
        name: 'model, with their delay of 11.37 s',
        theirs: 0.0178,
        ours: forkProbability(observedDelaySeconds, observedSpacingSeconds),
        decimals: 4,
        how: '1 − (1 − 1/633.68)^11.37',
      }),
    ]
    for (const [i, spacingSeconds] of spacings.entries()) {
      const config = { network: bitcoin, nodes: 100, miners: 100, spacingSeconds, blockBytes }
      const sizes = { compactBlockBytes: blockBytes, compactBlockUsage: 1 }
      const measured = averagePropagation({ ...config, ...sizes }, 1_000, simulations)
      if (i === 0) addAll(rows, observedRows(measured))
      rows.push(modelRow(measured, spacingSeconds))
      progress?.(i + 1, spacings.length)
    }
    return rows
  },
}

function observedRows(measured: PropagationAverage): Row[] {
  const { blocks, staleRate, staleRateError, meanDelaySeconds, reachedSeconds } = measured
  const how = `blocks of ${blockBytes} bytes sent whole, ${measured.how}`
  const { half } = reachedSeconds
  return [
    {
      name: 'mean delay, s (set)',
      theirs: observedDelaySeconds,
      ours: meanDelaySeconds,
      tolerance: percentText(closeDelay),
      agrees: Math.abs(meanDelaySeconds / observedDelaySeconds - 1) <= closeDelay,
      runs: blocks,
      how,
    },
    {
      name: 'median delay, s',
      theirs: observedMedianSeconds,
      ours: half,
      tolerance: percentText(closeMedian),
      agrees: Math.abs(half / observedMedianSeconds - 1) <= closeMedian,
      runs: blocks,
      how,
      finding:
        'their delays had a long tail, of nodes that were slow or came and went; ours have none, so that with the same mean the median is later. Forks follow the mean.',
    },
    measuredRow({
      name: 'forks a block, as observed',
      theirs: observedForks,
      ours: staleRate,
      standardError: staleRateError,
      runs: blocks,
      how,
    }),
  ]
}

/** Whether the model predicts our forks from our delay. */
function modelRow(measured: PropagationAverage, spacingSeconds: number): Row {
  const { blocks, staleRate, staleRateError, meanDelaySeconds, how } = measured
  return measuredRow({
    name: `stale blocks, against the model with the measured delay, a block every ${spacingSeconds} s`,
    theirs: expectedStaleRate(meanDelaySeconds, spacingSeconds),
    ours: staleRate,
    standardError: staleRateError,
    runs: blocks,
    how: `blocks of ${blockBytes} bytes sent whole, ${how}`,
  })
}

/** Forks a block of the chain, as the model has them, as a share of all blocks found. */
function expectedStaleRate(delaySeconds: number, spacingSeconds: number): number {
  const forksPerBlock = forkProbability(delaySeconds, spacingSeconds)
  return forksPerBlock / (1 + forksPerBlock)
}
