import { Histogram } from '@quorate/operating-system/histogram'
import type { NodeStatus } from '@quorate/protocol-api'
import { alarmTypes, type EtcdStore } from '@quorate/state-machines/etcd'
import { etcdVersion } from '../wire/etcd-api.ts'
import { codeNames } from '../wire/method.ts'
import type { Backend } from './backend.ts'
import { counter, gauge, histogramSamples, metric } from './prometheus-text.ts'

const boundsSeconds = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10]
/** The other streaming methods take one request. */
const bidirectionalMethods = ['/etcdserverpb.Watch/Watch', '/etcdserverpb.Lease/LeaseKeepAlive']

/** The status code counters and the latency histogram of one method. */
export class CallCounts {
  started = 0
  readonly #labels: string
  readonly #byCode = codeNames.map(() => 0)
  readonly #durations = new Histogram(boundsSeconds)

  constructor(path: string, kind: 'unary' | 'stream') {
    const [, service, method] = path.split('/')
    const streamType = bidirectionalMethods.includes(path) ? 'bidi_stream' : 'server_stream'
    this.#labels = `grpc_method="${method}",grpc_service="${service}",grpc_type="${kind === 'unary' ? kind : streamType}"`
  }

  count(code: number, tookMs?: number): void {
    this.#byCode[code] = (this.#byCode[code] ?? 0) + 1
    if (tookMs !== undefined) this.#durations.observe(tookMs)
  }

  /** Samples, each without the name of its metric. */
  starts(): string[] {
    return [`{${this.#labels}} ${this.started}`]
  }

  /** `OK` and `Unavailable` are there from the start, because a query over no series has no result. */
  outcomes(): string[] {
    return codeNames.flatMap((name, code) =>
      this.#byCode[code] !== 0 || name === 'OK' || name === 'Unavailable'
        ? [`{grpc_code="${name}",${this.#labels}} ${this.#byCode[code]}`]
        : [],
    )
  }

  durations(): string[] {
    return this.#durations.sumSeconds === 0 ? [] : histogramSamples(this.#durations, this.#labels)
  }
}

interface Counters {
  readonly calls: readonly CallCounts[]
  readonly running: number
  readonly watches: number
  readonly leaderChanges: number
}

/**
 * Metrics in the Prometheus text format. Those that etcd also has use etcd's names, so that its dashboards
 * and alerts work.
 */
export function metricsPage(backend: Backend, counters: Counters): string {
  return [
    ...serverMetrics(backend, counters),
    // During the replay, the store would seem to have gone back in time.
    ...(backend.options.host.isReplaying ? [] : storeMetrics(backend.store)),
    gauge('etcd_debugging_mvcc_watcher_total', 'Watches.', counters.watches),
    ...callMetrics(counters),
    backend.options.nodeMetrics(),
  ].join('')
}

function serverMetrics(backend: Backend, { leaderChanges }: Counters): string[] {
  const { nodeStatus, options, proposer, memberId } = backend
  const isLearner = options.members.list().some(({ id, isLearner }) => id === memberId && isLearner)
  return [
    metric('gauge', 'etcd_server_id', 'The member id.', [
      `{server_id="${memberId.toString(16)}"} 1`,
    ]),
    metric('gauge', 'etcd_server_version', 'The version of etcd that it reports.', [
      `{server_version="${etcdVersion}"} 1`,
    ]),
    ...logMetrics(nodeStatus, options.host.isReplaying),
    gauge('etcd_server_is_learner', '1 if it does not vote.', isLearner),
    counter('etcd_server_leader_changes_seen_total', 'Leaders seen.', leaderChanges),
    gauge('etcd_server_proposals_pending', 'Writes that wait for a commit.', proposer.pending),
    counter('etcd_server_proposals_failed_total', 'Writes that saw no commit.', proposer.failed),
    counter(
      'quorate_store_comparisons_agreed_total',
      'Comparisons in which a majority had the same store.',
      backend.comparison.agreements,
    ),
    gauge('etcd_server_quota_backend_bytes', 'The quota.', options.quotaBytes),
  ]
}

export function logMetrics(
  { leader, isLeader, appliedIndex }: NodeStatus,
  isReplaying = false,
): string[] {
  const applied = gauge('etcd_server_proposals_applied_total', 'Entries applied.', appliedIndex)
  return [
    gauge('etcd_server_has_leader', '1 if it knows a leader.', leader !== undefined),
    gauge('etcd_server_is_leader', '1 if it leads.', isLeader),
    ...(isReplaying ? [] : [applied]),
  ]
}

export function storeMetrics(store: EtcdStore): string[] {
  const { revision, history, leases, sizeBytes, alarms } = store
  return [
    gauge('etcd_mvcc_db_total_size_in_bytes', 'The size that counts for the quota.', sizeBytes),
    gauge(
      'etcd_mvcc_db_total_size_in_use_in_bytes',
      'The same size, since the store has no free pages.',
      sizeBytes,
    ),
    gauge('etcd_debugging_mvcc_keys_total', 'Keys.', history.live.count('')),
    gauge('etcd_debugging_mvcc_current_revision', 'The revision.', revision),
    gauge('etcd_debugging_mvcc_compact_revision', 'The last compaction.', history.compacted),
    gauge('quorate_leases', 'Leases.', leases.size),
    gauge('quorate_no_space', '1 if the alarm NOSPACE is raised.', alarms.has(alarmTypes.noSpace)),
  ]
}

function callMetrics({ calls, running }: Counters): string[] {
  const all = (samples: 'starts' | 'outcomes' | 'durations') =>
    calls.flatMap((counts) => counts[samples]())
  return [
    gauge('quorate_calls_running', 'Calls without an answer yet.', running),
    metric('counter', 'grpc_server_started_total', 'Calls that have begun.', all('starts')),
    metric('counter', 'grpc_server_handled_total', 'Calls that have ended.', all('outcomes')),
    metric('histogram', 'grpc_server_handling_seconds', 'How long calls took.', all('durations')),
  ]
}
