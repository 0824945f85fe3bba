import { Cluster } from 'ioredis'
import type { Connection, RedisLink } from './redis-link.ts'

const advice = 'set its maxmemory-policy to noeviction, or use another server'

/**
 * Tells whether a server that also acts as a cache has evicted keys. Such a server is not refused at the
 * start, because it works for as long as it has room for the jobs.
 */
export class EvictionMonitor {
  readonly #link: RedisLink
  readonly #redis: Connection
  #evictedAtStart = 0

  constructor(link: RedisLink, redis: Connection) {
    this.#link = link
    this.#redis = redis
  }

  /** Starts counting, and warns if the server may evict keys. */
  async start(): Promise<void> {
    const infos = await this.#infos()
    this.#evictedAtStart = evictedKeys(infos)
    if (infos.some(mayEvict))
      this.#link.notify(
        `Redis at ${this.#link.hostAndPort} may evict jobs when it is full: ${advice}`,
      )
  }

  /**
   * Call this when jobs are missing or damaged.
   * @throws UsageError if the server has evicted keys since the start
   */
  async check(): Promise<void> {
    if (evictedKeys(await this.#infos()) > this.#evictedAtStart)
      throw this.#link.unusable(`it is full, and has evicted jobs: ${advice}`)
  }

  async #infos(): Promise<string[]> {
    const redis = this.#redis
    if (!(redis instanceof Cluster)) return [await redis.info()]
    // A cluster knows its servers only once it has answered.
    await redis.ping()
    return Promise.all(redis.nodes('master').map((server) => server.info()))
  }
}

function mayEvict(info: string): boolean {
  return /^maxmemory:[1-9]/m.test(info) && /^maxmemory_policy:(allkeys|volatile)/m.test(info)
}

function evictedKeys(infos: readonly string[]): number {
  return infos.reduce((sum, info) => sum + Number(/^evicted_keys:(\d+)/m.exec(info)?.[1] ?? 0), 0)
}
