import { setTimeout as delay } from 'node:timers/promises'
import { urlToHttpOptions } from 'node:url'
import { UsageError } from '@quorate/primitives/usage-error'
import { Cluster, Redis } from 'ioredis'
import { parseRedisAddress, type RedisAddress } from '../input/redis-address.ts'
import { isOfFailover, isReply, reasonOf } from './redis-errors.ts'

const connectMs = 5_000
const retryMs = 1_000
/** A failover counts as over when the server has refused no request for so long. */
const failoverQuietMs = 5 * retryMs

/** A connection: to one server, or to all of a cluster. */
export type Connection = Redis | Cluster

/**
 * A Redis or Valkey server, or a cluster. Connections are restored by themselves, and the user is notified
 * when they are lost.
 */
export class RedisLink {
  readonly address: RedisAddress
  /** Tells the user what a command or a worker is waiting for. */
  readonly notify: (sentence: string) => void
  readonly #isCluster: boolean
  readonly #open: Connection[] = []
  readonly #options = {
    maxRetriesPerRequest: null,
    retryStrategy: () => retryMs,
    // After a failover, the same address may lead to another server.
    reconnectOnError: (error: Error) => this.#noteFailover(error),
  }
  #lost = false
  #closed = false
  #failoverSeenAt = Number.NEGATIVE_INFINITY

  private constructor(address: RedisAddress, isCluster: boolean, notify: RedisLink['notify']) {
    this.address = address
    this.notify = notify
    this.#isCluster = isCluster
  }

  /**
   * @throws UsageError if the address is invalid, no server answers, the password is wrong, or it is a
   * replica
   */
  static async to(text: string, notify: RedisLink['notify']): Promise<RedisLink> {
    const address = parseRedisAddress(text)
    const first = new Redis(address.url, {
      lazyConnect: true,
      connectTimeout: connectMs,
      maxRetriesPerRequest: 0,
      retryStrategy: () => null,
      // This check would print a warning on the console if the user may not run INFO.
      enableReadyCheck: false,
    })
    let failure: unknown
    first.on('error', (error) => {
      failure = error
    })
    const timeout = new AbortController()
    let info: string
    try {
      info = await Promise.race([
        first.connect().then(() => first.info()),
        delay(connectMs, undefined, { signal: timeout.signal }).then(() => {
          throw new Error('timeout')
        }),
      ])
    } catch (error) {
      throw unusable(address, reasonOf(failure ?? error))
    } finally {
      timeout.abort()
      first.disconnect()
    }
    const isCluster = /^cluster_enabled:1/m.test(info)
    // ioredis only reports a database that does not exist, and then uses database 0.
    if (!isCluster && isReply(failure)) throw unusable(address, reasonOf(failure))
    if (!isCluster && /^role:slave/m.test(info))
      throw unusable(address, 'it is a replica: name its primary')
    if (/^redis_version:[0-4]\./m.test(info))
      throw unusable(address, 'it is too old: use Redis 5 or newer')
    return new RedisLink(address, isCluster, notify)
  }

  get hostAndPort(): string {
    return this.address.hostAndPort
  }

  /** The error for trouble in this server. */
  unusable(reason: string): UsageError {
    return unusable(this.address, reason)
  }

  /** Opens a connection. Requests wait while the server is away. */
  connection(): Connection {
    const redis = this.#isCluster
      ? this.#clusterConnection()
      : new Redis(this.address.url, this.#options)
    redis.on('error', () => this.#gone())
    redis.on('close', () => this.#gone())
    redis.on('ready', () => this.#back())
    this.#open.push(redis)
    return redis
  }

  /**
   * In a cluster, servers tell the client each other's address, but not user, password and TLS: these
   * are set here for all.
   */
  #clusterConnection(): Cluster {
    const url = new URL(this.address.url)
    const { protocol, port, username, password } = url
    const entry = {
      ...(username === '' ? {} : { username: decodeURIComponent(username) }),
      ...(password === '' ? {} : { password: decodeURIComponent(password) }),
      ...(protocol === 'rediss:' ? { tls: {} } : {}),
    }
    // Unlike `url.hostname`, this has no brackets around an IPv6 address.
    const host = urlToHttpOptions(url).hostname as string
    return new Cluster([{ host, port: Number(port || 6379) }], {
      redisOptions: { ...this.#options, ...entry },
      clusterRetryStrategy: () => retryMs,
      // Keep the host's name, and let the connection resolve it: a TLS certificate is for the name.
      dnsLookup: (address, answer) => answer(null, address),
    })
  }

  /**
   * Runs `act`, which needs the server. After a failover to another server, runs it again from the
   * beginning.
   * @throws UsageError if the server refuses, for example writes while it is full; also rethrows what
   * `act` throws
   */
  async allowed<T>(act: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    while (true) {
      try {
        return await act()
      } catch (error) {
        if (!isReply(error)) throw error
        if (signal?.aborted || this.#closed || !this.#noteFailover(error))
          throw unusable(this.address, reasonOf(error))
        await delay(retryMs)
      }
    }
  }

  /** Ends all connections; open requests fail. */
  close(): void {
    this.#closed = true
    for (const redis of this.#open) redis.disconnect()
  }

  /** Returns whether the error comes from a failover, and tells the user when one begins. */
  #noteFailover(error: Error): boolean {
    if (!isOfFailover(error)) return false
    if (!this.#isInFailover() && !this.#closed)
      this.notify(
        `Redis at ${this.hostAndPort} is read-only or not ready: trying again; if it has become a replica, start again with its primary`,
      )
    this.#failoverSeenAt = performance.now()
    return true
  }

  #isInFailover(): boolean {
    return performance.now() - this.#failoverSeenAt < failoverQuietMs
  }

  #gone(): void {
    // During a failover, it is this side that closes the connection, once per second.
    if (this.#lost || this.#closed || this.#isInFailover()) return
    this.#lost = true
    this.notify(`Redis at ${this.hostAndPort} does not answer: trying again`)
  }

  #back(): void {
    if (this.#lost) this.notify(`Redis at ${this.hostAndPort} answers again`)
    this.#lost = false
  }
}

function unusable({ hostAndPort }: RedisAddress, reason: string): UsageError {
  return new UsageError(`cannot use Redis at ${hostAndPort}: ${reason}`)
}
