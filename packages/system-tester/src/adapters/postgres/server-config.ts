import type { PostgresHost } from '../../system-files/postgres-hosts.ts'
import { defaultKeepAlives, userTimeoutMsOf } from '../../system-files/postgres-keep-alives.ts'

/** A role's `config` may change these. */
const defaults = {
  ...defaultKeepAlives,
  // A larger cache only makes each start slower.
  shared_buffers: '32MB',
  // The timers of these two processes would only cost steps.
  bgwriter_delay: '10s',
  wal_writer_delay: '10s',
  log_checkpoints: 'off',
}

/** The test needs these values, so they override a role's `config`. */
const fixed = {
  // The library ignores this address, and opens no real socket.
  listen_addresses: '127.0.0.1',
  unix_socket_directories: '',
  // A crash only kills the processes, so their writes survive without a sync.
  fsync: 'off',
  // The kernel would keep any other kind of shared memory after a kill.
  shared_memory_type: 'mmap',
  dynamic_shared_memory_type: 'mmap',
  huge_pages: 'off',
  update_process_title: 'off',
  autovacuum: 'off',
  jit: 'off',
  max_worker_processes: 0,
  max_logical_replication_workers: 0,
  max_wal_senders: 0,
  max_replication_slots: 0,
}

/** Each has the parameters of a feature that is not modelled, the values that leave it off, and the reason. */
const refusals: readonly (readonly [names: RegExp, allowed: RegExp | undefined, why: string])[] = [
  [
    /^(fsync|synchronous_commit|full_page_writes)$/,
    /^(on|true|yes|1|local|remote_\w+)$/,
    'the test does not model the loss of commits',
  ],
  [/^wal_level$/, /^(minimal|replica)$/, 'replication is not supported'],
  [
    /^(max_wal_senders|max_replication_slots|max_logical_replication_workers|synchronous_standby_names|primary_\w+|archive_(mode|command|library)|restore_command|recovery_\w+|summarize_wal)$/,
    /^(off|false|no|0|)$/,
    'replication is not supported',
  ],
  [
    /^shared_preload_libraries$/,
    /^(pg_stat_statements|)$/,
    'a library may need a background worker',
  ],
  [/^ssl$/, /^(off|false|no|0)$/, 'TLS to the database is not supported'],
  [
    /^(autovacuum|jit|max_worker_processes|logging_collector)$/,
    /^(off|false|no|0|)$/,
    'autovacuum, JIT and background workers are off in a test',
  ],
  [
    /^(port|listen_addresses|unix_socket_\w+|bonjour|data_directory|(config|hba|ident|external_pid)_file|log_(destination|hostname)|(dynamic_)?shared_memory_type|huge_pages|io_method|update_process_title)$/,
    undefined,
    "Quorate chooses the server's ports, files and kinds of shared memory",
  ],
]

/** What is wrong with a host's `config`, in words that follow `the config of db`. */
export function configProblem({ config }: PostgresHost): string | undefined {
  const misnamed = Object.keys(config).find((name) => !/^\w[\w.]*$/.test(name))
  if (misnamed !== undefined)
    return `has ${JSON.stringify(misnamed)}, which is not the name of a parameter`
  const problems = Object.entries(config).flatMap(([name, value]) => {
    const [, allowed, why] = refusalOf(name) ?? []
    const isRefused = why !== undefined && !allowed?.test(String(value).toLowerCase())
    return isRefused ? `${name} to ${value}, but ${why}` : []
  })
  if (problems.length === 0) return undefined
  return `sets ${problems.join('; and ')}. Remove ${problems.length > 1 ? 'these parameters' : 'that parameter'}`
}

function refusalOf(name: string) {
  return refusals.find(([names]) => names.test(name.toLowerCase()))
}

/** The arguments of `postgres`. Unlike a file, they need no quoting, and `ALTER SYSTEM` cannot override them. */
export function argumentsOf(
  { port, config }: PostgresHost,
  majorVersion: number,
  hbaFile: string,
): string[] {
  const parameters = [
    defaults,
    { tcp_user_timeout: userTimeoutMsOf(config) },
    config,
    fixed,
    { port, hba_file: hbaFile },
    majorVersion >= 18 ? { io_method: 'sync' } : {},
  ]
  return parameters.flatMap(Object.entries).flatMap(([name, value]) => ['-c', `${name}=${value}`])
}
