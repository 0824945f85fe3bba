import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePorts } from '@quorate/operating-system/free-ports'
import type { TestContext } from 'vitest'
import { kill } from './kill.ts'
import { until } from './until.ts'

const versionOutput: string | null = spawnSync('etcd', ['--version'], { encoding: 'utf8' }).stdout
export const lacksEtcd = !versionOutput?.includes('etcd Version: 3.6.')

interface RangeResponse {
  readonly kvs?: readonly { readonly value?: string }[]
}

/** A real etcd with one member. Tests inspect it over HTTP, so that they do not depend on the client under test. */
export class EtcdServer {
  readonly port: number
  readonly #peerPort: number
  readonly #context: TestContext
  readonly #directory = mkdtempSync(join(tmpdir(), 'quorate-locks-'))
  #process: ChildProcess | undefined

  static async start(context: TestContext): Promise<EtcdServer> {
    const [port, peerPort] = (await freePorts(2)) as [number, number]
    const server = new EtcdServer(context, port, peerPort)
    await server.start()
    return server
  }

  private constructor(context: TestContext, port: number, peerPort: number) {
    this.#context = context
    this.port = port
    this.#peerPort = peerPort
    context.onTestFinished(async () => {
      await this.kill()
      rmSync(this.#directory, { recursive: true })
    })
  }

  /** Starts etcd with the data that it had when it was killed. */
  async start(): Promise<void> {
    const peerUrl = `http://127.0.0.1:${this.#peerPort}`
    const flags = [
      `--data-dir=${this.#directory}`,
      `--listen-client-urls=${this.#url}`,
      `--advertise-client-urls=${this.#url}`,
      `--listen-peer-urls=${peerUrl}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
      `--initial-cluster=default=${peerUrl}`,
      // A restart waits for an election, and then extends every lease by the election timeout.
      '--heartbeat-interval=20',
      '--election-timeout=100',
    ]
    const child = spawn('etcd', flags, { stdio: 'ignore' })
    this.#process = child
    await until(this.#context, async () => {
      if (child.exitCode !== null) throw new Error(`etcd ${flags.join(' ')} has exited`)
      return (await fetch(`${this.#url}/health`).catch(() => undefined))?.ok === true
    })
  }

  kill(): Promise<void> {
    return kill(this.#process)
  }

  /** The values of the keys with this prefix, oldest key first. */
  async values(prefix: string): Promise<string[]> {
    const body = JSON.stringify({
      key: btoa(prefix),
      range_end: btoa(`${prefix}\xff`),
      sort_target: 'CREATE',
      sort_order: 'ASCEND',
    })
    const response = await fetch(`${this.#url}/v3/kv/range`, { method: 'POST', body })
    if (!response.ok) throw new Error(`etcd refused to read '${prefix}': ${await response.text()}`)
    const { kvs = [] } = (await response.json()) as RangeResponse
    return kvs.map(({ value = '' }) => atob(value))
  }

  async watcherCount(): Promise<number> {
    const metrics = await (await fetch(`${this.#url}/metrics`)).text()
    return Number(/^etcd_debugging_mvcc_watcher_total (\d+)$/m.exec(metrics)?.[1])
  }

  get #url(): string {
    return `http://127.0.0.1:${this.port}`
  }
}
