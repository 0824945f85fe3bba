import type { SocketCall, SocketEvent } from '@quorate/core/maelstrom/protocol/sockets'

/** What the sockets of a host need from its adapter. */
export interface SocketLink {
  /** The host's name, such as `n1`. */
  readonly name: string
  /** The names of all hosts. */
  readonly hosts: readonly string[]
  send(call: SocketCall): void
  /** Puts words that follow the host's name into the report: `tried to reach example.com:443, which is not a host`. */
  warn(words: string): void
  /** Ends the test, because the program does something that is not supported: `used UDP`. */
  escape(words: string): never
}

/** The listeners and connections of one process. */
export class HostSockets {
  readonly link: SocketLink

  constructor(link: SocketLink) {
    this.link = link
  }

  /** Whether a listener or a connection keeps the program from exiting. */
  get keepProgramAlive(): boolean {
    return true
  }

  /** Called from a turn of the event loop of its own. */
  receive(_event: SocketEvent): void {}
}
