import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, statSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { freePort } from '@quorate/jobs/testing/redis-server'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { onTestFinished } from 'vitest'
import type { Case, Client, Server } from './persistence-cases.ts'

const lostTail = /^(.+): lost the last (\d+) of (\d+) bytes?$/

/** A real Redis that keeps its folder through restarts. It stops when the test ends. */
export class RealServer implements Server {
  port = 0
  /** What each of its processes has logged during its start. */
  readonly logs: string[] = []
  /** The simulation's lost writes that no power loss has repeated yet. */
  readonly lostWrites: string[]
  readonly #case: Case
  readonly #folder = temporaryFolder()
  #process: ChildProcess | undefined

  constructor(one: Case, lostWrites: readonly string[]) {
    this.#case = one
    this.lostWrites = [...lostWrites]
    onTestFinished(() => this.#stop('SIGKILL'))
  }

  async start(): Promise<void> {
    this.port = await freePort()
    const config = { ...this.#case.config, bind: '127.0.0.1', port: String(this.port) }
    const args = Object.entries(config).flatMap(([name, value]) => {
      // Redis 6.2 ignores a line with several save points.
      const points = name === 'save' && value.match(/\d+ \d+/g)
      return points ? points.flatMap((one) => ['--save', ...one.split(' ')]) : [`--${name}`, value]
    })
    const child = spawn('redis-server', args, { cwd: this.#folder, stdio: 'pipe' })
    this.#process = child
    let log = ''
    const isReady = await new Promise((resolve) => {
      child.once('close', () => resolve(false))
      for (const stream of [child.stdout, child.stderr])
        stream.on('data', (data) => {
          log += data
          if (log.includes('Ready to accept connections')) resolve(true)
        })
    })
    this.logs.push(log)
    if (isReady) return
    // Another process has taken the port in the meantime.
    if (log.includes('Address already in use')) return this.start()
    throw new Error(`redis-server did not start:\n${log}`)
  }

  async snapshot(client: Client): Promise<void> {
    await client.send('SAVE')
  }

  /** The simulation decides what a power loss takes, so there is nothing to wait for. */
  async awaitSync(): Promise<void> {}

  async restart(client: Client): Promise<void> {
    const { config, fault } = this.#case
    // While a sync is slow, `everysec` answers before it writes.
    if (config.appendfsync === 'everysec') await client.awaitInfo('aof_buffer_length:0')
    await this.#stop(fault === 'shutdown' ? 'SIGTERM' : 'SIGKILL')
    if (fault === 'power-loss') this.#loseTail()
    await this.start()
  }

  /** A power loss may lose nothing. The file's length tells whether the next lost write belongs to this one. */
  #loseTail(): void {
    const [, file, lost, length] = lostTail.exec(this.lostWrites[0] ?? '') ?? []
    if (file === undefined) return
    const path = join(this.#folder, file)
    if (!existsSync(path) || statSync(path).size !== Number(length)) return
    truncateSync(path, Number(length) - Number(lost))
    this.lostWrites.shift()
  }

  async #stop(signal: NodeJS.Signals): Promise<void> {
    const child = this.#process
    if (child?.kill(signal)) await once(child, 'exit')
  }
}
