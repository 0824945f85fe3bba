import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'

/** What a client can tell from the answer to a request. */
export type Answer<T = unknown> =
  | { readonly outcome: 'done'; readonly result: T }
  | { readonly outcome: 'refused' | 'unknown'; readonly message: string }

export interface MempoolPayment {
  readonly txid: string
  readonly hash: string
  readonly vout: readonly { readonly value: number; readonly scriptPubKey: { address?: string } }[]
}

/** What `quorate bitcoin --json` prints. */
interface Announcement {
  readonly url: string
  readonly pageUrl?: string
  readonly rpcUrl: string
  readonly address: string
}

/** A process of `quorate bitcoin --join`, used only through its page's form and JSON-RPC. */
export class PayingNode {
  /** Everything that it has written to stderr. */
  log = ''
  /** The exit code, or the signal. */
  readonly ended: Promise<number | string>
  readonly #child: ChildProcessWithoutNullStreams
  #announcement: Announcement | undefined

  /** Resolves when the node serves, or has ended. */
  static async start(command: readonly string[], env: NodeJS.ProcessEnv): Promise<PayingNode> {
    const node = new PayingNode(command, env)
    const firstLine = once(createInterface(node.#child.stdout), 'line')
    const first = await Promise.race([firstLine, node.ended])
    if (Array.isArray(first)) node.#announcement = JSON.parse(first[0])
    return node
  }

  private constructor(command: readonly string[], env: NodeJS.ProcessEnv) {
    this.#child = spawn(process.execPath, command, { env: { ...process.env, ...env } })
    this.#child.stderr.on('data', (text) => {
      this.log += text
    })
    this.ended = once(this.#child, 'close').then(([code, signal]) => code ?? signal)
  }

  get isRunning(): boolean {
    const { exitCode, signalCode } = this.#child
    return this.#announcement !== undefined && exitCode === null && signalCode === null
  }

  get address(): string {
    return this.#announcement?.address ?? ''
  }

  async postForm(fields: Record<string, string>): Promise<Answer> {
    return await this.#request(async ({ url, pageUrl = url }) => {
      const action = Object.assign(new URL(pageUrl), { pathname: '/explorer/pay' })
      const body = new URLSearchParams(fields)
      const response = await fetch(action, { method: 'POST', body, redirect: 'manual' })
      const message = await response.text()
      if (response.status === 303) return { outcome: 'done', result: undefined }
      return { outcome: response.status < 500 ? 'refused' : 'unknown', message }
    })
  }

  async call<T>(wallet: string, method: string, ...params: unknown[]): Promise<Answer<T>> {
    return await this.#request(async ({ url, rpcUrl }) => {
      const { username, password } = new URL(rpcUrl)
      const response = await fetch(`${url}/wallet/${wallet}`, {
        method: 'POST',
        headers: { authorization: `Basic ${btoa(decodeURIComponent(`${username}:${password}`))}` },
        body: JSON.stringify({ id: 1, method, params }),
      })
      const { result, error } = (await response.json()) as { result: T; error?: Error }
      if (!error) return { outcome: 'done', result }
      // JSON-RPC has no code for an unknown outcome, so only the words can say it.
      const outcome = error.message.includes('not known') ? 'unknown' : 'refused'
      return { outcome, message: error.message }
    })
  }

  /** Calls a method that must succeed. */
  async ask<T>(wallet: string, method: string, ...params: unknown[]): Promise<T> {
    const answer = await this.call<T>(wallet, method, ...params)
    if (answer.outcome === 'done') return answer.result
    throw new Error(`${method} fails: ${answer.message}\n${this.log}`)
  }

  /** Waits until the node has this height and a peer, or has ended. */
  async reach(height: number): Promise<void> {
    while (this.isRunning) {
      const count = await this.call<number>('', 'getblockcount')
      const peers = await this.call<number>('', 'getconnectioncount')
      const hasPeer = peers.outcome === 'done' && peers.result > 0
      if (hasPeer && count.outcome === 'done' && count.result === height) return
      await sleep(10)
    }
  }

  async mempool(): Promise<MempoolPayment[]> {
    const txids = await this.ask<string[]>('', 'getrawmempool')
    return await Promise.all(
      txids.map((txid) => this.ask<MempoolPayment>('', 'getrawtransaction', txid, true)),
    )
  }

  async stop(signal: NodeJS.Signals): Promise<number | string> {
    this.#child.kill(signal)
    return await this.ended
  }

  async #request<T>(send: (announcement: Announcement) => Promise<Answer<T>>): Promise<Answer<T>> {
    if (this.#announcement === undefined) return { outcome: 'refused', message: 'it did not start' }
    try {
      return await send(this.#announcement)
    } catch (error) {
      return { outcome: 'unknown', message: String(error) }
    }
  }
}
