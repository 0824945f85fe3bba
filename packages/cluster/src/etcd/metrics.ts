import { alarmTypes } from '@quorate/core/machines/etcd'
import { codeNames } from '../wire/method.ts'
import type { Backend } from './backend.ts'

const boundsSeconds = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10]

/** The status code counters and the latency histogram of one method. */
export class CallCounts {
  readonly #labels: string
  readonly #byCode = codeNames.map(() => 0)
  readonly #byBound = [...boundsSeconds, 0].map(() => 0)
  #seconds = 0

  constructor(path: string, kind: 'unary' | 'stream') {
    const [, service, method] = path.split('/')
    this.#labels = `grpc_method="${method}",grpc_service="${service}",grpc_type="${kind === 'unary' ? kind : 'bidi_stream'}"`
  }

  count(code: number, tookMs?: number): void {
    this.#byCode[code] = (this.#byCode[code] ?? 0) + 1
    if (tookMs === undefined) return
    const seconds = tookMs / 1000
    let index = 0
    while (seconds > (boundsSeconds[index] ?? seconds)) index += 1
    this.#byBound[index] = (this.#byBound[index] ?? 0) + 1
    this.#seconds += seconds
  }

  /** Samples, each without the name of its metric. */
  outcomes(): string[] {
    return this.#byCode.flatMap((count, code) =>
      count > 0 ? [`{grpc_code="${codeNames[code]}",${this.#labels}} ${count}`] : [],
    )
  }

  durations(): string[] {
    let total = 0
    const buckets = this.#byBound.map((count, index) => {
      total += count
      return `_bucket{${this.#labels},le="${boundsSeconds[index] ?? '+Inf'}"} ${total}`
    })
    if (total === 0) return []
    return [
      ...buckets,
      `_sum{${this.#labels}} ${this.#seconds}`,
      `_count{${this.#labels}} ${total}`,
    ]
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
export function metricsPage({ store, nodeStatus, options }: Backend, counters: Counters): string {
  const { user, system } = process.cpuUsage()
  const metric = (type: string, name: string, help: string, samples: readonly string[]) =>
    `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${samples.map((sample) => `${name}${sample}\n`).join('')}`
  const gauge = (name: string, help: string, value: number | boolean) =>
    metric('gauge', name, help, [` ${Number(value)}`])
  const counter = (name: string, help: string, value: number) =>
    metric('counter', name, help, [` ${value}`])
  const { revision, history, leases, sizeBytes, alarms } = store
  const outcomes = counters.calls.flatMap((counts) => counts.outcomes())
  const durations = counters.calls.flatMap((counts) => counts.durations())
  return [
    gauge('etcd_server_has_leader', '1 if it knows a leader.', nodeStatus.leader !== undefined),
    gauge('etcd_server_is_leader', '1 if it leads.', nodeStatus.isLeader),
    counter('etcd_server_leader_changes_seen_total', 'Leaders seen.', counters.leaderChanges),
    gauge('etcd_server_proposals_applied_total', 'Entries applied.', nodeStatus.appliedIndex),
    gauge('etcd_server_quota_backend_bytes', 'The quota.', options.quotaBytes),
    gauge('etcd_mvcc_db_total_size_in_bytes', 'The size that counts for the quota.', sizeBytes),
    gauge('etcd_debugging_mvcc_keys_total', 'Keys.', history.live.count('')),
    gauge('etcd_debugging_mvcc_current_revision', 'The revision.', revision),
    gauge('etcd_debugging_mvcc_compact_revision', 'The last compaction.', history.compacted),
    gauge('etcd_debugging_mvcc_watcher_total', 'Watches.', counters.watches),
    gauge('quorate_leases', 'Leases.', leases.size),
    gauge('quorate_no_space', '1 if the alarm NOSPACE is raised.', alarms.has(alarmTypes.noSpace)),
    gauge('quorate_calls_running', 'Calls without an answer yet.', counters.running),
    metric('counter', 'grpc_server_handled_total', 'Calls that have ended.', outcomes),
    metric('histogram', 'grpc_server_handling_seconds', 'How long calls took.', durations),
    counter('process_cpu_seconds_total', 'Processor time.', (user + system) / 1e6),
    gauge('process_resident_memory_bytes', 'Resident memory.', process.memoryUsage.rss()),
    gauge('process_start_time_seconds', 'The start, since 1970.', performance.timeOrigin / 1000),
  ].join('')
}
