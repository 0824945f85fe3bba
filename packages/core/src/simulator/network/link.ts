import type { Micros } from '../../model/index.ts'
import { type Connections, noLink } from './connections.ts'

/** Identifies one partition or cut, so that it can be healed alone. */
export type CutId = number

/** Whether a partition blocks messages from one endpoint to another. */
export type Crosses = (from: number, to: number) => boolean

/** A page of arrival times covers 2^pageBits links. */
const pageBits = 8
const linksPerPage = 1 << pageBits

/**
 * Per-link state: partitions, and loss and delay in addition to the network's. It also keeps the latest
 * arrival on each link, for FIFO ordering. A link is an ordered pair of endpoints.
 */
export class Links {
  /** True if no link has a fault. Cached, since it is read for every message. */
  areHealthy = true
  readonly #endpoints: number
  #cuts: readonly { readonly id: CutId; readonly crosses: Crosses }[] = []
  #nextCut: CutId = 1
  readonly #loss = new Map<number, number>()
  readonly #delay = new Map<number, Micros>()
  readonly #connections: Connections
  /** The latest arrival on each numbered link. A page is allocated when one of its links is first used. */
  declare private readonly latest: (Float64Array | undefined)[]
  /** The latest arrival times of links without a number. */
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

  /** Heals one partition, or all. */
  heal(id?: CutId): void {
    this.#cuts = id === undefined ? [] : this.#cuts.filter((cut) => cut.id !== id)
    this.#faultsChanged()
  }

  /** The loss probability of a link, in addition to the network's. */
  loss(from: number, to: number): number {
    return this.#loss.size === 0 ? 0 : (this.#loss.get(from * this.#endpoints + to) ?? 0)
  }

  setLoss(from: number, to: number, probability: number): void {
    if (probability === 0) this.#loss.delete(from * this.#endpoints + to)
    else this.#loss.set(from * this.#endpoints + to, probability)
    this.#faultsChanged()
  }

  /** Returns the extra delay that a link adds to every message. */
  delay(from: number, to: number): Micros {
    return this.#delay.size === 0 ? 0 : (this.#delay.get(from * this.#endpoints + to) ?? 0)
  }

  setDelay(from: number, to: number, micros: Micros): void {
    if (micros === 0) this.#delay.delete(from * this.#endpoints + to)
    else this.#delay.set(from * this.#endpoints + to, micros)
    this.#faultsChanged()
  }

  /** Clears the loss and delay of all links. Partitions remain. */
  clear(): void {
    this.#loss.clear()
    this.#delay.clear()
    this.#faultsChanged()
  }

  /** Delays an arrival, if necessary, so that the message does not overtake an earlier one on its link. */
  inOrder(from: number, to: number, arrival: number): number {
    const link = this.#connections.linkOf(from, to)
    if (link === noLink) return this.#inOrderOfOthers(from * this.#endpoints + to, arrival)
    return this.inOrderOn(link, arrival)
  }

  /** The variant for a link whose number is known. */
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
