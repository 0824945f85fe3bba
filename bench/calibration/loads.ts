import { setTimeout as sleep } from 'node:timers/promises'
import type { Client } from '@quorate/cluster'
import { Random } from '@quorate/protocol-api'
import { maxIdleSessionMs } from '@quorate/state-machines/session'
import type { ProxiedCluster } from './proxied-cluster.ts'

export interface Throughput {
  readonly perSecond: number
  /** For each node, the share of the time in which its uplink was sending. */
  readonly uplinkUtilisation: readonly number[]
}

/** The totals at the end of a round of a closed loop. */
interface RoundEnd {
  readonly atMs: number
  readonly completed: number
  /** By node, how long its uplink has been sending. */
  readonly busyMs: readonly number[]
}

/** A client of Mysticeti picks one node at random and keeps it, so a region needs many for a fair average. */
const connectionsPerRegion = 32
const keys = 20
/** As in the simulated runs, clients wait long, since a retry would only add to the load. */
const timeoutMs = 60_000

/** Sends requests with Poisson arrivals from all regions in turn. Returns the latencies of each region. */
export async function lightLoad(
  cluster: ProxiedCluster,
  requestsPerSecond: number,
  durationMs: number,
  kind: 'writes' | 'reads' = 'writes',
): Promise<number[][]> {
  const { regions } = cluster.deployment
  const perRegion = Math.ceil((requestsPerSecond * durationMs) / 1_000 / regions.length)
  const connect = kind === 'writes' ? connectWriters : connectReaders
  const send = await connect(cluster, connectionsPerRegion * regions.length)
  const latenciesMs = regions.map((): number[] => [])
  const random = new Random(1)
  let dueMs = 0
  const request = async (client: number) => {
    dueMs += random.exponential(1_000 / requestsPerSecond)
    await sleep(dueMs)
    const sentMs = performance.now()
    await send(client)
    latenciesMs[client % regions.length]?.push(performance.now() - sentMs)
  }
  await Promise.all(Array.from({ length: perRegion * regions.length }, (_, i) => request(i)))
  return latenciesMs
}

/**
 * Whether most writes of `lightLoad` come from an idle client. Every connection writes just before the run, and then
 * the connections take turns.
 */
export function hasIdleClients(
  regions: number,
  requestsPerSecond: number,
  durationMs: number,
): boolean {
  const turnMs = (1_000 * connectionsPerRegion * regions) / requestsPerSecond
  return Math.min(turnMs, durationMs / 2) > maxIdleSessionMs
}

/**
 * Runs clients from all regions in turn, each of which sends its next request as soon as it has a reply. Like
 * the simulated run, it measures whole rounds after the first, in each of which the clients complete one
 * request on average. Replies come in batches, so a fixed period would count one batch more or less by chance.
 */
export async function closedLoop(
  cluster: ProxiedCluster,
  { clients, rampUpMs }: { readonly clients: number; readonly rampUpMs: number },
  minDurationMs: number,
): Promise<Throughput> {
  const connections = connectionsPerRegion * cluster.deployment.regions.length
  const write = await connectWriters(cluster, Math.min(clients, connections))
  const rounds: RoundEnd[] = []
  let completed = 0
  let isOver = false
  const loop = async (client: number) => {
    await sleep((client / clients) * rampUpMs)
    while (!isOver) {
      await write(client)
      completed += 1
      if (completed % clients !== 0) continue
      const atMs = performance.now()
      rounds.push({ atMs, completed, busyMs: cluster.uplinks.map((one) => one.busyMs(atMs)) })
      isOver = atMs - (rounds[0] as RoundEnd).atMs >= minDurationMs
    }
  }
  // The requests that are still in flight fail when the cluster stops, which the race ignores.
  await Promise.race(Array.from({ length: clients }, (_, client) => loop(client)))
  return throughputBetween(rounds[0] as RoundEnd, rounds.at(-1) as RoundEnd)
}

function throughputBetween(first: RoundEnd, last: RoundEnd): Throughput {
  const elapsedMs = last.atMs - first.atMs
  return {
    perSecond: (1_000 * (last.completed - first.completed)) / elapsedMs,
    uplinkUtilisation: last.busyMs.map(
      (busyMs, node) => (busyMs - (first.busyMs[node] as number)) / elapsedMs,
    ),
  }
}

/** Opens the connections, and returns a function that makes one read as some client. */
async function connectReaders(
  cluster: ProxiedCluster,
  count: number,
): Promise<(client: number) => Promise<unknown>> {
  const { regions, regionOfNode, readFrom } = cluster.deployment
  const stale = readFrom === 'nearest'
  const connections = Array.from({ length: count }, (_, i) => {
    const region = i % regions.length
    const node = stale ? regionOfNode.indexOf(region) : 0
    return cluster.connect(region, { timeoutMs, attemptTimeoutMs: timeoutMs }, node)
  })
  const read = (client: number) =>
    (connections[client % count] as Client).get(`k${client % keys}`, { stale })
  // A connection's first request also waits for the handshakes.
  await Promise.all(connections.map((_, client) => read(client)))
  cluster.latenessMs.length = 0
  return read
}

/** Opens the connections, and returns a function that makes one write as some client. */
async function connectWriters(
  cluster: ProxiedCluster,
  count: number,
): Promise<(client: number) => Promise<unknown>> {
  const { regions, requestBytes } = cluster.deployment
  const connections = Array.from({ length: count }, (_, i) =>
    cluster.connect(i % regions.length, { timeoutMs, attemptTimeoutMs: timeoutMs }),
  )
  // A connection's first request also waits for the handshakes and, with Raft, for the search for the leader.
  // Its first write opens a session, which takes another round of consensus.
  await Promise.all(connections.map((connection) => connection.put('warm-up', '')))
  // Opening so many connections at once makes the proxies late, which says nothing about the measurement.
  cluster.latenessMs.length = 0
  const value = 'v'.repeat(requestBytes)
  return (client) => (connections[client % count] as Client).put(`k${client % keys}`, value)
}
