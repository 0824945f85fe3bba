import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import type { MissingResource } from '../../messages/incidents.ts'
import {
  type KeepAlive,
  type LockState,
  localhost,
  type SocketCall,
  type SocketErrorCode,
  type SocketEvent,
} from '../../messages/sockets.ts'
import type { CrashPoints } from '../crash-points.ts'
import type { DelaySchedule } from '../delays.ts'
import type { Message } from '../message.ts'
import type { TestNetwork } from '../test-network.ts'
import type { TestTrace } from '../test-trace.ts'
import type { Timeline, Timer } from '../timeline.ts'
import { ConnectionWords } from './connection-words.ts'
import { type Segment, SegmentQueue } from './segment-queue.ts'
import type { Side } from './segment-words.ts'

// Node.js and browsers both have them, but ECMAScript's own types do not.
declare function atob(base64: string): string
declare function btoa(bytes: string): string

interface ConnectionsContext {
  readonly timeline: Timeline
  readonly trace: TestTrace
  readonly network: TestNetwork
  readonly delays: DelaySchedule
  /** @internal */
  readonly crashPoints?: CrashPoints | undefined
  /** Whether a kill also resets the connections that Linux would close in order. */
  readonly killAlwaysResets: boolean
  /** Gives an event to the process of `message.dest`. */
  deliver(message: Message): void
  /** @param words follow the host's name */
  warn(host: string, words: string): void
  /** A database's end of a session is closed, although its client has not ended the connection. */
  sessionLost?(session: string): void
  /** A host has asked for something that the system lacks, such as a port on which no host has listened yet. */
  missed?(host: string, resource: MissingResource): void
}

/** One end of a connection. */
interface Endpoint {
  readonly host: string
  readonly socket: number
  peer: Endpoint
  /** Whether a process has this socket. */
  isOpen: boolean
  /** Whether it has sent a FIN. */
  hasEnded: boolean
  /** Whether its process has data that the program has not read. */
  hasUnread: boolean
  readonly outgoing: SegmentQueue
  readonly words: ConnectionWords
  /** When the peer was last heard of. */
  heardMicros: Micros
  keepAlive?: Timer | undefined
}

/** Node.js gives up after ten probes, a second apart. */
const defaultKeepAlive = { intervalMicros: microsPerSecond, probes: 10, userTimeoutMicros: 0 }
const maxListedPorts = 6

/**
 * TCP between the hosts of a system, as far as programs can tell. A connection is ordered and reliable until it
 * breaks. A partition stalls it, a kill closes it, and after a power loss the peer learns nothing until it sends.
 * The hosts keep to the window themselves.
 */
export class Connections {
  readonly #context: ConnectionsContext
  /** By host: the open sockets of its process. */
  readonly #sockets = new Map<string, Map<number, Endpoint>>()
  /** By port: the hosts that have ever listened on it, and whether each does now. */
  readonly #listeners = new Map<number, Map<string, boolean>>()
  /** By host that is down: the sockets that its last process had, and whether the program had ended each. */
  readonly #killed = new Map<string, ReadonlyMap<Endpoint, boolean>>()
  /** The queues that have stalled, and may still be. */
  readonly #stalled = new Set<SegmentQueue>()
  readonly #withoutPower = new Set<string>()
  /** By port: the hosts whose connections to it were refused. */
  readonly #refused = new Map<number, Set<string>>()
  #count = 0

  constructor(context: ConnectionsContext) {
    this.#context = context
  }

  /** @returns the host to which the call sends data, if it does */
  call(host: string, call: SocketCall): string | undefined {
    if (call.type === 'connect') this.#connect(host, call)
    else if ('port' in call) {
      const hosts = this.#listeners.get(call.port) ?? new Map<string, boolean>()
      this.#listeners.set(call.port, hosts.set(host, call.type === 'listen'))
    } else {
      // The process may not have read yet that the connection is broken.
      const end = this.#socketsOf(host).get(call.socket)
      if (end && call.type === 'write') return this.#write(end, call.data)
      if (end) this.#callOn(end, call)
    }
    return undefined
  }

  /** A sentence for each host and port that it has tried, and on which nobody has ever listened. */
  get wrongPorts(): string[] {
    return [...this.#refused].flatMap(([port, callers]) => {
      const words = this.wrongPortWords(port)
      return words === undefined ? [] : [...callers].map((host) => `${host} ${words}`)
    })
  }

  /** @internal Words that follow the name of a host that has tried this port. Undefined if any host has listened on it. */
  wrongPortWords(port: number): string | undefined {
    if (this.#listeners.has(port)) return undefined
    const used = [...this.#listeners].map(
      ([other, hosts]) => `${[...hosts.keys()].join(', ')} on ${other}`,
    )
    const listeners =
      used.length > 0
        ? `The listeners are ${used.slice(0, maxListedPorts).join('; ')}`
        : 'No host listens at all'
    return `tried port ${port}, on which no host ever listened. ${listeners}`
  }

  /** A sentence for each host that may wait for ever, because its peer has lost a connection and sent nothing. */
  get halfOpen(): string[] {
    const ends = [...this.#sockets.values()].flatMap((sockets) => [...sockets.values()])
    const sentences = ends
      .filter(({ outgoing, peer }) => outgoing.isEmpty && isForgotten(peer))
      .map(
        ({ host, peer }) =>
          `${host} still had a half-open connection to ${peer.host} at the end. Only a write, a keep-alive probe or a timeout reveals that the peer has lost it`,
      )
    return [...new Set(sentences)]
  }

  /** Whether a segment waits to be sent again, so that an old request may still arrive. */
  get hasStalledData(): boolean {
    for (const queue of this.#stalled) if (!queue.isStalled) this.#stalled.delete(queue)
    return this.#stalled.size > 0
  }

  started(host: string): void {
    this.#killed.delete(host)
    this.#withoutPower.delete(host)
  }

  /**
   * As in Linux's `tcp_close`, a connection is reset if it has unread data, and otherwise ends with a FIN. What the
   * process has written is still sent first.
   * @param waiting the sockets with data, or a new connection, that has not even reached the process
   */
  killed(host: string, waiting: ReadonlySet<number>): void {
    for (const hosts of this.#listeners.values()) if (hosts.has(host)) hosts.set(host, false)
    const ends = [...this.#socketsOf(host).values()]
    this.#killed.set(host, new Map(ends.map((end) => [end, end.hasEnded])))
    for (const end of ends) {
      if (end.hasUnread || waiting.has(end.socket) || this.#context.killAlwaysResets)
        this.#reset(end)
      else this.#end(end, true)
    }
  }

  /** Follows `killed`. What is on the wire may still arrive, but the host sends nothing more. */
  lostPower(host: string): void {
    this.#withoutPower.add(host)
    for (const [end, hadEnded] of this.#killed.get(host) ?? []) {
      end.hasEnded = hadEnded
      end.outgoing.abandon(hadEnded)
    }
  }

  /** Breaks a host's connections with others, as a firewall does that resets them. Both ends are told. */
  resetAll(host: string): void {
    for (const end of this.#socketsOf(host).values()) {
      if (end.peer.host === host) continue
      for (const one of [end, end.peer]) this.#fail(one, 'ECONNRESET')
    }
  }

  #callOn(end: Endpoint, call: SocketCall): void {
    if (call.type === 'unread') end.hasUnread = call.hasData
    else if (call.type === 'window') end.outgoing.send({ type: 'window', bytes: call.bytes })
    else if (call.type === 'keep-alive') this.#keepAlive(end, call)
    else if (call.type === 'locks') this.#noteLocks(end, call)
    else if (call.type === 'reset') this.#reset(end)
    else {
      const tls = sideOf(end) === 'client' && !end.hasEnded && end.words.session?.missingTls
      if (tls) this.#context.missed?.(end.host, tls)
      this.#end(end, call.type === 'close')
    }
  }

  #noteLocks({ host, socket, words }: Endpoint, { hasAdvisoryLock, blockers }: LockState): void {
    if (words.session) words.session.hasAdvisoryLock = hasAdvisoryLock
    const holders = blockers.map((one) => {
      const client = this.#socketsOf(host).get(one)?.peer.host
      return `session ${-one}${client === undefined ? '' : ` of ${client}`}`
    })
    if (holders.length > 0)
      this.#context.trace.mark(host, `makes session ${-socket} wait for ${holders.join(' and ')}`)
  }

  /** @returns the host that the data goes to, unless a fault has struck just before the write */
  #write(end: Endpoint, base64: string): string | undefined {
    const { crashPoints } = this.#context
    const { host, words, peer } = end
    const position = words.wrote(sideOf(end), base64)
    const table = words.session?.takeMissingTable()
    if (table) this.#context.missed?.(peer.host, table)
    const isFollowed = crashPoints?.follows(host) || words.session !== undefined
    const output = isFollowed && words.outputOf(sideOf(end), position, base64)
    if (output && crashPoints && !(crashPoints.reach(host, output) && end.isOpen)) return undefined
    this.#sendData(end, base64, position)
    return peer.host
  }

  /** A program sees only whole records of TLS, and their lengths do not follow the seed. */
  #sendData({ words, outgoing, peer }: Endpoint, base64: string, start: number): void {
    let position = start
    const parts = !words.isEncrypted && this.#context.delays.split(peer.host, () => atob(base64))
    if (!parts) return outgoing.sendData(base64, { position })
    for (const [index, { bytes, gapMicros }] of parts.entries()) {
      outgoing.sendData(btoa(bytes), { position, isContinuation: index > 0 }, gapMicros)
      position += bytes.length
    }
  }

  #connect(host: string, call: Extract<SocketCall, { type: 'connect' }>): void {
    const { socket, port, localPort: peerPort } = call
    const isLocal = call.host === localhost
    const words = new ConnectionWords(++this.#count)
    const client = this.#endpoint(host, socket, words)
    const server = this.#endpoint(
      isLocal ? this.#hostOn(port, host) : call.host,
      -this.#count,
      words,
    )
    client.peer = server
    server.peer = client
    this.#open(client)
    client.outgoing.send({ type: 'accept', port, host: isLocal ? localhost : host, peerPort })
  }

  /** As on a laptop, a port of 127.0.0.1 leads to whoever listens on it. */
  #hostOn(port: number, caller: string): string {
    const hosts = [...(this.#listeners.get(port)?.keys() ?? [])]
    if (hosts.length === 0 || hosts.includes(caller)) return caller
    if (hosts.length === 1) return hosts[0] as string
    const advice = `use a host's name, as in ${hosts[0]}:${port}`
    this.#context.warn(
      caller,
      `could not reach 127.0.0.1:${port}, since several hosts listen on that port: ${advice}`,
    )
    return caller
  }

  #endpoint(host: string, socket: number, words: ConnectionWords): Endpoint {
    const { timeline, trace, network } = this.#context
    const outgoing: SegmentQueue = new SegmentQueue(timeline, {
      delayMicros: () => network.delayOfSegment(host, end.peer.host),
      sendingEvent: () => trace.latestOf(host),
      obstacle: () => this.#obstacle(host, end.peer.host),
      stalled: (segment, lostBecause) => {
        this.#stalled.add(outgoing)
        if (segment.content.type === 'window') return
        const message = this.#messageTo(end.peer, segment)
        trace.add({ kind: 'lost', who: message.dest, lostBecause }, '', message)
      },
      arrived: (segment) => this.#arrive(end.peer, segment),
      timedOut: () => this.#fail(end, 'ETIMEDOUT'),
    })
    const state = {
      isOpen: false,
      hasEnded: false,
      hasUnread: false,
      heardMicros: timeline.nowMicros,
    }
    const end = { host, socket, outgoing, words, ...state } as Endpoint
    return end
  }

  #obstacle(from: string, to: string) {
    return this.#withoutPower.has(to) ? 'down' : this.#context.network.obstacleToSegment(from, to)
  }

  #arrive(end: Endpoint, segment: Segment): void {
    const { content } = segment
    end.heardMicros = this.#context.timeline.nowMicros
    if (content.type === 'accept') {
      if (!this.#listeners.get(content.port)?.get(end.host)) {
        const callers = this.#refused.get(content.port) ?? new Set<string>()
        this.#refused.set(content.port, callers.add(end.peer.host))
        if (!this.#listeners.has(content.port))
          this.#context.missed?.(end.peer.host, { kind: 'port', name: `${content.port}` })
        return this.#reject(end, segment, 'ECONNREFUSED')
      }
      this.#open(end)
      const { trace, deliver } = this.#context
      const eventsBefore = trace.length
      deliver(this.#messageTo(end, segment))
      // The kernel answers even if the process is paused or late, and a diagram needs an event for that answer.
      if (trace.length === eventsBefore)
        trace.add({ kind: 'timeout', who: end.host, work: 'handshake' })
      end.outgoing.send({ type: 'connected' })
    } else if (end.isOpen) {
      if (content.type === 'error') this.#forget(end)
      this.#context.deliver(this.#messageTo(end, segment))
    } else if (content.type === 'data' || (content.type === 'end' && !end.hasEnded)) {
      this.#reject(end, segment, 'ECONNRESET')
    }
  }

  /** The kernel answers a segment for which no process has a socket. */
  #reject(end: Endpoint, segment: Segment, code: SocketErrorCode): void {
    const { trace } = this.#context
    trace.add(
      { kind: 'lost', who: end.host, lostBecause: 'down' },
      '',
      this.#messageTo(end, segment),
    )
    end.outgoing.send({ type: 'error', code }, trace.length - 1)
  }

  #messageTo(end: Endpoint, segment: Segment): Message {
    const { host, socket, peer, words } = end
    const { content, sentMicros, sentIn } = segment
    const event: SocketEvent = { ...content, socket }
    const line = JSON.stringify(event)
    const hashed = words.isEncrypted ? content.type : line
    const from = peer.host
    const message = { from, src: from, dest: host, body: { type: event.type }, line }
    const withWrites = (writes: readonly string[]) =>
      this.#messageTo(end, { ...segment, content: { type: 'data', writes } })
    return {
      ...message,
      sentMicros,
      sentIn,
      segment: {
        event,
        hashed,
        words: words.of(event, sideOf(peer), segment),
        sql: words.sqlOf(event, sideOf(peer), segment),
        withWrites,
      },
    }
  }

  #end(end: Endpoint, closes: boolean): void {
    if (closes) this.#close(end)
    if (closes && end.outgoing.isConnecting) return end.outgoing.clear()
    if (!end.hasEnded) end.outgoing.send({ type: 'end' })
    end.hasEnded = true
  }

  #reset(end: Endpoint): void {
    this.#close(end)
    if (end.outgoing.isConnecting) end.outgoing.clear()
    else end.outgoing.send({ type: 'error', code: 'ECONNRESET' })
  }

  /** Ends a connection without any segment from the peer. */
  #fail(end: Endpoint, code: 'ECONNRESET' | 'ETIMEDOUT'): void {
    const { isOpen, host } = end
    this.#forget(end)
    if (!isOpen) return
    const { timeline, trace, deliver } = this.#context
    const segment = { sentMicros: timeline.testMicros, sentIn: trace.length }
    deliver({
      ...this.#messageTo(end, { ...segment, content: { type: 'error', code } }),
      from: host,
    })
  }

  #keepAlive(end: Endpoint, options: KeepAlive): void {
    const { timeline } = this.#context
    const { idleMicros, intervalMicros, probes, userTimeoutMicros } = {
      ...defaultKeepAlive,
      ...options,
    }
    end.outgoing.userTimeoutMicros = userTimeoutMicros
    let unanswered = 0
    const wait = (micros: Micros) => {
      end.keepAlive = timeline.after(micros, probe)
    }
    const probe = () => {
      const { host, peer, outgoing } = end
      const leftMicros = end.heardMicros + idleMicros - timeline.nowMicros
      const isAnswered = !this.#obstacle(host, peer.host) && !this.#obstacle(peer.host, host)
      // While there is data to send, its retransmissions decide.
      if (leftMicros > 0 || !outgoing.isEmpty || isAnswered) {
        if (leftMicros <= 0 && isAnswered && isForgotten(peer)) return this.#fail(end, 'ECONNRESET')
        unanswered = 0
        return wait(leftMicros > 0 ? leftMicros : idleMicros)
      }
      // As in Linux's `tcp_keepalive_timer`.
      const silentMicros = idleMicros + unanswered * intervalMicros
      const givesUp =
        userTimeoutMicros > 0
          ? unanswered > 0 && silentMicros >= userTimeoutMicros
          : unanswered >= probes
      if (givesUp) return this.#fail(end, 'ETIMEDOUT')
      unanswered += 1
      wait(intervalMicros)
    }
    timeline.cancel(end.keepAlive)
    if (idleMicros > 0) wait(idleMicros)
  }

  #open(end: Endpoint): void {
    end.isOpen = true
    this.#socketsOf(end.host).set(end.socket, end)
  }

  #close(end: Endpoint): void {
    if (end.isOpen) this.#socketsOf(end.host).delete(end.socket)
    if (end.isOpen && sideOf(end) === 'server' && end.words.session && !end.peer.hasEnded)
      this.#context.sessionLost?.(end.words.name)
    end.isOpen = false
    this.#context.timeline.cancel(end.keepAlive)
  }

  #forget(end: Endpoint): void {
    this.#close(end)
    end.outgoing.clear()
  }

  #socketsOf(host: string): Map<number, Endpoint> {
    const sockets = this.#sockets.get(host) ?? new Map<number, Endpoint>()
    this.#sockets.set(host, sockets)
    return sockets
  }
}

/** The harness numbers the sockets that a host accepts, and gives them negative numbers. */
function sideOf({ socket }: Endpoint): Side {
  return socket < 0 ? 'server' : 'client'
}

/** Whether no process has this end, and the other end has not been told. */
function isForgotten({ isOpen, hasEnded, outgoing }: Endpoint): boolean {
  return !isOpen && !hasEnded && outgoing.isEmpty
}
