import type { Socket } from 'node:net'
import { Raft } from '@quorate/protocols/raft/raft'
import type { ProcessHost } from '../host/process-host.ts'
import type { Membership } from '../members/membership.ts'
import type { PeerTraffic } from '../network/outgoing-link.ts'
import type { Transport } from '../network/transport.ts'
import { processMetrics } from './process-metrics.ts'
import { counter, gauge, histogramSamples, metric } from './prometheus-text.ts'

export interface NodeMetricsParts {
  readonly host: ProcessHost
  readonly transport: Transport
  readonly members: Membership
  /** How many damaged files the node has found since it started. */
  damagedFiles(): number
}

const probeMethod = 'ping'
const probeIntervalMs = 5_000
const probeTimeoutMs = 30_000
const noBytes = new Uint8Array()

/** The metrics of what lies below the store: the disk, the network and the process. */
export class NodeMetrics {
  readonly #parts: NodeMetricsParts
  /** The system counts the bytes of each socket, so that requests pay nothing for these metrics. */
  readonly #clients = new Set<Socket>()
  readonly #closedClients = { bytesRead: 0, bytesWritten: 0 }
  #probes: NodeJS.Timeout | undefined

  constructor(parts: NodeMetricsParts) {
    this.#parts = parts
    parts.transport.calls.serve(probeMethod, () => noBytes)
  }

  start(): void {
    this.#probes = setInterval(() => this.#probePeers(), probeIntervalMs).unref()
  }

  stop(): void {
    clearInterval(this.#probes)
  }

  countClient(socket: Socket): void {
    this.#clients.add(socket)
    socket.on('close', () => {
      this.#clients.delete(socket)
      this.#closedClients.bytesRead += socket.bytesRead
      this.#closedClients.bytesWritten += socket.bytesWritten
    })
  }

  text(): string {
    const { host, damagedFiles } = this.#parts
    const committed = host.node instanceof Raft ? host.node.commitIndex : host.status.appliedIndex
    return [
      host.protocol.shape === 'log'
        ? gauge('etcd_server_proposals_committed_total', 'Entries committed.', committed)
        : '',
      metric(
        'histogram',
        'etcd_disk_wal_fsync_duration_seconds',
        'How long a batch of the WAL took to be written and synced.',
        histogramSamples(host.syncDurations),
      ),
      counter('quorate_damaged_files_total', 'Damaged files found on this node.', damagedFiles()),
      ...this.#clientMetrics(),
      ...this.#peerMetrics(),
      ...processMetrics(),
    ].join('')
  }

  #clientMetrics(): string[] {
    let { bytesRead, bytesWritten } = this.#closedClients
    for (const socket of this.#clients) {
      bytesRead += socket.bytesRead
      bytesWritten += socket.bytesWritten
    }
    return [
      counter('etcd_network_client_grpc_received_bytes_total', 'Bytes from clients.', bytesRead),
      counter('etcd_network_client_grpc_sent_bytes_total', 'Bytes to clients.', bytesWritten),
      gauge('quorate_client_connections', 'Open connections of clients.', this.#clients.size),
    ]
  }

  #peerMetrics(): string[] {
    const { transport, members } = this.#parts
    const peers = [...transport.traffic()].map(([peer, traffic]) => ({
      id: members.idOf(peer).toString(16),
      traffic,
    }))
    const perPeer = (
      name: string,
      help: string,
      label: 'To' | 'From',
      field: Exclude<keyof PeerTraffic, 'roundTrips'>,
    ) =>
      metric(
        'counter',
        `etcd_network_peer_${name}_total`,
        help,
        peers.map(({ id, traffic }) => `{${label}="${id}"} ${traffic[field]}`),
      )
    return [
      gauge(
        'quorate_peers_connected',
        'Peers that it is connected to.',
        transport.connected().length,
      ),
      perPeer('sent_bytes', 'Bytes of messages to a peer.', 'To', 'sentBytes'),
      perPeer('received_bytes', 'Bytes of messages from a peer.', 'From', 'receivedBytes'),
      perPeer('sent_failures', 'Failed connections and dropped messages.', 'To', 'failures'),
      metric(
        'histogram',
        'etcd_network_peer_round_trip_time_seconds',
        'The round-trip time to a peer.',
        peers.flatMap(({ id, traffic }) => histogramSamples(traffic.roundTrips, `To="${id}"`)),
      ),
    ]
  }

  #probePeers(): void {
    const { transport } = this.#parts
    for (const [peer, { roundTrips }] of transport.traffic()) {
      const startMs = performance.now()
      transport.calls.call(peer, probeMethod, noBytes, probeTimeoutMs).then(
        () => roundTrips.observe(performance.now() - startMs),
        // The peer is down, or runs a version that does not know the call.
        () => {},
      )
    }
  }
}
