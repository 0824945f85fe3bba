import type { ConnectionOptions } from 'node:tls'
import { readClientKeys } from '../wire/client-keys.ts'
import { Client } from './client.ts'
import { BadRequestError } from './client-errors.ts'
import { Endpoint } from './endpoint.ts'
import { parseEndpoints } from './endpoint-address.ts'
import { wholeNumber } from './entries.ts'
import { LeaderRoute } from './leader-route.ts'
import { Login } from './login.ts'
import { QuorumChannel } from './quorum-channel.ts'
import { RetryingChannel } from './retrying-channel.ts'

/** The options of `connect`. */
export interface ConnectOptions {
  /** The client ports of some or all nodes: `HOST:PORT`, or `https://HOST:PORT` for TLS. */
  readonly endpoints: readonly string[]
  /** Enables TLS. The options are those of `node:tls`: `ca`, and `cert` with `key` for mutual TLS. */
  readonly tls?: ConnectionOptions | undefined
  readonly user?: string | undefined
  readonly password?: string | undefined
  /**
   * For a Byzantine cluster: the directory with `public-keys` and `client-key.pem`. If you give `keys`, `endpoints`
   * must list all nodes, in order.
   */
  readonly keys?: string | undefined
  /** The timeout of a request, including all retries. Default: 10 s. */
  readonly timeoutMs?: number | undefined
  /** The timeout of one attempt, after which another node is tried. Default: 2 s. */
  readonly attemptTimeoutMs?: number | undefined
}

/**
 * Creates a client. It connects on the first request, and supports any number of concurrent requests.
 * @throws BadRequestError if an option is wrong, NodeKeysError if the keys cannot be read
 */
export function connect(options: ConnectOptions): Client {
  const {
    endpoints,
    tls,
    user,
    password,
    keys,
    timeoutMs = 10_000,
    attemptTimeoutMs = 2_000,
    ...rest
  } = options
  const [unknown] = Object.keys(rest)
  if (unknown !== undefined) throw new BadRequestError(`'${unknown}' is not an option of connect`)
  if ((user === undefined) !== (password === undefined)) {
    throw new BadRequestError('give both user and password, or neither')
  }
  const timeouts = {
    timeoutMs: wholeNumber('timeoutMs', timeoutMs, 1),
    attemptTimeoutMs: Math.min(wholeNumber('attemptTimeoutMs', attemptTimeoutMs, 1), timeoutMs),
  }
  // A Byzantine node must not be able to exhaust the client's memory.
  const maxAnswerBytes = keys === undefined ? 1 << 30 : 64 << 20
  const addresses = parseEndpoints(endpoints)
  const newEndpoints = () =>
    addresses.map((address) => new Endpoint(address, { tls, maxAnswerBytes, ...timeouts }))
  const nodes = newEndpoints()
  if (keys !== undefined)
    return new Client(new QuorumChannel(nodes, readClientKeys(keys), timeouts), nodes)
  const routeTo = (some: Endpoint[]) =>
    new LeaderRoute(some, user === undefined ? undefined : new Login(user, password ?? ''))
  // An endpoint that is down must not delay the others for the whole timeout.
  const oneAttempt = { ...timeouts, timeoutMs: timeouts.attemptTimeoutMs }
  const channelsToEach = () =>
    newEndpoints().map((node) => ({
      endpoint: node.name,
      channel: new RetryingChannel(routeTo([node]), oneAttempt),
    }))
  return new Client(new RetryingChannel(routeTo(nodes), timeouts), nodes, channelsToEach)
}
