import { setTimeout as sleep } from 'node:timers/promises'
import type { Random } from '@quorate/protocol-api'

const timeoutMs = 1_000
const maxThinkMs = 200
/** The shortest TTL that a cluster grants. */
const ttlSeconds = 2
const compactionShare = 0.1
const maxKeptRevisions = 500

/**
 * A client that grants leases, attaches keys to them, revokes some and lets the others expire, and compacts the history.
 * Its results are not checked. It makes the stores that the nodes compare hold more than keys.
 */
export class LeasesAndCompactions {
  readonly counts = { leases: 0, compactions: 0 }
  readonly #endpoints: readonly string[]
  readonly #random: Random

  constructor(endpoints: readonly string[], random: Random) {
    this.#endpoints = endpoints
    this.#random = random
  }

  async run(isOver: () => boolean): Promise<void> {
    const random = this.#random
    while (!isOver()) {
      await sleep(random.below(maxThinkMs))
      const lease = await this.#call('lease/grant', { TTL: ttlSeconds })
      if (lease === undefined) continue
      this.counts.leases += 1
      await this.#call('kv/put', { key: btoa(`leased/${random.below(20)}`), lease: lease.ID })
      if (random.bernoulli(0.5)) await this.#call('lease/revoke', { ID: lease.ID })
      const revision = Number(lease.header.revision) - random.below(maxKeptRevisions)
      if (
        revision > 0 &&
        random.bernoulli(compactionShare) &&
        (await this.#call('kv/compaction', { revision }))
      )
        this.counts.compactions += 1
    }
  }

  /** Uses the JSON gateway, because the client library renews every lease. Returns undefined if the call fails. */
  async #call(route: string, request: object): Promise<GatewayResponse | undefined> {
    const url = `http://${this.#random.pick(this.#endpoints)}/v3/${route}`
    const signal = AbortSignal.timeout(timeoutMs)
    try {
      const response = await fetch(url, { method: 'POST', body: JSON.stringify(request), signal })
      const body = (await response.json()) as GatewayResponse
      return response.ok ? body : undefined
    } catch {
      return undefined
    }
  }
}

interface GatewayResponse {
  readonly header: { readonly revision: string }
  readonly ID?: string
}
