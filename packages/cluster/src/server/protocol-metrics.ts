import { EtcdStore } from '@quorate/state-machines/etcd'
import { logMetrics, storeMetrics } from '../etcd/metrics.ts'
import { counter, gauge } from '../etcd/prometheus-text.ts'
import type { ProcessHost } from '../host/process-host.ts'

/** The metrics of the chain or the log on a node without etcd's API, in the Prometheus text format. */
export function protocolMetrics(host: ProcessHost): string {
  const { protocol, application } = host
  if (protocol.shape === 'chain') return chainMetrics(host).join('')
  if (!(application instanceof EtcdStore)) return ''
  return [...logMetrics(host.status), ...storeMetrics(application)].join('')
}

function chainMetrics({ protocol, node, outputs }: ProcessHost): string[] {
  const { head, finalised, reorgs, undoneFinalBlocks } = outputs
  const mempoolSize = protocol.mempoolSizeOf?.(node)
  return [
    gauge('quorate_chain_height', 'The height of the head.', head?.height ?? 0),
    gauge(
      'quorate_chain_finalised_height',
      'The height of the last final block.',
      finalised?.height ?? 0,
    ),
    counter('quorate_chain_reorgs_total', 'Changes of the head that undid blocks.', reorgs),
    counter(
      'quorate_chain_undone_final_blocks_total',
      'Final blocks that reorgs undid.',
      undoneFinalBlocks,
    ),
    mempoolSize === undefined
      ? ''
      : gauge(
          'quorate_chain_mempool_transactions',
          'Transactions that wait for a block.',
          mempoolSize,
        ),
  ]
}
