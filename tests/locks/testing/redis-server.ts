import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { tmpdir } from 'node:os'
import { freePorts } from '@quorate/operating-system/free-ports'
import type { TestContext } from 'vitest'
import { kill } from './kill.ts'
import { until } from './until.ts'

export const lacksRedis = spawnSync('redis-server', ['--version']).error !== undefined

/** A real Redis without persistence. */
export class RedisServer {
  readonly port: number
  readonly #context: TestContext
  #process: ChildProcess | undefined

  static async start(context: TestContext): Promise<RedisServer> {
    const [port] = (await freePorts(1)) as [number]
    const server = new RedisServer(context, port)
    await server.start()
    return server
  }

  private constructor(context: TestContext, port: number) {
    this.#context = context
    this.port = port
    context.onTestFinished(() => this.kill())
  }

  async start(): Promise<void> {
    const flags = ['--bind', '127.0.0.1', '--port', String(this.port), '--save', '']
    // Redis would load a dump.rdb that another server has left in the directory.
    flags.push('--dir', tmpdir(), '--dbfilename', `quorate-locks-${this.port}.rdb`)
    const child = spawn('redis-server', flags)
    this.#process = child
    let log = ''
    child.stdout.on('data', (chunk) => {
      log += chunk
    })
    await until(this.#context, () => {
      if (child.exitCode !== null) throw new Error(`redis-server has exited:\n${log}`)
      return log.includes('Ready to accept connections')
    })
  }

  kill(): Promise<void> {
    return kill(this.#process)
  }
}
