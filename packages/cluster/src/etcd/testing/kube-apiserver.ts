import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { generateKeyPairSync, randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { Agent, request } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { freePorts } from '@quorate/operating-system/free-ports'

const startTimeoutMs = 150_000
const keptLogCharacters = 4_000

/** The query of a watch that first sends all existing objects, and then a bookmark. */
export const watchListQuery =
  'sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true'

interface KubeObject {
  readonly metadata: { readonly name: string; readonly resourceVersion: string }
}

interface KubeList {
  readonly metadata: { readonly continue?: string; readonly resourceVersion: string }
  readonly items: readonly KubeObject[]
}

/** Undefined if kube-apiserver is not installed. */
export function installedKubernetesVersion(): string | undefined {
  return /Kubernetes (\S+)/.exec(String(spawnSync('kube-apiserver', ['--version']).stdout))?.[1]
}

/** A real kube-apiserver on this machine, and an administrator's client for it. */
export class KubeApiserver {
  readonly #directory = mkdtempSync(join(tmpdir(), 'quorate-kube-'))
  readonly #token = randomUUID()
  readonly #storeUrls: readonly string[]
  #port = 0
  #child: ChildProcess | undefined
  #agent: Agent | undefined

  constructor(storeUrls: readonly string[]) {
    this.#storeUrls = storeUrls
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
    writeFileSync(this.#path('key.pem'), privateKey.export({ type: 'sec1', format: 'pem' }))
    writeFileSync(this.#path('tokens.csv'), `${this.#token},admin,1,system:masters\n`)
  }

  /** Starts the process, and returns once it is ready. */
  async start(flags: readonly string[] = []): Promise<void> {
    this.#port = (await freePorts(1))[0] as number
    const own = [
      `--etcd-servers=${this.#storeUrls.join()}`,
      '--bind-address=127.0.0.1',
      '--advertise-address=127.0.0.1',
      `--secure-port=${this.#port}`,
      // The reconciler refuses a loopback address.
      '--endpoint-reconciler-type=none',
      `--cert-dir=${this.#directory}`,
      `--token-auth-file=${this.#path('tokens.csv')}`,
      '--authorization-mode=RBAC',
      `--service-account-issuer=https://127.0.0.1:${this.#port}`,
      `--service-account-key-file=${this.#path('key.pem')}`,
      `--service-account-signing-key-file=${this.#path('key.pem')}`,
      '--service-cluster-ip-range=10.0.0.0/24',
    ]
    const child = spawn('kube-apiserver', [...own, ...flags], {
      stdio: ['ignore', 'ignore', 'pipe'],
    })
    this.#child = child
    let log = ''
    child.stderr.on('data', (piece) => {
      log = (log + piece).slice(-keptLogCharacters)
    })
    const deadlineMs = performance.now() + startTimeoutMs
    while (!(await this.#answers('/readyz'))) {
      if (child.exitCode !== null || performance.now() > deadlineMs)
        throw new Error(`kube-apiserver did not become ready. Its log ends with:\n${log}`)
      // The self-signed certificate may have been read before it was written completely.
      this.#disconnect()
      await sleep(50)
    }
  }

  /** Waits until the watch cache of a core resource is full. Until then, kube-apiserver refuses its watches. */
  async untilCached(resource: string): Promise<void> {
    const path = `/api/v1/${resource}?watch=true&resourceVersion=0&fieldSelector=metadata.name=none`
    const deadlineMs = performance.now() + startTimeoutMs
    for (; ; await sleep(50)) {
      try {
        return void (await this.#open('GET', path)).destroy()
      } catch (error) {
        if (performance.now() > deadlineMs) throw error
      }
    }
  }

  async kill(): Promise<void> {
    this.#disconnect()
    if (this.#child?.kill('SIGKILL')) await once(this.#child, 'exit')
  }

  /** Kills the process, and removes its files. */
  async stop(): Promise<void> {
    await this.kill()
    rmSync(this.#directory, { recursive: true, force: true })
  }

  /** Whether a GET of this path succeeds. */
  #answers(path: string): Promise<boolean> {
    return this.send('GET', path).then(
      () => true,
      () => false,
    )
  }

  /** Returns the body of the response. @throws Error unless its status is 2xx */
  async send(method: string, path: string, body?: object): Promise<string> {
    return await text(await this.#open(method, path, body))
  }

  /** Lists a collection in pages, as kubectl does. */
  async *pages(path: string, limit: number): AsyncGenerator<KubeList, void> {
    let token = ''
    do {
      const page: KubeList = JSON.parse(
        await this.send('GET', `${path}?limit=${limit}&continue=${token}`),
      )
      token = page.metadata.continue ?? ''
      yield page
    } while (token !== '')
  }

  /** Returns the first `count` events of a watch, each as `TYPE name`. */
  async watch(path: string, query: string, count: number): Promise<string[]> {
    const response = await this.#open('GET', `${path}?watch=true&timeoutSeconds=120&${query}`)
    const events: string[] = []
    try {
      for await (const line of createInterface({ input: response })) {
        const { type, object } = JSON.parse(line)
        if (type === 'ERROR') throw new Error(`the watch of ${path} failed: ${object.message}`)
        if (events.push(`${type} ${object.metadata.name ?? ''}`.trim()) === count) return events
      }
    } finally {
      response.destroy()
    }
    throw new Error(`the watch of ${path} ended after ${events.length} of ${count} events`)
  }

  async #open(method: string, path: string, body?: object): Promise<IncomingMessage> {
    this.#agent ??= new Agent({ keepAlive: true, ca: readFileSync(this.#path('apiserver.crt')) })
    const sent = request({
      host: '127.0.0.1',
      port: this.#port,
      method,
      path,
      agent: this.#agent,
      headers: { authorization: `Bearer ${this.#token}`, 'content-type': 'application/json' },
    })
    sent.on('error', () => {}).end(JSON.stringify(body))
    const [response] = (await once(sent, 'response')) as [IncomingMessage]
    if ((response.statusCode ?? 0) < 300) return response
    throw new Error(`${method} ${path}: ${response.statusCode} ${await text(response)}`)
  }

  #disconnect(): void {
    this.#agent?.destroy()
    this.#agent = undefined
  }

  #path(name: string): string {
    return join(this.#directory, name)
  }
}
