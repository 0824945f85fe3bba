import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { onTestFinished } from 'vitest'

/** Debian's package is `redis-server`; `valkey-server` would do as well. */
export const redisFound = (() => {
  try {
    execFileSync('redis-server', ['--version'])
    return true
  } catch {
    return false
  }
})()

/** Added to the name of tests that need the server. */
export const unlessRedis = ' (needs redis-server)'

/** A real Redis server on a free local port, in a temporary folder. It stops when the test ends. */
export class RedisServer {
  readonly url: string
  readonly #port: number
  readonly #options: readonly string[]
  #process: ChildProcess | undefined

  private constructor(port: number, password: string | undefined, options: readonly string[]) {
    this.#port = port
    this.url = `redis://${password === undefined ? '' : `:${password}@`}127.0.0.1:${port}`
    this.#options = [...options, ...(password === undefined ? [] : ['--requirepass', password])]
  }

  static async started(password?: string, options?: readonly string[]): Promise<RedisServer> {
    const server = await RedisServer.begun(password, options)
    onTestFinished(() => server.stop())
    return server
  }

  /** Like `started`, but the caller stops the server. */
  static async begun(password?: string, options: readonly string[] = []): Promise<RedisServer> {
    const server = new RedisServer(await freePort(), password, options)
    await server.start()
    return server
  }

  /** Starts the server with no data. */
  async start(): Promise<void> {
    const port = this.#port
    const settings = ['--port', String(port), '--bind', '127.0.0.1', '--save', '']
    this.#process = spawn('redis-server', [...settings, ...this.#options], {
      cwd: tmpdir(),
      stdio: 'ignore',
    })
    while (!(await answers(port))) await sleep(20)
  }

  /** Kills the server; its data is lost. */
  async stop(): Promise<void> {
    const process = this.#process
    this.#process = undefined
    if (!process) return
    process.kill('SIGKILL')
    await once(process, 'exit')
  }
}

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as { port: number }
  server.close()
  await once(server, 'close')
  return port
}

function answers(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1')
    socket.once('connect', () => resolve(true)).once('error', () => resolve(false))
    socket.once('connect', () => socket.destroy())
  })
}
