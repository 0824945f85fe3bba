import { type Connections, noLink } from './connections.ts'

/** Identifies one partition or cut, so that it can be healed alone. */
export type CutId = number

/** Whether a partition blocks messages from one endpoint to another. */
export type Crosses = (from: number, to: number) => boolean

/** A page of arrival times covers 2^pageBits links. */
const pageBits = 8
const linksPerPage = 1 << pageBits

/**
 * Per-link state: partitions, and the latest arrival on each link, for FIFO ordering.
 * A link is an ordered pair of endpoints.
 */
export class Links {
  /** True if no link is cut. Cached, since it is read for every message. */
  areHealthy = true
  readonly #endpoints: number
  #cuts: readonly { readonly id: CutId; readonly crosses: Crosses }[] = []
  #nextCut: CutId = 1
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

  isCut(from: number, to: number): boolean {
    if (this.#cuts.length === 0 || from === to) return false
    for (const cut of this.#cuts) if (cut.crosses(from, to)) return true
    return false
  }

  /** Cuts every link for which `crosses` holds. */
  cut(crosses: Crosses): CutId {
    const id = this.#nextCut++
    this.#cuts = [...this.#cuts, { id, crosses }]
    this.areHealthy = false
    return id
  }

  /** Heals one partition, or all. */
  heal(id?: CutId): void {
    this.#cuts = id === undefined ? [] : this.#cuts.filter((cut) => cut.id !== id)
    this.areHealthy = this.#cuts.length === 0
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
