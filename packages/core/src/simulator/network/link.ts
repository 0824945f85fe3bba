import type { Micros } from '../../model/index.ts'
import { type Connections, noLink } from './connections.ts'

/** Names one cut of the network, to heal it alone. */
export type CutId = number

/** Whether a cut lets nothing pass from one endpoint to another. */
export type Crosses = (from: number, to: number) => boolean

/** How many links share a page of arrivals. */
const pageBits = 8
const linksPerPage = 1 << pageBits

/**
 * The faults of single links: cuts, and loss and delay beyond the network's own. Also the latest
 * arrival on each link, which keeps messages in order. A link is an ordered pair of endpoints.
 */
export class Links {
  /** No link has a fault. It is kept up to date, since it is read for every message. */
  areHealthy = true
  readonly #endpoints: number
  #cuts: readonly { readonly id: CutId; readonly crosses: Crosses }[] = []
  #nextCut: CutId = 1
  readonly #loss = new Map<number, number>()
  readonly #delay = new Map<number, Micros>()
  readonly #connections: Connections
  /** The latest arrival so far on each link that has a number. A page is made when one of its links is used. */
  declare private readonly latest: (Float64Array | undefined)[]
  /** The same for links without a number. */
  readonly #latestOfOthers = new Map<number, number>()

  /** @param connections the links between nodes; other pairs of endpoints are the exception */
  constructor(endpoints: number, connections: Connections) {
    this.#endpoints = endpoints
    this.#connections = connections
    const pages = Math.ceil(connections.linkNumbers / linksPerPage)
    this.latest = new Array<Float64Array | undefined>(pages)
  }

  #faultsChanged(): void {
    this.areHealthy = this.#cuts.length + this.#loss.size + this.#delay.size === 0
  }

  isCut(from: number, to: number): boolean {
    if (this.#cuts.length === 0 || from === to) return false
    for (const cut of this.#cuts) if (cut.crosses(from, to)) return true
    return false
  }

  /** Cuts every link for which `crosses` holds. */
  cut(crosses: Crosses): CutId {
    const id = this.#nextCut++
    this.#cuts = [...this.#cuts, { id, crosses }]
    this.#faultsChanged()
    return id
  }

  /** Heals one cut, or all. */
  heal(id?: CutId): void {
    this.#cuts = id === undefined ? [] : this.#cuts.filter((cut) => cut.id !== id)
    this.#faultsChanged()
  }

  /** The probability with which a link loses a message, beyond the network's own. */
  loss(from: number, to: number): number {
    return this.#loss.size === 0 ? 0 : (this.#loss.get(from * this.#endpoints + to) ?? 0)
  }

  setLoss(from: number, to: number, probability: number): void {
    if (probability === 0) this.#loss.delete(from * this.#endpoints + to)
    else this.#loss.set(from * this.#endpoints + to, probability)
    this.#faultsChanged()
  }

  /** What a link adds to the delay of every message. */
  delay(from: number, to: number): Micros {
    return this.#delay.size === 0 ? 0 : (this.#delay.get(from * this.#endpoints + to) ?? 0)
  }

  setDelay(from: number, to: number, micros: Micros): void {
    if (micros === 0) this.#delay.delete(from * this.#endpoints + to)
    else this.#delay.set(from * this.#endpoints + to, micros)
    this.#faultsChanged()
  }

  /** Ends all loss and delay of single links; cuts remain. */
  clear(): void {
    this.#loss.clear()
    this.#delay.clear()
    this.#faultsChanged()
  }

  /** The arrival of a message that may not overtake an earlier one of its link: the same or later. */
  inOrder(from: number, to: number, arrival: number): number {
    const link = this.#connections.linkOf(from, to)
    if (link === noLink) return this.#inOrderOfOthers(from * this.#endpoints + to, arrival)
    return this.inOrderOn(link, arrival)
  }

  /** The same for a link whose number is known. */
  inOrderOn(link: number, arrival: number): number {
    const page = this.latest[link >> pageBits] ?? this.#addPage(link)
    const index = link & (linksPerPage - 1)
    const latest = page[index] as number
    if (arrival < latest) return latest
    page[index] = arrival
    return arrival
  }

  #inOrderOfOthers(pair: number, arrival: number): number {
    const latest = this.#latestOfOthers.get(pair) ?? 0
    if (arrival < latest) return latest
    this.#latestOfOthers.set(pair, arrival)
    return arrival
  }

  #addPage(link: number): Float64Array {
    const made = new Float64Array(linksPerPage)
    this.latest[link >> pageBits] = made
    return made
  }
}
