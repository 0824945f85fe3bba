import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { onTestFinished } from 'vitest'
import type { LockstepNode, StepOutput } from '../../../index.ts'
import type { SocketCall, SocketEvent } from '../../../messages/sockets.ts'
import type { RedisHost } from '../../../system-files/system-file.ts'
import { neverAborted } from '../../testing/scripted-node.ts'
import { prepareRedis, redisAdapter } from '../redis-adapter.ts'

interface ServerOptions {
  readonly seed?: number
  readonly config?: RedisHost['config']
  readonly stepTimeoutMs?: number
}

/** 1 January 2030. */
const wallOriginMicros = 1_893_456_000_000_000

/** The installed Redis in virtual time, with a test in place of the harness and the clients. */
export class ScriptedServer {
  readonly calls: SocketCall[] = []
  /** The output of the latest step. */
  output: StepOutput = { stdout: '', stderr: '', wakeMicros: undefined }
  jumpMs = 0
  readonly #node: LockstepNode
  /** By socket: what the server has sent, and the test has not taken. */
  readonly #received = new Map<number, string>()
  #nowMicros = 0

  private constructor(node: LockstepNode) {
    this.#node = node
  }

  /** Starts a server that runs until the end of the test. */
  static async start(options: ServerOptions = {}): Promise<ScriptedServer> {
    const { seed = 1, config = {}, stepTimeoutMs = 120_000 } = options
    const redisHosts = new Map([['n0', { port: 6379, config }]])
    const prepared = await prepareRedis(redisHosts, neverAborted)
    if ('unsupported' in prepared) throw new Error(prepared.unsupported)
    const settings = { directory: temporaryFolder(), stepTimeoutMs, signal: neverAborted }
    const adapter = redisAdapter({ hostNames: ['n0'], redisHosts }, prepared, settings)
    onTestFinished(() => adapter.close())
    const server = new ScriptedServer(
      adapter.program.start(seed, { name: 'n0', reportsFiles: true }),
    )
    await server.deliver(undefined)
    return server
  }

  /** Runs one step. */
  async deliver(event: SocketEvent | undefined, turnContinues = false): Promise<void> {
    this.output = await this.#node.step({
      monotonicMicros: this.#nowMicros,
      wallMicros: wallOriginMicros + this.#nowMicros + 1000 * this.jumpMs,
      line: event && JSON.stringify(event),
      turnContinues,
    })
    for (const line of this.output.stdout.split('\n').slice(0, -1)) {
      const call = JSON.parse(line) as SocketCall
      if (call.type !== 'write') this.calls.push(call)
      else this.#received.set(call.socket, this.take(call.socket) + atob(call.data))
    }
  }

  /** Sends a command, on a new connection if the socket is new. Returns what has arrived there by the end of the step. */
  async call(words: string | readonly string[], socket = -1): Promise<string> {
    if (!this.#received.has(socket)) {
      this.#received.set(socket, '')
      const peerPort = 40_000 - socket
      await this.deliver({ type: 'accept', socket, port: 6379, host: 'localhost', peerPort })
    }
    const list = typeof words === 'string' ? words.split(' ') : words
    const text = `*${list.length}\r\n${list.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`
    await this.deliver({ type: 'data', socket, writes: [btoa(text)] })
    return this.take(socket)
  }

  take(socket = -1): string {
    const text = this.#received.get(socket) ?? ''
    this.#received.set(socket, '')
    return text
  }

  async advance(ms: number): Promise<void> {
    const endMicros = this.#nowMicros + 1000 * ms
    while (this.#nowMicros < endMicros) {
      this.#nowMicros = Math.min(this.output.wakeMicros ?? Infinity, endMicros)
      await this.deliver(undefined)
    }
  }
}
