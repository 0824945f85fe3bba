import { on } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { minOf } from '@quorate/primitives/long-lists'
import { Random } from '@quorate/primitives/random'
import type { StepInput } from '../../index.ts'
import type { LockState, SocketCall, SocketEvent } from '../../messages/sockets.ts'
import type { AdapterLink } from '../lockstep/remote-node.ts'
import type { StepReport } from '../lockstep/step-report.ts'
import { eventSeparator } from '../native/socket-events.ts'
import { type ProcessReport, ServerProcess } from './server-process.ts'
import { Session } from './session.ts'

interface ServerOptions {
  readonly seed: number
  /** The socket to which the postmaster connects the link of each child. */
  readonly socketPath: string
  startPostmaster(receive: (report: StepReport) => void): AdapterLink
  encode(event: SocketEvent): string
  /** Gets the output of all processes, and the end of the postmaster. */
  receive(report: StepReport): void
  sessionEnded(session: Session): void
}

/** The processes of one running server. One of them runs at a time, until it waits, and the seed decides which. */
export class ServerProcesses {
  readonly #options: ServerOptions
  readonly #random: Random
  readonly #listener = createServer()
  readonly #links = on(this.#listener, 'connection')
  readonly #postmasterLink: AdapterLink
  readonly #postmaster: ServerProcess
  /** By virtual id, in the order of their forks. */
  readonly #children = new Map<number, ServerProcess>()
  /** By socket. */
  readonly #sessions = new Map<number, Session>()
  #running: ServerProcess | undefined
  #isClosed = false

  constructor(options: ServerOptions) {
    this.#options = options
    this.#random = new Random(options.seed)
    // A link fails only when its process ends.
    this.#listener.on('connection', (link) => link.on('error', () => {}))
    // The server may run as another user. Only that user can enter the socket's directory.
    this.#listener.listen({ path: options.socketPath, writableAll: true })
    this.#postmaster = new ServerProcess((input) => this.#postmasterLink.send(input))
    this.#postmasterLink = options.startPostmaster((report) =>
      this.#receive(this.#postmaster, report),
    )
  }

  /** The real id of the process that is running. */
  get runningId(): number | undefined {
    return this.#running?.realId ?? this.#postmasterLink.pid?.()
  }

  /**
   * When the next timer expires that a client may be waiting for. The periodic timers of the other processes expire in
   * whichever step comes next, so that an idle server takes no steps.
   */
  get wakeMicros(): number | undefined {
    const times = [...this.#children.values()].flatMap(({ session, sleeps, wakeMicros }) =>
      (session || sleeps) && wakeMicros !== undefined ? wakeMicros : [],
    )
    return times.length > 0 ? minOf(times) : undefined
  }

  /** Whether a backend waits within a statement. */
  get isBusy(): boolean {
    return [...this.#children.values()].some(({ session, reads }) => session && !reads)
  }

  get lockStates(): LockState[] {
    const socketOf = (id: number) => this.#children.get(id)?.session?.socket ?? []
    return [...this.#children.values()].flatMap(({ session, hasAdvisoryLock, blockers: ids }) => {
      const blockers = [...new Set(ids)].flatMap(socketOf)
      return session ? { type: 'locks', socket: session.socket, hasAdvisoryLock, blockers } : []
    })
  }

  sessionOf(socket: number): Session | undefined {
    return this.#sessions.get(socket)
  }

  accept(event: SocketEvent): Session {
    const session = new Session(event.socket)
    this.#sessions.set(event.socket, session)
    this.#postmaster.events.push(this.#options.encode(event))
    return session
  }

  /** Gives a backend an event that does not wait for the data before it. */
  tell(event: SocketEvent): void {
    const backend = [...this.#children.values()].find(
      ({ session }) => session?.socket === event.socket,
    )
    backend?.events.push(this.#options.encode(event))
  }

  terminate(): void {
    this.#postmaster.events.push('terminate')
  }

  /** @returns false if the server has ended instead */
  async runUntilAllWait({ monotonicMicros, wallMicros }: StepInput): Promise<boolean> {
    while (!this.#isClosed && !this.#postmaster.hasExited) {
      const all = [this.#postmaster, ...this.#children.values()]
      const runnable = all.filter((one) => one.canRun(monotonicMicros))
      if (runnable.length === 0) return true
      const next = this.#random.pick(runnable)
      const input = next.session?.takeEvents(next.reads).map(this.#options.encode) ?? []
      const line = [...next.events.splice(0), ...input].join(eventSeparator) || undefined
      this.#running = next
      await next.step({ monotonicMicros, wallMicros, line })
      this.#running = undefined
    }
    return false
  }

  /** Kills all processes. None of them writes to the data directory again. */
  close(): void {
    this.#isClosed = true
    this.#listener.close()
    if (this.#running || this.#postmaster.hasExited || this.#postmaster.isWoken)
      return this.#postmasterLink.close(true)
    void this.#postmaster
      .step({ monotonicMicros: 0, wallMicros: 0, line: 'crash' })
      .then(() => this.#postmasterLink.close(false))
  }

  #receive(sender: ServerProcess, report: ProcessReport): void {
    const { process, stdout, stderr, failure } = report
    sender.note(report)
    if (this.#isClosed) return
    if (process?.event === 'forked') this.#addChild(process.id, process.realId, process.socket)
    else if (process?.event === 'signalled')
      (this.#children.get(process.id) ?? this.#postmaster).isWoken = true
    else if (failure !== undefined && sender !== this.#postmaster) this.#removeChild(sender)
    else if ((stdout ?? stderr ?? report.escape ?? failure) !== undefined)
      this.#options.receive(report)
  }

  #addChild(id: number, realId: number, socket: number): void {
    const link = this.#links.next().then(({ value }) => (value as [Socket])[0])
    // Two backends with the same seed would generate the same UUIDs, so 32 bits are too few.
    const seed = new Random(this.#options.seed).split(id).below(2 ** 53)
    const child = ServerProcess.onSocket(link, seed, (...args) => this.#receive(...args))
    child.realId = realId
    child.session = this.#sessions.get(socket)
    this.#children.set(id, child)
  }

  #removeChild(child: ServerProcess): void {
    const [id] = [...this.#children].find(([, one]) => one === child) as [number, ServerProcess]
    this.#children.delete(id)
    this.#postmaster.events.push(`exited ${id}`)
    const { session } = child
    if (!session) return
    // A backend leaves it to the kernel to close its socket.
    const { socket, hasUnreadData } = session
    const call: SocketCall = { type: hasUnreadData ? 'reset' : 'close', socket }
    this.#options.receive({ stdout: `${JSON.stringify(call)}\n` })
    this.#sessions.delete(socket)
    this.#options.sessionEnded(session)
  }
}
