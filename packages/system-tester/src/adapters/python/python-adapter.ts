import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { endOfProcess } from '../../messages/lockstep.ts'
import type { ScriptLaunch } from '../launch/launch.ts'
import type { Adapter, AdapterSettings, NodeSettings, Unsupported } from '../lockstep/adapter.ts'
import { type AdapterLink, remoteProgram } from '../lockstep/remote-node.ts'
import type { StepReport } from '../lockstep/step-report.ts'
import { decodeReport, encodeStep, lineReader } from '../lockstep/wire-format.ts'

const serverFile = fileURLToPath(new URL('./fork-server.py', import.meta.url))

/** Runs each node as a fork of one Python process. */
export async function pythonAdapter(
  launch: ScriptLaunch,
  settings: AdapterSettings,
  signal: AbortSignal,
): Promise<Adapter | Unsupported> {
  if (process.platform === 'win32') {
    return { unsupported: 'Virtual time for Python needs fork, which Windows lacks: use WSL.' }
  }
  const server = new ForkServer(launch, settings.directory)
  const error = await server.ready(signal)
  if (error !== undefined) {
    server.close()
    signal.throwIfAborted()
    return { unsupported: `Virtual time could not start with ${launch.interpreter}: ${error}.` }
  }
  const program = remoteProgram((node, receive) => server.fork(node, receive), settings)
  return { program, close: () => server.close() }
}

interface Fork {
  readonly receive: (report: StepReport) => void
  socket: Socket | undefined
  pid?: number | undefined
  /** The first step, if it began before the node had connected. */
  unsent: string
}

/** The process of fork-server.py, and the Unix socket to which its nodes connect. */
class ForkServer {
  readonly #folder = mkdtempSync(join(tmpdir(), 'quorate-python-'))
  readonly #listener = createServer((socket) => this.#accept(socket))
  readonly #process: ChildProcessWithoutNullStreams
  readonly #forks = new Map<number, Fork>()
  #lastId = 0
  /** The end of what Python and native code wrote to the real standard error. */
  #stderr = ''
  #hasExited = false

  constructor({ interpreter, options, script, args, env }: ScriptLaunch, directory: string) {
    const socketPath = join(this.#folder, 'socket')
    const isModule = options.at(-1) === '-m'
    const words = isModule
      ? [...options.slice(0, -1), serverFile, socketPath, '-m']
      : [...options, serverFile, socketPath]
    this.#listener.listen(socketPath)
    this.#process = spawn(interpreter, [...words, script, ...args], {
      cwd: directory,
      // Otherwise the order of a set of strings differs from run to run.
      env: { ...process.env, ...env, PYTHONHASHSEED: '0' },
      // A process group of its own keeps Ctrl-C from the nodes, which the harness would report as crashes.
      detached: true,
    })
    this.#process.stdin.on('error', () => {})
    this.#process.stderr.setEncoding('utf8').on('data', (text: string) => {
      this.#stderr = (this.#stderr + text).slice(-4096)
    })
    this.#process.on('exit', () => {
      this.#hasExited = true
      this.#tellAll(serverExited)
    })
  }

  /** Resolves once the server takes commands, or else with the reason why it does not. */
  async ready(signal: AbortSignal): Promise<string | undefined> {
    const { stdout } = this.#process
    try {
      const isReady = await Promise.race([
        once(stdout, 'data', { signal }).then(() => true),
        once(this.#process, 'close').then(() => false),
        // This rejects if the socket cannot be opened.
        once(this.#listener, 'close').then(() => false),
      ])
      if (!isReady) return this.#stderr.trim().split('\n').at(-1)
    } catch (error) {
      return (error as Error).message
    }
    // All nodes share this pipe, so the writer is unknown.
    stdout.on('data', () => this.#tellAll({ escape: 'bypassed sys.stdout' }))
    return undefined
  }

  fork(node: NodeSettings, receive: Fork['receive']): AdapterLink {
    const id = ++this.#lastId
    const fork: Fork = { receive, socket: undefined, unsent: '' }
    this.#forks.set(id, fork)
    this.#process.stdin.write(`start ${id} ${JSON.stringify(node)}\n`)
    return {
      pid: () => fork.pid,
      send: (input) => {
        const line = encodeStep(input)
        if (this.#hasExited) receive(serverExited)
        else if (fork.socket === undefined) fork.unsent = line
        else fork.socket.write(line)
      },
      close: () => {
        this.#forks.delete(id)
        this.#process.stdin.write(`kill ${id}\n`)
        fork.socket?.destroy()
      },
    }
  }

  /** At the end of its input the server kills its nodes, as it does when the harness dies. */
  close(): void {
    this.#process.stdin.end()
    this.#listener.close()
    rmSync(this.#folder, { recursive: true, force: true })
  }

  #accept(socket: Socket): void {
    let fork: Fork | undefined
    const read = lineReader((line) => {
      if (fork !== undefined) return fork.receive(decodeReport(line))
      // A node's first line has its id and that of its process.
      const [id = 0, pid] = line.split(' ').map(Number)
      fork = this.#forks.get(id)
      if (fork === undefined) return void socket.destroy()
      fork.socket = socket
      fork.pid = pid
      socket.write(fork.unsent)
    })
    socket.setEncoding('utf8').on('data', read)
    // The socket fails only when the node ends, and then it also closes.
    socket.on('error', () => {})
    socket.on('close', () =>
      fork?.receive({ stderr: this.#stderr, ...endOfProcess(null, 'a signal') }),
    )
  }

  #tellAll(report: StepReport): void {
    for (const fork of this.#forks.values()) fork.receive(report)
  }
}

const serverExited: StepReport = {
  failure: 'lost the Python process that started it',
  cause: { kind: 'stuck' },
}
