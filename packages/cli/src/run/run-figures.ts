import {
  formatInteger,
  formatNumber,
  percentText,
  pluralize,
  secondsText,
  timeSpan,
} from '@quorate/primitives/quantity'
import type { ChainReport, Experiment, RunReport } from '@quorate/simulator/experiments'
import { faultCounts } from '@quorate/simulator/simulation/faults/fault-counts'
import { defaultDelayBound } from '@quorate/simulator/simulation/network/synchrony'
import { difficultyRangeText } from '@quorate/user-chains/pace/pace-text'
import { entriesText } from '@quorate/user-chains/state/state-words'

/** A figure of a run in words. An empty label continues the figure before it. */
export type Figure = readonly [label: string, text: string]

const row = (label: string, text: string): Figure => [label, text]

/** The main settings of a run: `3 nodes on wan, chaos, seed 1`. */
export function settingsText(report: RunReport, { plan }: Experiment): string {
  const { scenario } = report
  const parts = [
    `${pluralize(report.nodes, 'node')} on ${plan.network.name === 'file' ? 'a custom network' : plan.network.name}`,
    ...synchronyWords(plan),
    ...(scenario.chaos ? ['chaos'] : []),
    ...(report.byzantine ? [`Byzantine ${report.byzantine.join(' ')}`] : []),
    `seed ${report.seed}`,
  ]
  return parts.join(', ')
}

/** The network's timing in words, if the scenario sets it. */
function synchronyWords({ scenario, synchrony, network }: Experiment['plan']): string[] {
  if (scenario.synchrony === undefined) return []
  switch (synchrony.kind) {
    case 'partial':
      return [`timely after ${timeSpan(synchrony.gstMicros)}`]
    case 'synchronous': {
      const { delays } = synchrony
      const bound = `Δ = ${timeSpan(defaultDelayBound(network))}`
      const range = delays === 'slow' ? bound : delays === 'fast' ? '0' : `0 or ${bound}`
      return [delays ? `synchronous with delays of ${range}` : synchrony.kind]
    }
    case 'asynchronous':
      return [synchrony.kind]
    case 'measured':
      return []
  }
}

/** `1`, `1 and 2`, `1, 2 and 3`. */
export function listed(numbers: readonly number[]): string {
  const last = numbers.at(-1)
  return numbers.length === 1 ? `${last}` : `${numbers.slice(0, -1).join(', ')} and ${last}`
}

/** The number of faults of each kind, such as `crash (3)`. */
export function faultTexts({ faults }: Experiment): string[] {
  return faultCounts(faults.injected).map(([kind, count]) => `${kind} (${formatInteger(count)})`)
}

/** The label of the outcome row, and the unit by which messages are divided. */
export function answerOf({ plan }: Experiment): { readonly label: string; readonly each: string } {
  switch (plan.protocol.shape) {
    case 'chain':
      return { label: 'blocks', each: 'block' }
    case 'log':
      return { label: 'decisions', each: 'decision' }
    case 'decision':
      return { label: 'decided', each: 'decision' }
    case 'none':
      return { label: 'ran', each: 'step' }
  }
}

/** The outcome of the run: how much was decided, or which value, and in what time. */
export function answerRows(report: RunReport, experiment: Experiment): Figure[] {
  const { decided, metrics, virtualSeconds, byzantine } = report
  const { label } = answerOf(experiment)
  const time = virtualTime(virtualSeconds)
  switch (experiment.plan.protocol.shape) {
    case 'chain':
    case 'log':
      return [row(label, `${formatInteger(metrics.decisions)} in ${time}`)]
    case 'decision': {
      const all = report.nodes - (byzantine?.length ?? 0)
      const kind = byzantine ? 'correct node' : 'node'
      const values = (decided ?? []).map(({ value, nodes }, i, { length }) => {
        const who = length === 1 ? '' : `: ${listed(nodes)}`
        const by = `${nodes.length} of ${pluralize(all, kind)}${who}`
        return row(i === 0 ? label : '', `'${value}' by ${by}`)
      })
      return [...(values.length > 0 ? values : [row(label, 'nothing')]), row('ran', time)]
    }
    case 'none':
      return [row(label, time)]
  }
}

export function rateRows({ rate }: RunReport): Figure[] {
  if (!rate) return []
  const { offeredPerSecond, completedPerSecond, clients, reached, remark } = rate
  const figures = `${formatNumber(offeredPerSecond)} requests per second offered, ${formatNumber(completedPerSecond)} completed, with ${pluralize(clients, 'client')}`
  return [
    row('rate', reached ? figures : `not reached: ${figures}`),
    ...(remark ? [row('', remark)] : []),
  ]
}

function virtualTime(seconds: number): string {
  return `${timeSpan(Math.round(seconds * 1_000_000))} of virtual time`
}

export function latencyRows({ metrics }: RunReport): Figure[] {
  const { latencyMs, givenUp, stillWaiting, longestOutageMs } = metrics
  if (!latencyMs) return []
  const { p50, p99, max } = latencyMs
  const figures = `p50 ${formatNumber(p50)} ms, p99 ${formatNumber(p99)} ms, at most ${formatNumber(max)} ms`
  const without = [
    ...(givenUp > 0 ? [`${formatInteger(givenUp)} timed out`] : []),
    ...(stillWaiting > 0
      ? [`at least ${formatInteger(stillWaiting)} still waiting at the end`]
      : []),
  ].join(', ')
  const outage = timeSpan(Math.round((longestOutageMs ?? 0) * 1000))
  return [
    row('outage', `${outage}, the longest time without any answer`),
    row('latency', figures),
    ...(without === '' ? [] : [row('unanswered', without)]),
  ]
}

/** What Byzantine miners have gained, next to what honest mining would have given them. */
function attackerRows(chain: ChainReport, { plan, world: simulator }: Experiment): Figure[] {
  const miners = [...plan.byzantine.keys()].filter((node) => simulator.mining.hasMined[node])
  if (miners.length === 0 || chain.height === 0) return []
  const theirShare = (shares: readonly number[]) =>
    percentText(miners.reduce((sum, node) => sum + (shares[node] ?? 0), 0))
  const rewards = chain.rewardShares ? `${theirShare(chain.rewardShares)} of the rewards and ` : ''
  const text = `${rewards}${theirShare(chain.minerShares)} of the chain, with ${theirShare(plan.hashShares)} of the hash power`
  return [row('attacker', text)]
}

function paceRows({ intervalSeconds, difficulty, paceRemark }: ChainReport): Figure[] {
  if (!intervalSeconds) return []
  const { mean, target } = intervalSeconds
  const interval = `${timeSpan(mean * 1_000_000)} on average, and the target is ${timeSpan(target * 1_000_000)}`
  return [
    row('interval', interval),
    ...(difficulty ? [row('difficulty', difficultyRangeText(difficulty))] : []),
    ...(paceRemark ? [row('remark', paceRemark)] : []),
  ]
}

function stateRows({ state }: ChainReport): Figure[] {
  if (!state?.entries) return []
  const { entries, hasMoreKeys } = state
  return [row('state', entriesText(entries, entries.length) + (hasMoreKeys ? ', …' : ''))]
}

export function chainRows(chain: ChainReport, experiment: Experiment): Figure[] {
  const { p50, p90, p100 } = chain.propagationSeconds
  const stale = `${percentText(chain.staleRate)} of ${pluralize(chain.blocks, 'block')}`
  const depth = chain.maxReorgDepth
  const rows = [
    ...attackerRows(chain, experiment),
    ...stateRows(chain),
    ...paceRows(chain),
    row('stale', stale),
    row('reorg', depth === 0 ? 'none' : `at most ${pluralize(depth, 'block')} deep`),
  ]
  if (p100 > 0) {
    const times = `50% of nodes in ${secondsText(p50 * 1e6)}, 90% in ${secondsText(p90 * 1e6)}, all in ${secondsText(p100 * 1e6)}`
    rows.push(row('propagation', times))
  }
  if (chain.finalised) {
    const { height, afterSeconds } = chain.finalised
    const after = timeSpan(Math.round(afterSeconds.p50 * 1_000_000))
    rows.push(
      row('finalised', `${pluralize(height, 'block')}, a median of ${after} after their proposal`),
    )
  }
  return rows
}
