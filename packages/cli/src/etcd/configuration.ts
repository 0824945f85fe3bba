import { hostNames, maxRequestLimitBytes } from '@quorate/cluster/config/client-flags'
import type { NodeOptions } from '@quorate/cluster/config/node-options'
import { nodeParameters } from '@quorate/cluster/config/node-options'
import {
  addressText,
  isLoopback,
  isWildcard,
  type Listener,
  urlOf,
} from '@quorate/cluster/network/address'
import type { InitialMembers } from '@quorate/cluster/node/etcd-bootstrap'
import type { EtcdConfiguration } from '@quorate/cluster/node/run-node'
import { maxSafeQuotaBytes } from '@quorate/cluster/server/client-services'
import { UsageError } from '@quorate/primitives/usage-error'
import { variantNamed } from '@quorate/protocols'
import { keptRevisions } from '@quorate/state-machines/etcd'
import { corruptionChecksOf } from './corruption-checks.ts'
import type { HonouredFlag } from './flag-table.ts'
import { durationMs } from './go-values.ts'
import type { Settings } from './settings.ts'
import { refuseUnusedAlgorithms, refuseUnusedClientAuth, tlsFor } from './tls-settings.ts'
import { bound, parseInitialCluster, parseUrl, reachable, repeated } from './urls.ts'

type Listeners = readonly [Listener, ...Listener[]]

const defaultClientListener = { host: 'localhost', port: 2379, isSecure: false }
const defaultPeerListener = { host: 'localhost', port: 2380, isSecure: false }
const maxElectionTimeoutMs = 50_000
/** etcd raises a shorter interval to this one. */
const minProgressMs = 100
const maxProgressMs = 24 * 3_600_000
const maxEntries = 1_000_000_000

/**
 * Translates etcd's settings into the options of a node. The defaults are etcd's.
 * @throws UsageError or NodeOptionsError
 */
export function configurationOf(settings: Settings): EtcdConfiguration {
  const peers = urlsOf(settings, 'listen-peer-urls') ?? [defaultPeerListener]
  const grpc = urlsOf(settings, 'listen-client-urls') ?? [defaultClientListener]
  const clients = [...grpc, ...(urlsOf(settings, 'listen-client-http-urls') ?? [])]
  const metrics = urlsOf(settings, 'listen-metrics-urls') ?? []
  checkListeners([...peers, ...clients, ...metrics])
  const initial = initialMembersOf(settings, peers)
  const { name, address, listed = [] } = initial
  const advertised = urlsOf(settings, 'advertise-client-urls') ?? grpc.map(reachable)
  const peerTls = tlsFor('peers', peers, settings)
  refuseUnusedClientAuth(settings, clients)
  const clientTls = tlsFor('clients', [...clients, ...metrics], settings)
  if (!peerTls && !clientTls) refuseUnusedAlgorithms(settings)
  warnOfPlaintext(settings, peers, clients, clientTls?.requireClientCertificate === true)
  const { protocol } = variantNamed('raft')
  const options: NodeOptions = {
    protocol,
    self: 0,
    addresses: [{ host: address.host, port: address.port }],
    bind: address.host,
    directory: settings.text('data-dir') ?? `${name}.etcd`,
    parameters: nodeParameters(protocol, raftParametersOf(settings), 1),
    cluster: '',
    insecure: settings.text('insecure') === 'true',
    publicKeysPath: undefined,
    hashesPerSecond: undefined,
    checkpointBytes: undefined,
    endWithInput: false,
    allowFaults: false,
    allowedHosts: allowedHostsOf(settings, [...advertised, ...clients, ...metrics]),
    ...clientLimitsOf(settings),
    clientPort: grpc[0].port,
    quotaBytes: quotaBytesOf(settings),
    retention: retentionOf(settings),
    corruptionChecks: corruptionChecksOf(settings),
    ...(peerTls && { tls: peerTls }),
    etcd: {
      name,
      clientUrls: advertised.map((url) => urlOf(url, url.isSecure)),
      initialNames: new Map(
        listed.flatMap(({ name, address }) => (name ? [[addressText(address), name]] : [])),
      ),
      peerListeners: peers.map(bound),
      clientListeners: clients.map(bound),
      metricsListeners: metrics.map(bound),
      clientTls,
    },
  }
  return { options, initial, log: logOptionsOf(settings), remarks: settings.remarks }
}

function urlsOf(settings: Settings, flag: HonouredFlag): Listeners | undefined {
  const [first, ...others] = (settings.list(flag) ?? []).map((url) =>
    parseUrl(settings.sourceOf(flag), url),
  )
  return first && [first, ...others]
}

function checkListeners(listeners: readonly Listener[]): void {
  const twice = repeated(listeners.map(bound).map(addressText))
  if (twice)
    throw new UsageError(`the --listen flags have ${twice} twice: give each URL its own port`)
}

/** etcd allows these URLs, so the operator is warned and not refused. */
function warnOfPlaintext(
  settings: Settings,
  peers: readonly Listener[],
  clients: readonly Listener[],
  requiresCertificates: boolean,
): void {
  for (const listener of [...peers, ...clients]) {
    if (listener.isSecure || (isLoopback(listener.host) && !requiresCertificates)) continue
    const access = peers.includes(listener)
      ? 'can join the cluster and get all data'
      : 'can use the store, unless authentication is enabled'
    settings.warn(`${urlOf(listener, false)} has no TLS: anyone who reaches it ${access}`)
  }
}

/** etcd allows all hosts by default, and so permits DNS rebinding. No web site controls the member's own names. */
function allowedHostsOf(settings: Settings, urls: readonly Listener[]): string[] {
  const listed = settings.list('host-whitelist')
  if (listed) return hostNames(settings.sourceOf('host-whitelist'), listed)
  return [...new Set(urls.map(({ host }) => host.toLowerCase()))]
}

function initialMembersOf(settings: Settings, peers: Listeners): InitialMembers {
  const [advertised, ...others] = urlsOf(settings, 'initial-advertise-peer-urls') ?? []
  if (others.length > 0)
    throw settings.error(
      'initial-advertise-peer-urls',
      'has several URLs: a member has one peer URL',
    )
  const list = settings.text('initial-cluster')
  const listed = list ? parseInitialCluster(settings.sourceOf('initial-cluster'), list) : undefined
  const address = advertised ?? reachable(peers[0])
  const peerUrls = [...peers, address, ...(listed ?? []).map((member) => member.address)]
  if (peerUrls.some(({ isSecure }) => isSecure !== address.isSecure)) {
    throw new UsageError(
      '--listen-peer-urls, --initial-advertise-peer-urls and --initial-cluster mix http and https: use one of them for all peers',
    )
  }
  if (isWildcard(address) && (listed?.length ?? 1) > 1)
    throw settings.error(
      'initial-advertise-peer-urls',
      `has ${address.host}: give the address that peers dial`,
    )
  return {
    name: settings.text('name') ?? 'default',
    address,
    isAdvertised: advertised !== undefined,
    listed,
    state: settings.choice('initial-cluster-state', ['new', 'existing']) ?? 'new',
    token: settings.text('initial-cluster-token') ?? 'etcd-cluster',
  }
}

function raftParametersOf(settings: Settings): { [name: string]: number } {
  const heartbeatMs = settings.number('heartbeat-interval') ?? 100
  const electionTimeoutMs = settings.number('election-timeout') ?? 1_000
  if (heartbeatMs === 0) throw settings.error('heartbeat-interval', 'is 0: it must be 1 ms or more')
  if (electionTimeoutMs < 5 * heartbeatMs || electionTimeoutMs > maxElectionTimeoutMs) {
    throw settings.error(
      'election-timeout',
      `is ${electionTimeoutMs} ms: it must be at least 5 heartbeat intervals of ${heartbeatMs} ms, and at most ${maxElectionTimeoutMs} ms`,
    )
  }
  // For both counts, etcd reads 0 as its default.
  const entries = (flag: HonouredFlag) => Math.min(settings.number(flag) ?? 0, maxEntries)
  const parameters = {
    heartbeatMs,
    electionTimeoutMs,
    // etcd draws each timeout between one and two times the flag.
    electionSpreadMs: electionTimeoutMs,
    snapshotEntries: entries('snapshot-count'),
    trailingEntries: entries('snapshot-catchup-entries'),
  }
  return Object.fromEntries(Object.entries(parameters).filter(([, value]) => value > 0))
}

/** For both limits, 0 means the default. */
function clientLimitsOf(settings: Settings): Partial<NodeOptions> {
  const requestBytes = settings.number('max-request-bytes') ?? 0
  const progressMs = settings.number('watch-progress-notify-interval') ?? 0
  if (requestBytes > maxRequestLimitBytes)
    throw settings.error(
      'max-request-bytes',
      `is ${requestBytes}: it must be 1 to ${maxRequestLimitBytes}`,
    )
  if (progressMs > maxProgressMs)
    throw settings.error('watch-progress-notify-interval', 'is too long: it must be at most 24h')
  return {
    maxRequestBytes: requestBytes || undefined,
    watchProgressNotifyIntervalMs:
      progressMs === 0 ? undefined : Math.max(minProgressMs, Math.round(progressMs)),
  }
}

function quotaBytesOf(settings: Settings): number | undefined {
  const quota = settings.number('quota-backend-bytes') ?? 0
  const safeBytes = maxSafeQuotaBytes()
  if (quota > safeBytes) {
    settings.warn(
      `${settings.sourceOf('quota-backend-bytes')} is ${quota}, but the store is in memory and the heap has room for ${safeBytes} bytes: before the data grows to that, set NODE_OPTIONS=--max-old-space-size=${Math.ceil((3 * quota) / 2 ** 20)}`,
    )
  }
  // A negative quota turns etcd's off. Here memory still sets a limit.
  return quota < 0 ? safeBytes : quota || undefined
}

function retentionOf(settings: Settings): NodeOptions['retention'] {
  const mode = settings.choice('auto-compaction-mode', ['periodic', 'revision']) ?? 'periodic'
  const text = settings.text('auto-compaction-retention') ?? '0'
  const isNumber = /^\d+$/.test(text)
  const wrong = (form: string) =>
    settings.error('auto-compaction-retention', `is '${text}': write ${form}`)
  if (mode === 'revision') {
    const revisions = Number(text)
    if (!isNumber || revisions > keptRevisions) throw wrong(`0 to ${keptRevisions} revisions`)
    return revisions === 0 ? undefined : { revisions }
  }
  const ageMs = durationMs(isNumber ? `${text}h` : text)
  if (ageMs === undefined) throw wrong('a number of hours, or a duration such as 30m')
  return ageMs === 0 ? undefined : { ageMs }
}

function logOptionsOf(settings: Settings): EtcdConfiguration['log'] {
  const level =
    settings.choice('log-level', ['debug', 'info', 'warn', 'error', 'panic', 'fatal']) ?? 'info'
  const outputs = (settings.list('log-outputs') ?? ['default']).map((output) => {
    if (output === 'stdout') return 1
    // Under systemd, standard error goes to the journal.
    return ['default', 'stderr', 'systemd/journal'].includes(output) ? 2 : output
  })
  return { level: level === 'panic' ? 'fatal' : level, outputs: [...new Set(outputs)] }
}
