import { addressText } from '@quorate/cluster/network/address'
import type { Endpoint } from './address-scope.ts'

/** As in Bitcoin Core, new addresses have a table of their own, so that they cannot evict tried addresses. */
const maxTried = 500
const maxNew = 500
/** One host can fill only a part of either table. */
const maxPerSource = 125

interface Entry extends Endpoint {
  /** The host that told this node of the address. For a tried address, it is the address's own. */
  readonly source: string
}

/** The addresses of other nodes. Both tables have the oldest first. */
export class AddressBook {
  readonly #tried = new Map<string, Entry>()
  readonly #new = new Map<string, Entry>()
  /** Counts the changes, so that its owner knows when to save it. */
  revision = 0

  get tried(): Endpoint[] {
    return Array.from(this.#tried.values(), ({ host, port }) => ({ host, port }))
  }

  get untried(): Endpoint[] {
    return Array.from(this.#new.values(), ({ host, port }) => ({ host, port }))
  }

  get all(): Endpoint[] {
    return [...this.tried, ...this.untried]
  }

  /** @returns whether the address is new */
  learn(endpoint: Endpoint, source: string): boolean {
    const address = addressText(endpoint)
    if (this.#tried.has(address) || this.#new.has(address)) return false
    this.#insert(this.#new, maxNew, { ...endpoint, source })
    return true
  }

  /** A node of this network has answered at this address. */
  markTried(endpoint: Endpoint): void {
    const address = addressText(endpoint)
    this.#new.delete(address)
    this.#tried.delete(address)
    this.#insert(this.#tried, maxTried, { ...endpoint, source: endpoint.host })
  }

  #insert(table: Map<string, Entry>, max: number, entry: Entry): void {
    const entries = [...table.values()]
    const ofSource = entries.filter(({ source }) => source === entry.source)
    const [evicted] =
      ofSource.length >= maxPerSource ? ofSource : entries.length >= max ? entries : []
    if (evicted) table.delete(addressText(evicted))
    table.set(addressText(entry), entry)
    this.revision += 1
  }
}
