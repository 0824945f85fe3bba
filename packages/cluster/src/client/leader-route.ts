import { CallError, codes } from '../wire/method.ts'
import type { Endpoint, NodeStatus } from './endpoint.ts'
import { type Failure, failureOf } from './failures.ts'
import type { Link } from './link.ts'
import type { Login } from './login.ts'
import type { Route, Target } from './retrying-channel.ts'

interface Reached {
  readonly link: Link
  readonly status: NodeStatus
}

/** While the client is in use, it polls the status of all nodes at this interval. */
const probeIntervalMs = 1_000

/**
 * Routes calls to the leader. Any other node would forward them, so this serves to save a hop and to leave
 * a partitioned node. It dials only the configured endpoints.
 */
export class LeaderRoute implements Route {
  readonly closedMessage = 'the client is closed'
  readonly #endpoints: readonly Endpoint[]
  readonly #login: Login | undefined
  readonly #reached = new Map<Endpoint, Reached>()
  readonly #errors = new Map<Endpoint, CallError>()
  readonly #probes = new Map<Endpoint, Promise<void>>()
  readonly #timer = setInterval(() => this.#probeIfUsed(), probeIntervalMs).unref()
  #best: Reached | undefined
  #wasUsed = false

  constructor(endpoints: readonly Endpoint[], login: Login | undefined) {
    this.#login = login
    this.#endpoints = endpoints
  }

  target(timeoutMs: number): Target | Promise<Target> {
    this.#wasUsed = true
    const link = this.#best?.link
    if (link === undefined || link.isLost) return this.#find(timeoutMs)
    return this.#login?.authorize(link, timeoutMs) ?? link
  }

  failed(target: Target, error: CallError): Failure {
    if (this.#login?.renewAfter(error)) return 'retryable'
    const failure = failureOf(error)
    if (failure !== 'retryable' && failure !== 'unknown') return failure
    for (const [endpoint, { link }] of this.#reached) {
      if (link === target) this.#reached.delete(endpoint)
    }
    this.#choose()
    void this.#probeAll()
    return failure
  }

  close(): void {
    clearInterval(this.#timer)
    for (const endpoint of this.#endpoints) endpoint.close()
  }

  async #find(timeoutMs: number): Promise<Target> {
    const deadlineMs = performance.now() + timeoutMs
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, Math.max(0, timeoutMs))
      void this.#probeAll().then(() => {
        clearTimeout(timer)
        resolve()
      })
    })
    this.#choose()
    if (this.#best) return await this.target(deadlineMs - performance.now())
    const wrong = [...this.#errors.values()].filter((error) => failureOf(error) === 'invalid')
    const reasons = this.#endpoints.map(
      (endpoint) => this.#errors.get(endpoint)?.message ?? `${endpoint.name}: no answer in time`,
    )
    if (wrong.length === this.#endpoints.length) throw wrong[0] as CallError
    throw new CallError(codes.unavailable, [...new Set(reasons)].join('; '))
  }

  #probeIfUsed(): void {
    const watched = [...this.#reached.values()].filter(({ link }) => link.hasStreams)
    for (const { link, status } of watched) {
      // A watch on a partitioned node would stay silent. Closing the link makes it resume on the leader.
      const best = this.#best?.status
      const isCutOff = best?.isLeader && (status.leader === undefined || status.term < best.term)
      if (isCutOff) link.close('the node has lost its leader')
    }
    const isWatching = this.#endpoints.some(({ hasStreams }) => hasStreams)
    if (this.#wasUsed || isWatching) void this.#probeAll()
    this.#wasUsed = false
  }

  /** Probes all nodes. Resolves when the first has responded, or all have failed. */
  async #probeAll(): Promise<void> {
    for (const endpoint of this.#endpoints) {
      if (!this.#probes.has(endpoint)) this.#probes.set(endpoint, this.#probe(endpoint))
    }
    await Promise.any(this.#probes.values()).catch(() => {})
  }

  async #probe(endpoint: Endpoint): Promise<void> {
    try {
      this.#reached.set(endpoint, { link: await endpoint.link(), status: await endpoint.status() })
      this.#errors.delete(endpoint)
    } catch (error) {
      this.#reached.delete(endpoint)
      const { message } = error as Error
      this.#errors.set(
        endpoint,
        error instanceof CallError ? error : new CallError(codes.invalidArgument, message),
      )
      throw error
    } finally {
      this.#probes.delete(endpoint)
      this.#choose()
    }
  }

  #choose(): void {
    const alive = [...this.#reached.values()].filter(({ link }) => !link.isLost)
    this.#best = alive.sort((left, right) => preference(left.status, right.status))[0]
  }
}

/** Nodes that know a leader come first, then the latest term, then the leader itself. */
function preference(left: NodeStatus, right: NodeStatus): number {
  return (
    Number(left.leader === undefined) - Number(right.leader === undefined) ||
    right.term - left.term ||
    Number(right.isLeader) - Number(left.isLeader)
  )
}
