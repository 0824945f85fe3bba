import { once } from 'node:events'
import { type ClientHttp2Session, connect } from 'node:http2'
import { putRequest } from '@quorate/state-machines/etcd'
import type { Client } from '../index.ts'
import type { ChaosCluster } from './chaos-cluster.ts'
import { outcomeOf } from './workload.ts'

const prefix = 'burst/'
/** The library has at most 512 writes in flight, so a burst needs many clients. */
const writesPerClient = 500
/** A larger burst would exhaust this process before it exceeded the session table. */
const maxWrites = 25_000
const timeoutMs = 10_000
/** So short that the library retries writes that are only waiting their turn. */
const attemptTimeoutMs = 250
const keysPerPage = 5_000

/** Bursts of more writes than the cluster has sessions. Each key is put once, so its version counts the runs. */
export class Bursts {
  /** The number of writes sent so far. */
  writes = 0
  readonly #cluster: ChaosCluster

  constructor(cluster: ChaosCluster) {
    this.#cluster = cluster
  }

  get size(): number {
    return Math.min(Math.ceil(4 * this.#cluster.maxSessions), maxWrites)
  }

  /**
   * Sends one burst, and waits for its end. Most writes go through the library, which has its own sessions. The
   * others go over gRPC, and use those of the nodes.
   */
  async send(): Promise<void> {
    const { processes } = this.#cluster
    const overGrpc = Math.floor(this.size / 4 / processes.nodes.length)
    const senders = processes.endpoints.map((endpoint) =>
      putOverGrpc(endpoint, this.#newKeys(overGrpc)),
    )
    for (let left = this.size - overGrpc * senders.length; left > 0; left -= writesPerClient) {
      const client = processes.connect({ timeoutMs, attemptTimeoutMs })
      const keys = this.#newKeys(Math.min(left, writesPerClient))
      const puts = keys.map((key) => client.put(key, '').catch(outcomeOf))
      senders.push(Promise.all(puts).then(() => client.close()))
    }
    await Promise.all(senders)
  }

  /** Counts the writes that were applied, and lists the keys that were written more than once. */
  async readBack(client: Client): Promise<{ applied: number; repeated: string[] }> {
    let applied = 0
    const repeated: string[] = []
    for (let after: string | undefined, more = true; more; ) {
      const page = await client.list(prefix, { limit: keysPerPage, after })
      for (const { key, version } of page.entries) if (version > 1) repeated.push(key)
      applied += page.entries.length
      after = page.entries.at(-1)?.key
      more = page.more
    }
    return { applied, repeated }
  }

  #newKeys(count: number): string[] {
    return Array.from({ length: count }, () => `${prefix}${++this.writes}`)
  }
}

/** Sends each put once, and ignores its outcome. */
async function putOverGrpc(endpoint: string, keys: readonly string[]): Promise<unknown> {
  const connection = connect(`http://${endpoint}`).on('error', () => {})
  const timer = setTimeout(() => connection.destroy(), timeoutMs)
  const ends = await Promise.allSettled(keys.map((key) => once(put(connection, key), 'close')))
  clearTimeout(timer)
  connection.destroy()
  return ends
}

function put(connection: ClientHttp2Session, key: string) {
  const request = putRequest.encode({ key })
  return connection
    .request({
      ':method': 'POST',
      ':path': '/etcdserverpb.KV/Put',
      'content-type': 'application/grpc',
    })
    .resume()
    .end(Buffer.concat([Uint8Array.of(0, 0, 0, 0, request.length), request]))
}
