import { type Dependencies, edgeKinds, kindOf } from '../inference/dependencies.ts'

/** A directed graph in compressed sparse rows. An arc is an index into `targets`. */
export interface Graph {
  readonly vertexCount: number
  /** By vertex, its first arc; and the number of arcs at the end. */
  readonly starts: Int32Array
  readonly targets: Int32Array
  readonly labels: Uint8Array
}

/** The part of a graph that lies on cycles, with what is needed to search and to explain them. */
export interface CyclicGraph extends Graph {
  /** The first vertices are transactions, in the order of invocation. Helper vertices follow. */
  readonly transactionCount: number
  /** By vertex, its transaction, or a lower bound of the transactions to which a helper leads. */
  readonly ranks: Int32Array
  /** By arc, its edge in `Dependencies`. */
  readonly edges: Int32Array
}

/** The label of an arc that no search follows. */
const removed = 31

export function wholeGraph(edges: Dependencies): Graph {
  const { vertexCount, count } = edges
  const starts = new Int32Array(vertexCount + 1)
  for (let edge = 0; edge < count; edge++)
    (starts[edges.vertexOf(edges.source.get(edge))] as number)++
  accumulate(starts)
  const targets = new Int32Array(count)
  const labels = new Uint8Array(count)
  for (let edge = count - 1; edge >= 0; edge--) {
    const arc = --(starts[edges.vertexOf(edges.source.get(edge))] as number)
    targets[arc] = edges.vertexOf(edges.target.get(edge))
    labels[arc] = edges.label(edge)
  }
  return { vertexCount, starts, targets, labels }
}

/**
 * The subgraph of the vertices that have a component. Helper vertices that were added after the components
 * were computed are kept too.
 */
export function cyclicGraph(dependencies: Dependencies, components: Int32Array): CyclicGraph {
  const total = dependencies.table.transactionCount
  const renumbered = new Int32Array(dependencies.vertexCount)
  const allRanks = new Int32Array(dependencies.vertexCount)
  let vertexCount = 0
  let transactionCount = 0
  for (let old = 0; old < renumbered.length; old++) {
    renumbered[old] = old < components.length && components[old] === -1 ? -1 : vertexCount
    if (renumbered[old] === -1) continue
    allRanks[vertexCount++] = old < total ? old : dependencies.helperRank.get(old - total)
    if (old < total) transactionCount++
  }
  const sourceOf = (edge: number) =>
    renumbered[dependencies.vertexOf(dependencies.source.get(edge))] as number
  const targetOf = (edge: number) =>
    renumbered[dependencies.vertexOf(dependencies.target.get(edge))] as number
  const starts = new Int32Array(vertexCount + 1)
  for (let edge = 0; edge < dependencies.count; edge++) {
    const source = sourceOf(edge)
    if (source >= 0 && targetOf(edge) >= 0) (starts[source] as number)++
  }
  accumulate(starts)
  const edges = new Int32Array(starts[vertexCount] as number)
  const targets = new Int32Array(edges.length)
  const labels = new Uint8Array(edges.length)
  for (let edge = dependencies.count - 1; edge >= 0; edge--) {
    const source = sourceOf(edge)
    if (source < 0 || targetOf(edge) < 0) continue
    const arc = --(starts[source] as number)
    edges[arc] = edge
    targets[arc] = targetOf(edge)
    labels[arc] = dependencies.label(edge)
  }
  const ranks = allRanks.slice(0, vertexCount)
  const graph = { vertexCount, transactionCount, starts, targets, labels, ranks, edges }
  removeWeakerArcs(graph)
  return graph
}

function accumulate(counts: Int32Array): void {
  for (let i = 1; i < counts.length; i++) (counts[i] as number) += counts[i - 1] as number
}

/**
 * Between two transactions, ww hides wr, and both hide rw. Otherwise one cycle would be reported twice, the
 * second time as a milder anomaly.
 */
function removeWeakerArcs({ transactionCount, starts, targets, labels }: CyclicGraph): void {
  const strongest = new Uint8Array(transactionCount).fill(removed)
  for (let vertex = 0; vertex < transactionCount; vertex++) {
    const [first, end] = [starts[vertex] as number, starts[vertex + 1] as number]
    for (let arc = first; arc < end; arc++) {
      const target = targets[arc] as number
      if (target >= transactionCount) continue
      strongest[target] = Math.min(strongest[target] as number, labels[arc] as number)
    }
    for (let arc = first; arc < end; arc++) {
      const target = targets[arc] as number
      if (target >= transactionCount) continue
      const label = strongest[target] as number
      if (label <= edgeKinds.wr && kindOf(labels[arc] as number) > label) labels[arc] = removed
    }
    for (let arc = first; arc < end; arc++) {
      const target = targets[arc] as number
      if (target < transactionCount) strongest[target] = removed
    }
  }
}
