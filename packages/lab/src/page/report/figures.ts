import {
  byteCount,
  formatInteger,
  formatNumber,
  percentText,
  pluralize,
  secondsText,
  timeSpan,
} from '@quorate/primitives/quantity'
import { maxOf } from '@quorate/protocol-api'
import type { ChainReport, RunReport } from '@quorate/simulator/experiments'

export interface Figure {
  readonly value: string
  readonly label: string
  readonly note?: string
}

/** The metrics of a run, the most important first. */
export function figuresOf(report: RunReport): readonly Figure[] {
  const { metrics, virtualSeconds, chain, decided = [], byzantine = [] } = report
  const what = chain ? 'block' : 'decision'
  const {
    messages,
    messagesPerDecision: each,
    latencyMs,
    longestOutageMs,
    events,
    faults,
  } = metrics
  return [
    {
      value: formatInteger(metrics.decisions),
      label: metrics.decisions === 1 ? what : `${what}s`,
      note: `in ${secondsText(virtualSeconds * 1e6)} of virtual time`,
    },
    ...decided.map(({ value, nodes }) => ({
      value,
      label: 'decided',
      note: `by ${pluralize(nodes.length, 'node')}`,
    })),
    ...(latencyMs
      ? [
          {
            value: `${formatNumber(latencyMs.p50)} ms`,
            label: 'median latency',
            note: `p99 ${formatNumber(latencyMs.p99)} ms, at most ${formatNumber(latencyMs.max)} ms`,
          },
          {
            value: timeSpan(Math.round((longestOutageMs ?? 0) * 1000)),
            label: 'longest outage',
            note: 'with no reply to any client',
          },
        ]
      : []),
    {
      value: formatInteger(messages),
      label: 'messages',
      note: `${each === null ? '' : `${formatNumber(each)} per ${what}, `}${byteCount(metrics.bytes)}`,
    },
    { value: formatInteger(events), label: 'events' },
    ...(faults > 0 ? [{ value: formatInteger(faults), label: 'faults' }] : []),
    ...(byzantine.length > 0
      ? [
          {
            value: pluralize(byzantine.length, 'node'),
            label: 'Byzantine',
            note: byzantine.join(', '),
          },
        ]
      : []),
    ...(chain ? chainFigures(chain) : []),
  ]
}

function chainFigures(chain: ChainReport): readonly Figure[] {
  const { p50, p90, p100 } = chain.propagationSeconds
  const largest = maxOf(chain.minerShares, 0)
  return [
    {
      value: percentText(chain.staleRate),
      label: 'stale',
      note: `of ${pluralize(chain.blocks, 'block')} mined`,
    },
    { value: pluralize(chain.maxReorgDepth, 'block'), label: 'deepest reorganisation' },
    {
      value: secondsText(p50 * 1e6),
      label: 'to reach half of the nodes',
      note: `90% in ${secondsText(p90 * 1e6)}, all in ${secondsText(p100 * 1e6)}`,
    },
    {
      value: percentText(largest),
      label: 'mined by the top miner',
      note: `node ${chain.minerShares.indexOf(largest)}`,
    },
  ]
}
