import { execFile, spawnSync } from 'node:child_process'
import { promisify } from 'node:util'
import { freePorts } from '@quorate/operating-system/free-ports'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { onTestFinished } from 'vitest'
import { type Running, start } from './command.ts'
import { etcdctlSubstitute } from './etcdctl-substitute.ts'

export const lacksEtcdctl = spawnSync('etcdctl', ['version']).error !== undefined

/**
 * etcdctl's timeouts for a busy machine. They must be flags: commands such as `get` and `put` set their deadline before
 * they read `ETCDCTL_COMMAND_TIMEOUT`.
 */
export const longTimeoutFlags = ['--dial-timeout=60s', '--command-timeout=60s']

const names = ['a', 'b', 'c', 'd'] as const
export type Name = (typeof names)[number]

type Client = 'etcdctl' | 'substitute'

/** Processes of `quorate etcd` in a temporary folder. Each name has a port for clients, peers and metrics. */
export class EtcdMembers {
  readonly folder = temporaryFolder()
  readonly #ports: readonly number[]
  readonly #client: Client
  readonly #running = new Map<Name, Running>()

  static async prepare(client: Client = 'substitute'): Promise<EtcdMembers> {
    return new EtcdMembers(await freePorts(3 * names.length), client)
  }

  private constructor(ports: readonly number[], client: Client) {
    this.#client = client
    this.#ports = ports
    onTestFinished(async () => {
      await Promise.all([...this.#running.keys()].map((name) => this.stop(name, 'SIGKILL')))
    })
  }

  url(name: Name, kind: 'client' | 'peer' | 'metrics', scheme = 'http'): string {
    const index = 3 * names.indexOf(name) + ['client', 'peer', 'metrics'].indexOf(kind)
    return `${scheme}://127.0.0.1:${this.#ports[index]}`
  }

  initialCluster(...members: readonly Name[]): string {
    return `--initial-cluster=${members.map((name) => `${name}=${this.url(name, 'peer')}`).join()}`
  }

  /** The flags that say where a member listens, with short timeouts. */
  listening(name: Name): string[] {
    return [
      `--listen-peer-urls=${this.url(name, 'peer')}`,
      `--listen-client-urls=${this.url(name, 'client')}`,
      `--listen-metrics-urls=${this.url(name, 'metrics')}`,
      '--heartbeat-interval=50',
      '--election-timeout=500',
    ]
  }

  launch(name: Name, flags: readonly string[], environment: NodeJS.ProcessEnv = {}): Running {
    const running = start(['etcd', ...flags], environment, this.folder)
    this.#running.set(name, running)
    return running
  }

  /** Starts a member on its own ports, and waits until it serves. */
  start(name: Name, ...flags: readonly string[]): Promise<void> {
    return untilReady(this.launch(name, [`--name=${name}`, ...this.listening(name), ...flags]))
  }

  async stop(name: Name, signal: NodeJS.Signals = 'SIGTERM'): Promise<string> {
    const running = this.#running.get(name)
    running?.process.kill(signal)
    return (await running?.result)?.stderr ?? ''
  }

  async etcdctl(name: Name, ...words: readonly string[]): Promise<string> {
    const hasEndpoints = words.some((word) => word.startsWith('--endpoints'))
    const endpoints = hasEndpoints ? [] : [`--endpoints=${this.url(name, 'client')}`]
    if (this.#client === 'substitute')
      return etcdctlSubstitute(this.folder, [...endpoints, ...words])
    const options = { env: { PATH: process.env.PATH }, cwd: this.folder }
    const args = [...endpoints, ...longTimeoutFlags, ...words]
    return (await promisify(execFile)('etcdctl', args, options)).stdout
  }
}

/** @throws with the member's log, if it ends first */
export function untilReady({ process, result }: Running): Promise<void> {
  return new Promise((resolve, reject) => {
    let log = ''
    process.stderr?.on('data', (chunk) => {
      log += chunk
      if (log.includes('ready to serve client requests')) resolve()
    })
    void result.then(({ exitCode }) => reject(new Error(`exit code ${exitCode}: ${log}`)))
  })
}
