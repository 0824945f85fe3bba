import { edgeKinds, kindOf } from '../inference/dependencies.ts'
import type { Graph } from './graph.ts'

/** The strongly connected components that have a cycle. */
export interface Components {
  readonly count: number
  /** By vertex, its component, or -1 if it lies on no cycle. */
  readonly of: Int32Array
}

/**
 * Tarjan's algorithm, without recursion.
 * @param labels a bit for each label that may be followed
 * @param within components of a larger graph. Vertices that have none are skipped.
 */
export function componentsOf(graph: Graph, labels: number, within?: Int32Array): Components {
  const { vertexCount, starts, targets } = graph
  const arcLabels = graph.labels
  const of = new Int32Array(vertexCount).fill(-1)
  // By vertex: 0 before its visit, then the lowest visit number that it reaches, and at last `done`.
  const low = new Int32Array(vertexCount)
  const done = 0x7fffffff
  // The vertices without a component yet. A vertex's visit number is its height in this stack.
  const open = new Int32Array(vertexCount)
  const pathHeights = new Int32Array(vertexCount)
  const pathArcs = new Int32Array(vertexCount)
  let count = 0
  // Most edges lead forward in time, so that starting from the end keeps the path short.
  for (let root = vertexCount - 1; root >= 0; root--) {
    if (low[root] !== 0 || within?.[root] === -1) continue
    let [height, depth] = [1, 0]
    open[0] = root
    low[root] = pathHeights[0] = 1
    pathArcs[0] = starts[root] as number
    while (depth >= 0) {
      const number = pathHeights[depth] as number
      const vertex = open[number - 1] as number
      const end = starts[vertex + 1] as number
      let arc = pathArcs[depth] as number
      for (; arc < end; arc++) {
        const target = targets[arc] as number
        if (((labels >> (arcLabels[arc] as number)) & 1) === 0 || within?.[target] === -1) continue
        const reached = low[target] as number
        if (reached === 0) break
        if (reached < (low[vertex] as number)) low[vertex] = reached
      }
      if (arc < end) {
        // The arc is examined again after the return, which takes over the target's `low`.
        const target = targets[arc] as number
        pathArcs[depth++] = arc
        open[height++] = target
        low[target] = pathHeights[depth] = height
        pathArcs[depth] = starts[target] as number
        continue
      }
      depth--
      if (low[vertex] !== number) continue
      const component = height > number ? count++ : -1
      for (; height >= number; height--) {
        low[open[height - 1] as number] = done
        of[open[height - 1] as number] = component
      }
    }
  }
  return { count, of }
}

/**
 * The graph whose cycles are the closed walks without two rw edges in a row, which are what snapshot
 * isolation forbids (Cerone and Gotsman, 2016). Vertex `2v + 1` is `v` reached by rw, and `2v` is `v`
 * reached otherwise. Vertices without a component in `within` get no arcs.
 */
export function doubledGraph(graph: Graph, labels: number, within: Int32Array): Graph {
  const starts = new Int32Array(graph.vertexCount * 2 + 1)
  const targets = new Int32Array(graph.targets.length * 2)
  let count = 0
  for (let doubled = 0; doubled < graph.vertexCount * 2; doubled++) {
    const [vertex, isAfterRw] = [doubled >> 1, doubled & 1]
    const end = within[vertex] === -1 ? 0 : (graph.starts[vertex + 1] as number)
    for (let arc = graph.starts[vertex] as number; arc < end; arc++) {
      const [label, target] = [graph.labels[arc] as number, graph.targets[arc] as number]
      if (((labels >> label) & 1) === 0 || within[target] !== within[vertex]) continue
      const kind = kindOf(label)
      if (kind === edgeKinds.helper) targets[count++] = target * 2 + isAfterRw
      else if (kind !== edgeKinds.rw) targets[count++] = target * 2
      else if (isAfterRw === 0) targets[count++] = target * 2 + 1
    }
    starts[doubled + 1] = count
  }
  return { vertexCount: graph.vertexCount * 2, starts, targets, labels: new Uint8Array(count) }
}
