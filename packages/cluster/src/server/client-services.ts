import { getHeapStatistics } from 'node:v8'
import type { NodeId, Output } from '@quorate/protocol-api'
import { EtcdStore } from '@quorate/state-machines/etcd'
import { clientTlsOf, type NodeOptions } from '../config/node-options.ts'
import { AttributePublisher } from '../etcd/attribute-publisher.ts'
import { markCorrupt } from '../etcd/comparison/corrupt-file.ts'
import type { ComparisonEvent } from '../etcd/comparison/store-comparison.ts'
import { EtcdService, type HttpSettings } from '../etcd/etcd-service.ts'
import { NodeMetrics } from '../etcd/node-metrics.ts'
import type { ProcessHost } from '../host/process-host.ts'
import type { Membership } from '../members/membership.ts'
import type { Transport } from '../network/transport.ts'
import { chainMethods } from './chain-methods.ts'
import { ClientPort, type ClientPortOptions } from './client-port.ts'
import { faultMethods } from './fault-methods.ts'
import { MetricsPort } from './metrics-port.ts'
import { protocolMetrics } from './protocol-metrics.ts'
import { signedMethods } from './signed-methods.ts'

export interface ClientServicesParts {
  readonly options: NodeOptions
  readonly host: ProcessHost
  readonly transport: Transport
  readonly members: Membership
  damagedFiles(): number
  reportComparison(event: ComparisonEvent): void
  /** Writes a warning to the node's log. */
  readonly warn?: ((message: string) => void) | undefined
}

/** The client port of a node, and the services behind it. */
export interface ClientServices {
  /** The node pauses it, as backpressure, while the disk cannot keep up. */
  readonly port: ClientPort | undefined
  readonly etcd: EtcdService | undefined
  start(): Promise<void>
  stop(): Promise<void>
  /** Receives the node's output events. It must not call the node. */
  output(event: Output): void
}

export function createClientServices(parts: ClientServicesParts): ClientServices {
  const { options, host, transport, members } = parts
  const { protocol, bind, clientPort, allowFaults, rootPassword, retention } = options
  const tls = clientTlsOf(options)
  const metrics = new NodeMetrics(parts)
  const { quotaBytes = defaultQuotaBytes() } = options
  const store = host.application
  const signs = protocol.clients?.signs
  const settings = {
    quotaBytes,
    reclaimsSpace: options.reclaimsSpace,
    limits: options,
    http: httpSettingsOf(options),
    rootPassword,
    peerPort: parts,
    retention,
    cluster: options.cluster,
    corruptionChecks: options.corruptionChecks,
    connected: () => transport.connected(),
    reportComparison: parts.reportComparison,
    markCorrupt: (majority: readonly NodeId[]) => markCorrupt(options, majority),
    nodeMetrics: () => metrics.text(),
  }
  const etcd =
    store instanceof EtcdStore && !signs
      ? new EtcdService({ protocol, host, store, peers: transport.calls, members, ...settings })
      : undefined
  const faults = allowFaults ? faultMethods(host, transport, etcd) : undefined
  const listeners = { faultMethods: faults, etcd, tls, usesNodeHttp2: options.usesNodeHttp2 }
  const port =
    clientPort === 0
      ? undefined
      : new ClientPort({
          protocol,
          bind,
          port: clientPort,
          ...listeners,
          ...(!etcd && withoutEtcd(parts, metrics)),
          maxConnections: options.maxConnections,
          warn: parts.warn,
          listeners: options.etcd?.clientListeners,
          connected: (socket) => metrics.countClient(socket),
        })
  const { name = '', clientUrls = [], metricsListeners = [] } = options.etcd ?? {}
  const attributes = { ID: members.idOf(host.self), name, clientURLs: [...clientUrls] }
  const companions = etcd
    ? [
        metrics,
        new AttributePublisher(etcd, members, attributes),
        ...(metricsListeners.length > 0 ? [new MetricsPort(etcd, metricsListeners, tls)] : []),
      ]
    : [metrics]
  return {
    port,
    etcd,
    start: async () => {
      etcd?.peerProtection.checkBeforeListening()
      await (port ?? etcd)?.start()
      for (const companion of companions) await companion.start()
    },
    stop: async () => {
      for (const companion of companions) companion.stop()
      await (port ?? etcd)?.stop()
    },
    output: () => etcd?.changed(),
  }
}

function httpSettingsOf({ allowedHosts = [], etcd }: NodeOptions): HttpSettings {
  return {
    allowedHosts,
    ...(etcd && { allowedHostsFlag: '--host-whitelist' }),
    hasEtcdProbes: etcd !== undefined,
  }
}

/** What the client port serves on a node without etcd's API, such as a node of a chain or of a Byzantine log. */
function withoutEtcd(
  { options, host, members }: ClientServicesParts,
  metrics: NodeMetrics,
): Pick<ClientPortOptions, 'methods' | 'metrics' | 'allowedHosts'> {
  const { protocol, allowedHosts } = options
  const pages = { allowedHosts, metrics: () => protocolMetrics(host) + metrics.text() }
  if (protocol.shape === 'chain') return { ...pages, methods: chainMethods(options, host, members) }
  if (protocol.clients?.signs) return { ...pages, methods: signedMethods(protocol, host, members) }
  return pages
}

/** Node.js sets its heap limit by the machine's memory. The store must leave room for the log, and for a leader's snapshot. */
export function maxSafeQuotaBytes(): number {
  return Math.floor(getHeapStatistics().heap_size_limit / 3)
}

export function defaultQuotaBytes(): number {
  return Math.min(2 * 2 ** 30, maxSafeQuotaBytes())
}
