import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { type AddressInfo, connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'

/** A server in a real process, with a free port and an empty working directory. */
export interface RealServer {
  readonly port: number
  readonly directory: string
  /** Resolves when the process listens or has exited. */
  start(): Promise<void>
  signal(name: NodeJS.Signals): void
  kill(): Promise<void>
  /** Sends SIGTERM, and resolves when the process has exited. */
  shutDown(): Promise<void>
  /** The error with which the process exited by itself, if it did. */
  crash(): string | undefined
  remove(): Promise<void>
}

/** `command` returns the executable and its arguments. */
export async function createRealServer(
  command: (port: number) => [string, ...string[]],
  variables: object,
): Promise<RealServer> {
  const port = await freePort()
  const directory = mkdtempSync(join(tmpdir(), 'quorate-bench-'))
  const env = { ...process.env, ...variables, PORT: `${port}` }
  let child: ChildProcess
  let closed: Promise<unknown>
  let stderr = ''
  async function stop(signal: NodeJS.Signals) {
    child.kill(signal)
    await closed
  }
  return {
    port,
    directory,
    async start() {
      const [executable, ...args] = command(port)
      child = spawn(executable, args, { cwd: directory, env })
      closed = once(child, 'close')
      child.stderr!.on('data', (chunk) => (stderr += chunk))
      while (child.exitCode === null && !(await isListening(port))) await sleep(50)
    },
    signal: (name) => void child.kill(name),
    kill: () => stop('SIGKILL'),
    shutDown: () => stop('SIGTERM'),
    crash: () =>
      child.exitCode === null ? undefined : `exits with ${/^\w*Error.*/m.exec(stderr)?.[0]}`,
    async remove() {
      await stop('SIGKILL')
      rmSync(directory, { recursive: true })
    },
  }
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  await once(server.close(), 'close')
  return port
}

async function isListening(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1')
  try {
    await once(socket, 'connect')
    return true
  } catch {
    return false
  } finally {
    socket.destroy()
  }
}
