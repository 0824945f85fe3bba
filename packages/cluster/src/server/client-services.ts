import { getHeapStatistics } from 'node:v8'
import { EtcdStore } from '@quorate/core/machines/etcd'
import type { Output } from '@quorate/core/model'
import type { NodeOptions } from '../config/node-options.ts'
import { EtcdService } from '../etcd/etcd-service.ts'
import type { ProcessHost } from '../host/process-host.ts'
import type { Membership, PeerVersions } from '../members/membership.ts'
import type { Transport } from '../network/transport.ts'
import { ClientPort } from './client-port.ts'
import { signedMethods } from './signed-methods.ts'

export interface ClientServicesParts {
  readonly options: NodeOptions
  readonly host: ProcessHost
  readonly transport: Transport
  readonly members: Membership & PeerVersions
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

export function createClientServices({
  options,
  host,
  transport,
  members,
}: ClientServicesParts): ClientServices {
  const { protocol, bind, clientPort, allowFaults, tls, rootPassword, retention } = options
  const { quotaBytes = defaultQuotaBytes() } = options
  const store = host.application
  const signs = protocol.clients?.signs
  const settings = {
    quotaBytes,
    rootPassword,
    retention,
    cluster: options.cluster,
    versions: members,
  }
  const etcd =
    store instanceof EtcdStore && !signs
      ? new EtcdService({ protocol, host, store, peers: transport.calls, members, ...settings })
      : undefined
  const methods = signs ? signedMethods(protocol, host, members) : undefined
  const listeners = { allowFaults, etcd, methods, tls, usesNodeHttp2: options.usesNodeHttp2 }
  const port =
    clientPort === 0
      ? undefined
      : new ClientPort({ protocol, host, transport, bind, port: clientPort, ...listeners })
  return {
    port,
    etcd,
    start: async () => await (port ?? etcd)?.start(),
    stop: async () => await (port ?? etcd)?.stop(),
    output: () => etcd?.changed(),
  }
}

/** Node.js sets its heap limit by the machine's memory. The store must leave room for the log, and for a leader's snapshot. */
function defaultQuotaBytes(): number {
  return Math.floor(Math.min(2 * 2 ** 30, getHeapStatistics().heap_size_limit / 3))
}
