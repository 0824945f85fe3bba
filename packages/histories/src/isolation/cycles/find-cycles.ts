import { type AnomalyType, type CycleType, cycleTypes, orders } from '../anomalies.ts'
import { type Dependencies, edgeKinds, kindOf, needs, orderOf } from '../inference/dependencies.ts'
import { addProcessEdges, addRealtimeEdges } from '../inference/time-order.ts'
import { Groups } from '../storage/groups.ts'
import { componentsOf } from './components.ts'
import { CycleSearch, type Query, type Step } from './cycle-search.ts'
import { type CyclicGraph, cyclicGraph, wholeGraph } from './graph.ts'
import { anyCycle, cyclePattern, cycleTypeOf, walkWithoutAdjacentRw } from './patterns.ts'
import { labelsOf, type Scope, type Scopes, scopesOf } from './scopes.ts'

export interface Cycle {
  readonly type: AnomalyType
  /** For each edge between two transactions, its first and its last edge in `Dependencies`. */
  readonly edges: readonly (readonly [first: number, last: number])[]
}

export interface CycleLimits {
  /** The step budget of the search for one cycle type. */
  readonly maxSteps: number
  /** Added to the budget for each transaction of a strongly connected component. */
  readonly maxStepsPerTransaction: number
  /**
   * Whether the search for G-single ignores the budget until it finds a cycle, because the verdict depends on
   * it.
   */
  readonly mustDecideSingle: boolean
}

export interface FoundCycles {
  /** At most one of each type for each strongly connected component. */
  readonly cycles: readonly Cycle[]
  /** The cycle types whose search ran out of steps. Shorter cycles of these types may exist. */
  readonly cutShort: ReadonlySet<AnomalyType>
}

/**
 * Finds dependency cycles of every type. It takes linear time to decide whether an isolation level forbids
 * some cycle. Two searches can take longer, so they have a step budget: that for the shortest cycle, and that
 * for G-single among the cycles without adjacent rw edges.
 */
export function findCycles(edges: Dependencies, limits: CycleLimits): FoundCycles {
  const { hasInvocations, hasEqualTimes } = edges.table
  const impliesProcessOrder = hasInvocations && !hasEqualTimes
  if (hasInvocations) addRealtimeEdges(edges)
  if (!impliesProcessOrder) addProcessEdges(edges, () => true)
  const components = componentsOf(wholeGraph(edges), labelsOf(edgeKinds.rw, needs.realtime))
  if (components.count === 0) return { cycles: [], cutShort: new Set() }
  // If real time implies the process order, process edges are needed only in the components found so far.
  if (impliesProcessOrder)
    addProcessEdges(edges, (transaction) => components.of[transaction] !== -1)
  const graph = cyclicGraph(edges, components.of)
  const collector = new CycleCollector(graph, limits)
  const maxOrder = hasInvocations ? needs.realtime : needs.process
  const widestScopes = scopesOf(graph, maxOrder)
  for (let order = 0; order <= maxOrder; order++) {
    collector.search(
      order,
      order === maxOrder ? widestScopes : scopesOf(graph, order, widestScopes),
    )
  }
  return collector
}

/**
 * The bit of a cycle type in a bit set. `order` says which edges the cycle needs:
 * 0 for dependencies alone, 1 for process edges, 2 for realtime edges.
 */
function bitOf(type: CycleType, order: number): number {
  return 1 << (order * cycleTypes.length + cycleTypes.indexOf(type))
}

/** Bit set of the cycle types at least as severe as `type`. A level that forbids `type` forbids them too. */
function atLeastAsSevere(type: CycleType, maxOrder: number): number {
  let types = 0
  for (let order = 0; order <= maxOrder; order++) {
    types |= bitOf(type, order) * 2 - bitOf('G0', order)
  }
  return types
}

class CycleCollector implements FoundCycles {
  readonly cycles: Cycle[] = []
  readonly cutShort = new Set<AnomalyType>()
  private readonly graph: CyclicGraph
  private readonly limits: CycleLimits
  private readonly searcher: CycleSearch
  /** For each transaction, the bit set of the types of the recorded cycles that begin with it. */
  private readonly typesFoundAt: Int32Array
  private allTypesFound = 0

  constructor(graph: CyclicGraph, limits: CycleLimits) {
    this.graph = graph
    this.limits = limits
    this.searcher = new CycleSearch(graph)
    this.typesFoundAt = new Int32Array(graph.transactionCount)
  }

  /** Searches for the five cycle types, using the edges of this order. */
  search(order: number, { components, byType }: Scopes): void {
    const { count, of } = components
    const groups = new Groups(this.graph.transactionCount, count, (vertex) => of[vertex] as number)
    // Components are sorted by their first transaction, so that the report shows the earliest of equally short cycles.
    const members = Array.from({ length: count }, (_, component) => groups.of(component)).sort(
      (a, b) => (a[0] as number) - (b[0] as number),
    )
    for (const type of cycleTypes) {
      const scope = byType[type]
      if (scope !== undefined) this.searchType(type, order, members, scope)
    }
  }

  private searchType(
    type: CycleType,
    order: number,
    components: readonly Int32Array[],
    scope: Scope,
  ): void {
    const { searcher, limits } = this
    const query = { ...scope, pattern: cyclePattern(type), isFromLatest: true }
    const severeTypes = atLeastAsSevere(type, order)
    let maxSteps = searcher.steps + limits.maxSteps
    for (const members of components) {
      let typesFound = 0
      let start = -1
      for (let i = 0; i < members.length; i++) {
        const vertex = members[i] as number
        typesFound |= this.typesFoundAt[vertex] as number
        if (scope.regions[vertex] !== -1) start = vertex
      }
      // If the component has a cycle at least as severe, one that needs process or realtime edges adds nothing.
      if (start < 0 || (order > 0 && (typesFound & severeTypes) !== 0)) continue
      maxSteps = Math.max(maxSteps, searcher.steps) + members.length * limits.maxStepsPerTransaction
      const cycle =
        this.shortestCycle(type, order, members, query, maxSteps) ??
        (type === 'G-single' || (typesFound & severeTypes) !== 0
          ? undefined
          : this.anyCycleFrom(start, scope))
      if (cycle !== undefined) this.record(cycle, typesFound)
    }
  }

  /** The shortest cycle of this type in a component, or the best one found within `maxSteps`. */
  private shortestCycle(
    type: CycleType,
    order: number,
    members: Int32Array,
    query: Query,
    maxSteps: number,
  ): Step[] | undefined {
    const minLength = type === 'G-nonadjacent' ? 4 : 2
    const mustFind =
      this.limits.mustDecideSingle &&
      type === 'G-single' &&
      order === 0 &&
      (this.allTypesFound & atLeastAsSevere(type, 0)) === 0
    let best: Step[] | undefined
    for (const start of members) {
      if (query.regions[start] === -1) continue
      if (this.searcher.steps >= maxSteps && (best !== undefined || !mustFind)) {
        this.cutShort.add(`${type}${orders[order]}` as AnomalyType)
        break
      }
      best =
        this.searcher.from(start, query, (best?.length ?? Number.POSITIVE_INFINITY) - 1) ?? best
      if (best?.length === minLength) break
    }
    return best
  }

  /** Finds some cycle of the scope in linear time, searching from `start`. It need not be the shortest. */
  private anyCycleFrom(start: number, scope: Scope): Step[] {
    const { doubled } = scope
    const pattern =
      doubled === undefined ? anyCycle() : walkWithoutAdjacentRw(doubled[start * 2] === -1)
    const query = { ...scope, pattern, isFromLatest: false }
    const walk = this.searcher.from(start, query, Number.POSITIVE_INFINITY) as Step[]
    // A walk in the doubled graph can visit a transaction twice, which closes a loop. If that loop has
    // adjacent rw edges, they are its first and last edges, so the walk without the loop has none.
    const path: Step[] = []
    const indexOf = new Map<number, number>()
    for (const step of walk) {
      const index = indexOf.get(step.from)
      if (index !== undefined) {
        const loop = path.splice(index)
        if (this.typeOf(loop) !== 'G2-item') return loop
        for (const { from } of loop) indexOf.delete(from)
      }
      indexOf.set(step.from, path.length)
      path.push(step)
    }
    return path
  }

  private typeOf(cycle: readonly Step[]): CycleType {
    return cycleTypeOf(cycle.map(({ firstArc }) => kindOf(this.graph.labels[firstArc] as number)))
  }

  /** Records a cycle, unless its component already has one of this type. */
  private record(cycle: readonly Step[], typesFound: number): void {
    const { labels, edges } = this.graph
    const type = this.typeOf(cycle)
    const order = cycle.reduce(
      (max, step) => Math.max(max, orderOf(labels[step.firstArc] as number)),
      0,
    )
    const bit = bitOf(type, order)
    if ((typesFound & bit) !== 0) return
    ;(this.typesFoundAt[(cycle[0] as Step).from] as number) |= bit
    this.allTypesFound |= bit
    this.cycles.push({
      type: `${type}${orders[order]}` as AnomalyType,
      edges: cycle.map((step) => [edges[step.firstArc] as number, edges[step.lastArc] as number]),
    })
  }
}
