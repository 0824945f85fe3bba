import { existsSync, readFileSync } from 'node:fs'
import { isIP } from 'node:net'
import { join } from 'node:path'
import { addressText } from '@quorate/cluster/network/address'
import { peerAddressOf } from '../p2p/peer-manager.ts'
import { replaceFile } from '../storage/replace-file.ts'
import { AddressBook } from './address-book.ts'
import { canonicalHost, type Endpoint, mayDial, type Scope, scopeOf } from './address-scope.ts'

/** The addresses that a node was given and those that it has learnt, which it keeps in `peers.json`. */
export class KnownPeers {
  readonly book = new AddressBook()
  readonly given: readonly string[]
  /** The scope of each given address. That of a host name is known once the node has connected to it. */
  readonly #scopes = new Map<string, Scope>()
  readonly #path: string
  #savedRevision = 0

  constructor(directory: string, given: readonly string[], log: (line: string) => void) {
    this.given = given
    this.#path = join(directory, 'peers.json')
    try {
      if (existsSync(this.#path)) this.#load()
    } catch {
      log(`${this.#path} is damaged, so this node learns its peers' addresses again.`)
    }
    for (const address of given) {
      const { host } = peerAddressOf(address)
      if (isIP(host)) this.#scopes.set(address, scopeOf(host))
    }
  }

  /** The learnt addresses that this node may dial. An initial node that was given no address stays on its machine. */
  get dialable(): string[] {
    const scopes: Scope[] = this.given.length > 0 ? [...this.#scopes.values()] : ['loopback']
    return this.book.all.filter((endpoint) => mayDial(endpoint, scopes)).map(addressText)
  }

  /** This node has dialled an address, and found a node of its network at this endpoint. */
  reached(address: string, endpoint: Endpoint): void {
    if (this.given.includes(address)) this.#scopes.set(address, scopeOf(endpoint.host))
    this.book.markTried(endpoint)
  }

  saveIfChanged(): void {
    if (this.book.revision === this.#savedRevision) return
    const { tried, untried, revision } = this.book
    const contents = {
      version: 1,
      scopes: [...this.#scopes],
      tried: tried.map(addressText),
      untried: untried.map(addressText),
    }
    try {
      replaceFile(this.#path, `${JSON.stringify(contents)}\n`)
      this.#savedRevision = revision
    } catch {
      // Addresses can be learnt again, so a full disk need not stop the node. The next call tries again.
    }
  }

  #load(): void {
    const { scopes, tried, untried } = JSON.parse(readFileSync(this.#path, 'utf8').trim())
    for (const [address, scope] of scopes)
      if (this.given.includes(address)) this.#scopes.set(address, scope)
    for (const endpoint of tried.map(endpointOf)) this.book.markTried(endpoint)
    for (const endpoint of untried.map(endpointOf)) this.book.learn(endpoint, endpoint.host)
  }
}

function endpointOf(address: string): Endpoint {
  const { host, port } = peerAddressOf(address)
  if (!isIP(host)) throw new RangeError(`${host} is not an IP address`)
  return { host: canonicalHost(host), port }
}
