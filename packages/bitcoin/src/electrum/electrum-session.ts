import { encodeHeader } from '@quorate/bitcoin-rules'
import { toHex } from '@quorate/protocol-api'
import type { RegtestNode } from '../node/regtest-node.ts'
import { RpcError } from '../rpc-error.ts'
import type { ScriptIndex } from './script-index.ts'

const maxSubscriptions = 10_000

/** The end of the chain, as the protocol shows it. */
export interface TipView {
  readonly height: number
  readonly hex: string
}

/** One client's subscriptions, and the last status that it was sent for each. */
export class ElectrumSession {
  readonly node: RegtestNode
  readonly scripts: ScriptIndex
  readonly #notify: (method: string, parameters: readonly unknown[]) => void
  readonly #statuses = new Map<string, string | null>()
  /** The hash of the last tip that the client was sent. */
  #tip: string | undefined

  constructor(
    node: RegtestNode,
    scripts: ScriptIndex,
    notify: (method: string, parameters: readonly unknown[]) => void,
  ) {
    this.node = node
    this.scripts = scripts
    this.#notify = notify
  }

  subscribeToTip(): TipView {
    const { tip } = this.node
    this.#tip = tip.id
    return { height: tip.height, hex: toHex(encodeHeader(tip.header)) }
  }

  /** @throws RpcError if the client has too many subscriptions */
  subscribeToScript(scriptHash: string): string | null {
    if (this.#statuses.size >= maxSubscriptions && !this.#statuses.has(scriptHash)) {
      throw new RpcError('misc', `a connection has at most ${maxSubscriptions} subscriptions`)
    }
    const status = this.scripts.status(scriptHash)
    this.#statuses.set(scriptHash, status)
    return status
  }

  /** @returns whether the client was subscribed */
  unsubscribeFromScript(scriptHash: string): boolean {
    return this.#statuses.delete(scriptHash)
  }

  /** Sends a notification for each subscription whose status has changed. */
  notifyChanges(): void {
    if (this.#tip !== undefined && this.#tip !== this.node.tip.id) {
      this.#notify('blockchain.headers.subscribe', [this.subscribeToTip()])
    }
    for (const [scriptHash, lastStatus] of this.#statuses) {
      const status = this.scripts.status(scriptHash)
      if (status === lastStatus) continue
      this.#statuses.set(scriptHash, status)
      this.#notify('blockchain.scripthash.subscribe', [scriptHash, status])
    }
  }
}
