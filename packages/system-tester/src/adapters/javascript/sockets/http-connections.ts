import type { IncomingMessage } from 'node:http'
import type { Server, Socket } from 'node:net'
import { override } from './bindings.ts'

/** The native parser of one connection. Its callbacks are at numeric keys. */
interface Parser {
  readonly constructor: { readonly kOnMessageBegin: number }
  readonly socket: Socket
  /** The last request whose headers are complete. */
  readonly incoming: IncomingMessage | null
  [callback: number]: () => void
}

/** The native list of an HTTP server's connections. */
interface ConnectionList {
  all(): Parser[]
  idle(): Parser[]
  /** The connections that are receiving a request, or wait for their first one. */
  active(): Parser[]
  expired(headersTimeoutMs: number, requestTimeoutMs: number): Parser[]
}

interface Tracked {
  readonly order: number
  /** When the current request began, or infinity once it has timed out. */
  startMs: number
}

/**
 * Makes an HTTP server's list of connections deterministic. The native one measures `headersTimeout` and
 * `requestTimeout` by the real clock, and orders connections by that clock and by their addresses in memory.
 * It does nothing for other servers, or when it is called again.
 */
export function trackHttpConnections(server: Server): void {
  const keys = Object.getOwnPropertySymbols(server)
  const key = keys.find(({ description }) => description === 'http.server.connections')
  const list: ConnectionList | undefined = key && Reflect.get(server, key)
  if (list === undefined || Object.hasOwn(list, 'expired')) return

  const tracked = new WeakMap<Socket, Tracked>()
  let count = 0
  const track = (socket: Socket & { parser?: Parser | null }): void => {
    const { parser } = socket
    if (!parser) return
    const entry = { order: count++, startMs: performance.now() }
    tracked.set(socket, entry)
    parser[parser.constructor.kOnMessageBegin] = () => {
      entry.startMs = performance.now()
    }
  }
  server.on('connection', track).on('secureConnection', track)

  const orderOf = ({ socket }: Parser): number => tracked.get(socket)?.order ?? count
  const inOrder = (parsers: Parser[]) => parsers.sort((one, other) => orderOf(one) - orderOf(other))
  const { all, idle } = list
  const methods: Partial<ConnectionList> = {
    all: () => inOrder(all.call(list)),
    idle: () => inOrder(idle.call(list)),
    expired: (headersTimeoutMs, requestTimeoutMs) =>
      inOrder(list.active()).filter(({ socket, incoming }) => {
        const entry = tracked.get(socket)
        if (entry === undefined) return false
        const elapsedMs = performance.now() - entry.startMs
        const isOver = (timeoutMs: number): boolean => timeoutMs > 0 && elapsedMs > timeoutMs
        const hasHeaders = incoming?.complete === false
        const hasExpired = isOver(requestTimeoutMs) || (!hasHeaders && isOver(headersTimeoutMs))
        if (hasExpired) entry.startMs = Infinity
        return hasExpired
      }),
  }
  override(list, methods)
}
