import type { SocketCall, SocketEvent } from '../../../messages/sockets.ts'
import type { Endpoint } from './addresses.ts'

/** What the sockets of a host need from its adapter. */
export interface SocketLink {
  /** The host's name, such as `n1`. */
  readonly name: string
  /** The names of all hosts. */
  readonly hosts: readonly string[]
  send(call: SocketCall): void
  /** Calls back when libuv would report that a handle is closed. */
  atEndOfTurn(callback: () => void): void
  /** Calls back after the time that a name lookup takes. */
  finishLookup(complete: () => void): void
  /**
   * Reports a name or an address outside the system.
   * @param words follow the host's name: `tried to reach 192.0.2.1:443, which is not a host`
   */
  missHost(name: string, words: string): void
  /** Ends the test, because the program does something that is not supported: `used UDP`. */
  escape(words: string): never
}

/** A listener or a connection. */
interface OpenSocket {
  readonly local: Endpoint
  readonly keepsProgramAlive: boolean
  receive(event: SocketEvent): void
}

/** Linux's range of ephemeral ports. */
const ephemeralPorts = { first: 32_768, count: 28_232 }

/** The listeners and connections of one process. */
export class HostSockets {
  readonly link: SocketLink
  /** By port. */
  readonly listeners = new Map<number, OpenSocket>()
  /** By the number that the harness knows them by. */
  readonly connections = new Map<number, OpenSocket>()
  #lastSocketId = 0
  #portsTried = 0

  constructor(link: SocketLink) {
    this.link = link
  }

  /** Whether a listener or a connection keeps the program from exiting. */
  get keepProgramAlive(): boolean {
    for (const socket of this.#sockets()) if (socket.keepsProgramAlive) return true
    return false
  }

  /** Called from a turn of the event loop of its own. */
  receive(event: SocketEvent): void {
    const isAccept = event.type === 'accept'
    const socket = isAccept ? this.listeners.get(event.port) : this.connections.get(event.socket)
    // The program may have closed the socket while the event waited for its turn.
    if (socket !== undefined) socket.receive(event)
    else if (isAccept) this.link.send({ type: 'reset', socket: event.socket })
  }

  newSocketId(): number {
    return ++this.#lastSocketId
  }

  /** Each host has its own share of the ephemeral ports, since a port on `localhost` may belong to any host. */
  freePort(): number | undefined {
    const { name, hosts } = this.link
    const count = Math.floor(ephemeralPorts.count / hosts.length)
    const first = ephemeralPorts.first + hosts.indexOf(name) * count
    const used = new Set(Array.from(this.#sockets(), ({ local }) => local.port))
    for (let tries = 0; tries < count; tries++) {
      const port = first + (this.#portsTried++ % count)
      if (!used.has(port)) return port
    }
    return undefined
  }

  *#sockets(): Iterable<OpenSocket> {
    yield* this.listeners.values()
    yield* this.connections.values()
  }
}
