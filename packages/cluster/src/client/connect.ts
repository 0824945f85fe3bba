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

export interface ConnectOptions {
  /** The client ports of some or all nodes: `HOST:PORT`, or `https://HOST:PORT` for TLS. */
  readonly endpoints: readonly string[]
  /** Switches TLS on. The options are those of `node:tls`: `ca`, and `cert` with `key` for mutual TLS. */
  readonly tls?: ConnectionOptions | undefined
  readonly user?: string | undefined
  readonly password?: string | undefined
  /**
   * For a cluster whose nodes may lie: the directory with `public-keys` and `client-key.pem`. The endpoints
   * must then be those of all nodes, in order.
   */
  readonly keys?: string | undefined
  /** How long a request may take, with all its attempts. 10 s by default. */
  readonly timeoutMs?: number | undefined
  /** If a node does not answer within this time, another one is asked. 2 s by default. */
  readonly attemptTimeoutMs?: number | undefined
}

/**
 * A client of a cluster. It connects with its first request. One client serves any number of requests at once.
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
  // A liar must not fill the client's memory.
  const maxAnswerBytes = keys === undefined ? 1 << 30 : 64 << 20
  const nodes = parseEndpoints(endpoints).map(
    (address) => new Endpoint(address, { tls, maxAnswerBytes, ...timeouts }),
  )
  const login = user === undefined ? undefined : new Login(user, password ?? '')
  const channel =
    keys === undefined
      ? new RetryingChannel(new LeaderRoute(nodes, login), timeouts)
      : new QuorumChannel(nodes, readClientKeys(keys), timeoutMs)
  return new Client(channel, nodes)
}
