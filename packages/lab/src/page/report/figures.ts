import {
  byteCount,
  type ChainReport,
  counted,
  type RunReport,
  rounded,
  timeSpan,
  whole,
} from '@quorate/core/experiments'
import { greatestOf } from '@quorate/core/model'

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
      value: whole(metrics.decisions),
      label: `${what}s`,
      note: `in ${rounded(virtualSeconds)} s of virtual time`,
    },
    ...decided.map(({ value, nodes }) => ({
      value,
      label: 'decided',
      note: `by ${counted(nodes.length, 'node')}`,
    })),
    ...(latencyMs
      ? [
          {
            value: `${rounded(latencyMs.p50)} ms`,
            label: 'median latency',
            note: `p99 ${rounded(latencyMs.p99)} ms, at most ${rounded(latencyMs.max)} ms`,
          },
          {
            value: timeSpan(Math.round((longestOutageMs ?? 0) * 1000)),
            label: 'longest outage',
            note: 'with no reply to any client',
          },
        ]
      : []),
    {
      value: whole(messages),
      label: 'messages',
      note: `${each === null ? '' : `${rounded(each)} per ${what}, `}${byteCount(metrics.bytes)}`,
    },
    { value: whole(events), label: 'events' },
    ...(faults > 0 ? [{ value: whole(faults), label: 'faults' }] : []),
    ...(byzantine.length > 0
      ? [
          {
            value: counted(byzantine.length, 'node'),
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
  const largest = greatestOf(chain.minerShares, 0)
  return [
    {
      value: `${rounded(chain.staleRate * 100)}%`,
      label: 'stale',
      note: `of ${counted(chain.blocks, 'block')} mined`,
    },
    { value: counted(chain.maxReorgDepth, 'block'), label: 'deepest reorganisation' },
    {
      value: `${rounded(p50)} s`,
      label: 'to reach half of the nodes',
      note: `90% in ${rounded(p90)} s, all in ${rounded(p100)} s`,
    },
    {
      value: `${rounded(largest * 100)}%`,
      label: 'mined by the top miner',
      note: `node ${chain.minerShares.indexOf(largest)}`,
    },
  ]
}
