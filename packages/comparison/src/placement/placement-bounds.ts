import type { PlacementFormula } from './placement-formula.ts'
import type { Placement } from './placement-order.ts'

/** What is down: the leader's node, a location or a region. */
interface Down {
  readonly leader?: true
  readonly location?: number
  readonly region?: number
}

/**
 * A placement for a stable leader with a majority, which grows from the leader outwards. Its figures are lower bounds for
 * all placements that it can become, because they assume that each missing node will be where it helps most. They are
 * exact once no node is missing.
 */
export class PartialPlacement {
  /** A measure of the work so far, which is the same on every machine. */
  steps = 0
  /** The candidates, in the order of the lowest mean latency that a leader there could have. */
  readonly leaders: readonly number[]
  readonly #formula: PlacementFormula
  readonly #size: number
  readonly #nodes: number[] = []
  /** By location: the candidates with a measured round trip to it, nearest first, those round trips, and the other candidates. */
  readonly #nearest: number[][] = []
  readonly #tripsMs: number[][] = []
  readonly #unmeasured: number[][] = []
  readonly #fastestMs: number[] = []
  /** By location: its nodes, and the nodes that have no measured round trip to it. */
  readonly #inLocation: Int32Array
  readonly #conflicts: Int32Array
  /** By location: its position among the locations that are nearest to the leader. */
  readonly #position: Int32Array
  /** By region: its nodes, and the missing nodes that the current bound assumes there. */
  readonly #inRegion: Int32Array
  readonly #assumed: Int32Array

  constructor(formula: PlacementFormula, candidates: readonly number[], size: number) {
    const locations = formula.regionOf.length
    this.#formula = formula
    this.#size = size
    this.#inLocation = new Int32Array(locations)
    this.#conflicts = new Int32Array(locations)
    this.#position = new Int32Array(locations)
    this.#inRegion = new Int32Array(locations)
    this.#assumed = new Int32Array(locations)
    for (const location of candidates) {
      const tripMs = (to: number) => formula.roundTripMs(location, to)
      const nearest = candidates
        .filter((to) => Number.isFinite(tripMs(to)))
        .sort((one, other) => tripMs(one) - tripMs(other))
      this.#nearest[location] = nearest
      this.#tripsMs[location] = nearest.map(tripMs)
      this.#unmeasured[location] = candidates.filter((to) => !Number.isFinite(tripMs(to)))
      this.#fastestMs[location] = this.#ledMs(location, {})
    }
    const fastestMs = (location: number) => this.#fastestMs[location] as number
    this.leaders = candidates
      .filter((location) => Number.isFinite(fastestMs(location)))
      .sort((one, other) => fastestMs(one) - fastestMs(other))
  }

  /** The leader is the first. */
  get nodes(): Placement {
    return this.#nodes
  }

  get missing(): number {
    return this.#size - this.#nodes.length
  }

  /** How many nodes are in a zone that an earlier node is in. */
  get inSharedZones(): number {
    return this.#formula.hasZones ? this.#nodes.length - this.#locations().length : 0
  }

  /** Where the next node may go. No follower is nearer to the leader than the one before, so no placement comes twice. */
  nextLocations(): readonly number[] {
    if (this.#nodes.length === 0) return this.leaders
    const nearest = this.#nearest[this.#leader] as number[]
    this.steps += nearest.length
    return nearest.filter((location) => this.#roomIn(location) > 0)
  }

  push(location: number): void {
    if (this.#nodes.length === 0)
      for (const [i, near] of (this.#nearest[location] as number[]).entries())
        this.#position[near] = i
    this.#nodes.push(location)
    this.#count(location, 1)
  }

  pop(): void {
    this.#count(this.#nodes.pop() as number, -1)
  }

  meanMs(): number {
    return this.#ledMs(this.#leader, {})
  }

  /** False if the missing nodes have no room, or if another node is already sure to be a better leader. */
  isViable(meanMs: number): boolean {
    const { quorum } = this.#formula
    return (
      Number.isFinite(this.#ledMs(this.#leader, {}, this.#size)) &&
      this.#locations().every((location) => this.#ledMs(location, {}, quorum, 0) >= meanMs)
    )
  }

  /** As in `Ranked`. The losses of a zone, a region and a node follow with the opposite choice of the next leader. */
  lossesMs(): number[] {
    const { regionOf, quorum, hasZones } = this.#formula
    const leader = this.#leader
    const others = this.#locations().filter((location) => location !== leader)
    const worstOf = (downs: readonly Down[]) =>
      downs.reduce((worstMs, down) => Math.max(worstMs, this.#ledMs(leader, down)), 0)
    // Without a follower of the quorum, the leader waits for the next nearest.
    const node = this.#afterElection({ leader: true }, this.#ledMs(leader, {}, quorum + 1))
    const zone = this.#afterElection(
      { location: leader },
      worstOf(others.map((location) => ({ location }))),
    )
    const otherRegions = others
      .map((location) => ({ region: regionOf[location] as number }))
      .filter(({ region }) => region !== regionOf[leader])
    const region = hasZones
      ? this.#afterElection({ region: regionOf[leader] as number }, worstOf(otherRegions))
      : zone
    return [node.bestMs, zone.worstMs, region.worstMs, zone.bestMs, region.bestMs, node.worstMs]
  }

  /** @param floorMs the latency after the worst loss of this kind that spares the leader */
  #afterElection(down: Down, floorMs: number) {
    let bestMs = Number.POSITIVE_INFINITY
    let worstMs = floorMs
    for (const location of this.#locations()) {
      if (this.#upIn(location, down) === 0) continue
      const ledMs = this.#ledMs(location, down)
      bestMs = Math.min(bestMs, ledMs)
      worstMs = Math.max(worstMs, ledMs)
    }
    // A missing node may become the best leader, but it cannot be relied on to be a bad one.
    for (const location of this.missing > 0 ? this.leaders : []) {
      if (bestMs <= Math.max(floorMs, this.#fastestMs[location] as number)) break
      if (!this.#isDown(location, down) && this.#roomIn(location) > 0)
        bestMs = Math.min(bestMs, this.#ledMs(location, down))
    }
    return { bestMs: Math.max(floorMs, bestMs), worstMs: Math.max(worstMs, bestMs) }
  }

  /** The mean latency with a leader in this location. If the location has no node that is up, a missing node leads. */
  #ledMs(leader: number, down: Down, quorum = this.#formula.quorum, missing = this.missing) {
    const { regionOf } = this.#formula
    const assumed = this.#assumed.fill(0)
    const isPlaced = this.#upIn(leader, down) > 0
    if (!isPlaced) assumed[regionOf[leader] as number] = 1
    let spare = isPlaced ? missing : missing - 1
    let needed = quorum - 1
    const nearest = this.#nearest[leader] as number[]
    for (let i = 0; i < nearest.length; i += 1) {
      const location = nearest[i] as number
      this.steps += 1
      if (this.#isDown(location, down)) continue
      const region = regionOf[location] as number
      const room = this.#roomIn(location) - (assumed[region] as number)
      const added = Math.max(0, Math.min(spare, room))
      assumed[region] = (assumed[region] as number) + added
      spare -= added
      needed -= added + this.#upIn(location, down) - (isPlaced && location === leader ? 1 : 0)
      if (needed > 0) continue
      const totalMs = this.#formula.reachMs(leader) + (this.#tripsMs[leader]?.[i] as number)
      // Rounded, so that the error of a sum does not break a tie.
      return Math.round(1_000_000 * totalMs) / 1_000_000
    }
    return Number.POSITIVE_INFINITY
  }

  get #leader(): number {
    return this.#nodes[0] as number
  }

  #locations(): number[] {
    return [...new Set(this.#nodes)]
  }

  #isDown(location: number, down: Down): boolean {
    return location === down.location || this.#formula.regionOf[location] === down.region
  }

  #upIn(location: number, down: Down): number {
    if (this.#isDown(location, down)) return 0
    return (
      (this.#inLocation[location] as number) - (down.leader && location === this.#leader ? 1 : 0)
    )
  }

  /** How many further nodes may go to this location. */
  #roomIn(location: number): number {
    const { maxFaulty, regionOf } = this.#formula
    const last = this.#nodes.length > 1 ? (this.#nodes.at(-1) as number) : location
    const isPassed = (this.#position[location] as number) < (this.#position[last] as number)
    if (isPassed || this.#conflicts[location] !== 0) return 0
    return maxFaulty - (this.#inRegion[regionOf[location] as number] as number)
  }

  #count(location: number, change: number): void {
    const region = this.#formula.regionOf[location] as number
    this.#inLocation[location] = (this.#inLocation[location] as number) + change
    this.#inRegion[region] = (this.#inRegion[region] as number) + change
    for (const other of this.#unmeasured[location] as number[])
      this.#conflicts[other] = (this.#conflicts[other] as number) + change
  }
}
