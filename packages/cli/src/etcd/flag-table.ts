import type { ValueType } from './go-values.ts'

/** What Quorate does with one of etcd's flags. */
export type Support =
  | { readonly kind: 'honoured'; readonly type: ValueType }
  | { readonly kind: 'ignored'; readonly type: ValueType; readonly reason: string }
  | {
      readonly kind: 'refused'
      readonly type: ValueType
      readonly remedy: string
      /** The values that ask for nothing, or for what Quorate does anyway. */
      readonly accepted: readonly string[]
    }

type Types = { readonly [flag: string]: ValueType }
type Row = readonly [flag: string, support: Support]

const honoured = {
  name: 'text',
  'data-dir': 'text',
  'config-file': 'text',
  version: 'boolean',
  'listen-peer-urls': 'text',
  'listen-client-urls': 'text',
  'listen-client-http-urls': 'text',
  'listen-metrics-urls': 'text',
  'advertise-client-urls': 'text',
  'initial-advertise-peer-urls': 'text',
  'initial-cluster': 'text',
  'initial-cluster-state': 'text',
  'initial-cluster-token': 'text',
  // etcd does not have this one.
  insecure: 'boolean',
  'heartbeat-interval': 'natural',
  'election-timeout': 'natural',
  'snapshot-count': 'natural',
  'snapshot-catchup-entries': 'natural',
  'quota-backend-bytes': 'integer',
  'max-request-bytes': 'natural',
  'auto-compaction-mode': 'text',
  'auto-compaction-retention': 'text',
  'watch-progress-notify-interval': 'duration',
  'initial-corrupt-check': 'boolean',
  'corrupt-check-time': 'duration',
  'compact-hash-check-enabled': 'boolean',
  'compact-hash-check-time': 'duration',
  'feature-gates': 'text',
  'cert-file': 'text',
  'key-file': 'text',
  'trusted-ca-file': 'text',
  'client-cert-auth': 'boolean',
  'client-cert-allowed-cn': 'text',
  'client-cert-allowed-hostname': 'text',
  'peer-cert-file': 'text',
  'peer-key-file': 'text',
  'peer-trusted-ca-file': 'text',
  'peer-client-cert-auth': 'boolean',
  'peer-cert-allowed-cn': 'text',
  'peer-cert-allowed-hostname': 'text',
  'cipher-suites': 'text',
  'tls-min-version': 'text',
  'tls-max-version': 'text',
  'host-whitelist': 'text',
  'log-level': 'text',
  'log-outputs': 'text',
} as const satisfies Types

export type HonouredFlag = keyof typeof honoured

function ignored(reason: string, types: Types): Row[] {
  return Object.entries(types).map(([flag, type]) => [flag, { kind: 'ignored', type, reason }])
}

function refused(remedy: string, types: Types, ...accepted: string[]): Row[] {
  return Object.entries(types).map(([flag, type]) => [
    flag,
    { kind: 'refused', type, remedy, accepted: type === 'text' ? ['', ...accepted] : accepted },
  ])
}

/** etcd does not have this flag, but configurations for Quorate 0.8 do. */
export const retiredFlag = 'unanimous-first-election'

const ignoredFlags = [
  ...ignored('the store is in memory, and has no bbolt file', {
    'backend-batch-interval': 'duration',
    'backend-batch-limit': 'integer',
    'backend-bbolt-freelist-type': 'text',
    'bootstrap-defrag-threshold-megabytes': 'natural',
    'stop-grpc-service-on-defrag': 'boolean',
    'txn-mode-write-with-shared-buffer': 'boolean',
    'memory-mlock': 'boolean',
    'compaction-batch-limit': 'integer',
    'compaction-sleep-interval': 'duration',
  }),
  ...ignored('files are deleted as soon as a snapshot replaces them', {
    'max-snapshots': 'natural',
    'max-wals': 'natural',
  }),
  ...ignored('every write is synced; for faster tests, put --data-dir on a tmpfs', {
    'unsafe-no-fsync': 'boolean',
  }),
  ...ignored('a new cluster always waits for all its initial members', {
    [retiredFlag]: 'boolean',
  }),
  ...ignored('the remaining time of leases is always checkpointed', {
    'enable-lease-checkpoint': 'boolean',
    'enable-lease-checkpoint-persist': 'boolean',
  }),
  ...ignored('elections always use pre-vote and the configured timeout', {
    'pre-vote': 'boolean',
    'initial-election-tick-advance': 'boolean',
  }),
  ...ignored('a change of members that would lose the quorum is always refused', {
    'strict-reconfig-check': 'boolean',
  }),
  ...ignored('the number of learners is not limited', { 'max-learners': 'integer' }),
  ...ignored('connections have their own keep-alives and limits', {
    'grpc-keepalive-min-time': 'duration',
    'grpc-keepalive-interval': 'duration',
    'grpc-keepalive-timeout': 'duration',
    'max-concurrent-streams': 'natural',
    'raft-read-timeout': 'duration',
    'raft-write-timeout': 'duration',
    'socket-reuse-address': 'boolean',
  }),
  ...ignored(
    'peers always present a certificate, and the peer that opens a connection checks the host name in the other peer’s certificate',
    { 'peer-skip-client-san-verification': 'boolean' },
  ),
  ...ignored('the JSON gateway makes no connections of its own', {
    'client-cert-file': 'text',
    'client-key-file': 'text',
  }),
  ...ignored('a token is valid on every member, for 24 hours', { 'auth-token': 'text' }),
  ...ignored('new passwords are hashed with scrypt', { 'bcrypt-cost': 'natural' }),
  ...ignored('latency histograms are always exported, and slow requests are not logged', {
    metrics: 'text',
    'warning-apply-duration': 'duration',
    'warning-unary-request-duration': 'duration',
  }),
  ...ignored('there are no Go packages to profile or to log', {
    'enable-pprof': 'boolean',
    logger: 'text',
    'log-package-levels': 'text',
  }),
  ...ignored('there is no API version 2 and no downgrade', {
    'v2-deprecation': 'text',
    'downgrade-check-time': 'duration',
  }),
  ...ignored(
    'Quorate has no self-signed certificates, log rotation, tracing, discovery or proxy mode',
    {
      'self-signed-cert-validity': 'natural',
      'log-rotation-config-json': 'text',
      'distributed-tracing-address': 'text',
      'distributed-tracing-service-name': 'text',
      'distributed-tracing-instance-id': 'text',
      'distributed-tracing-sampling-rate': 'integer',
      'discovery-token': 'text',
      'discovery-dial-timeout': 'duration',
      'discovery-request-timeout': 'duration',
      'discovery-keepalive-time': 'duration',
      'discovery-keepalive-timeout': 'duration',
      'discovery-insecure-transport': 'boolean',
      'discovery-insecure-skip-tls-verify': 'boolean',
      'discovery-cert': 'text',
      'discovery-key': 'text',
      'discovery-cacert': 'text',
      'discovery-user': 'text',
      'discovery-password': 'text',
      'discovery-fallback': 'text',
      'discovery-proxy': 'text',
      'discovery-srv-name': 'text',
      'proxy-failure-wait': 'natural',
      'proxy-refresh-interval': 'natural',
      'proxy-dial-timeout': 'natural',
      'proxy-write-timeout': 'natural',
      'proxy-read-timeout': 'natural',
    },
  ),
]

const refusedFlags = [
  ...refused(
    "stop the node, run 'quorate recover DATA-DIR --data NEW', and start with --data-dir NEW",
    { 'force-new-cluster': 'boolean' },
    'false',
  ),
  ...refused('the WAL is in the data directory, so put --data-dir on the fast disk', {
    'wal-dir': 'text',
  }),
  ...refused('list the members in --initial-cluster', {
    discovery: 'text',
    'discovery-endpoints': 'text',
    'discovery-srv': 'text',
  }),
  ...refused(
    'a transaction has at most 128 operations per branch, so split larger ones',
    { 'max-txn-ops': 'natural' },
    '128',
  ),
  ...refused(
    "create certificates with 'quorate certificates', and name their files in the flags",
    { 'auto-tls': 'boolean', 'peer-auto-tls': 'boolean' },
    'false',
  ),
  ...refused('use short-lived certificates, or replace the CA', {
    'client-crl-file': 'text',
    'peer-crl-file': 'text',
  }),
  ...refused('give --peer-cert-file a certificate for both server and client authentication', {
    'peer-client-cert-file': 'text',
    'peer-client-key-file': 'text',
  }),
  ...refused('use --trusted-ca-file and --peer-trusted-ca-file', {
    'ca-file': 'text',
    'peer-ca-file': 'text',
  }),
  ...refused(
    'requests from web pages are always refused, so put a proxy in front for them',
    { cors: 'text' },
    '*',
  ),
  ...refused(
    'a token lasts 24 hours, or until its password changes',
    { 'auth-token-ttl': 'natural' },
    '300',
  ),
  ...refused(
    'the JSON gateway is always on, and needs the same credentials as gRPC',
    { 'enable-grpc-gateway': 'boolean' },
    'true',
  ),
  ...refused('give each member its own port', { 'socket-reuse-port': 'boolean' }, 'false'),
  ...refused('the log is always JSON', { 'log-format': 'text' }, 'json'),
  ...refused(
    "log to stderr, or use logrotate's copytruncate",
    { 'enable-log-rotation': 'boolean' },
    'false',
  ),
  ...refused('use --log-level debug', { debug: 'boolean' }, 'false'),
  ...refused('use --log-outputs', { 'log-output': 'text' }, 'default'),
  ...refused(
    'use the latency histograms of /metrics',
    { 'enable-distributed-tracing': 'boolean' },
    'false',
  ),
  ...refused(
    'there is only API version 3, as in etcd 3.6; in Patroni, use the section etcd3',
    { 'enable-v2': 'boolean' },
    'false',
  ),
  ...refused('there is only API version 3, as in etcd 3.6', { 'enable-v2v3': 'text' }),
  ...refused("connect clients to the members, or run etcd's grpc-proxy", { proxy: 'text' }, 'off'),
]

/** Every flag of etcd 3.6, and those of earlier versions that configurations still have. */
export const etcdFlags: ReadonlyMap<string, Support> = new Map([
  ...Object.entries(honoured).map(([flag, type]): Row => [flag, { kind: 'honoured', type }]),
  ...ignoredFlags,
  ...refusedFlags,
])

/** The flag's name in `etcdFlags`: etcd has many of its flags a second time, with `experimental-` in front. */
export function currentName(flag: string): string {
  return flag.replace(/^experimental-/, '').replace('catch-up', 'catchup')
}

/** A value for one of `etcdFlags`. */
export interface Given {
  readonly flag: string
  readonly text: string
  /** How the user wrote the flag, for messages: `--name`, `ETCD_NAME` or `name in FILE`. */
  readonly source: string
}
