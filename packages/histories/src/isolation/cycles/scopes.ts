import type { CycleType } from '../anomalies.ts'
import { edgeKinds, labelOf } from '../inference/dependencies.ts'
import { type Components, componentsOf, doubledGraph } from './components.ts'
import type { Graph } from './graph.ts'

/** Where the cycles of a type can lie. */
export interface Scope {
  /** A bit for each label that may be followed. */
  readonly labels: number
  /** By vertex, a number that all vertices of a cycle share, or -1 if it lies on none. */
  readonly regions: Int32Array
  /** For the cycles without adjacent rw edges, the components of the doubled graph. */
  readonly doubled?: Int32Array
}

export interface Scopes {
  /** The components of all edges up to the order. */
  readonly components: Components
  /** A type is absent if there is no cycle of it, nor of a more severe type. */
  readonly byType: { readonly [Type in CycleType]?: Scope }
}

/** The labels of the dependencies up to a kind, and of the edges in time up to an order. */
export function labelsOf(maxKind: number, maxOrder: number): number {
  let labels = 1 << edgeKinds.helper
  for (let order = 0; order <= maxOrder; order++) {
    for (let kind = 0; kind <= maxKind; kind++) labels |= 1 << labelOf(kind, order)
    labels |= 1 << labelOf(edgeKinds.order, order)
  }
  return labels
}

/**
 * Narrows down where each type of cycle can lie, from the mildest to the most severe, in linear time.
 * @param outer the scopes of a stronger order, which contain these
 */
export function scopesOf(graph: Graph, order: number, outer?: Scopes): Scopes {
  const labels = labelsOf(edgeKinds.rw, order)
  const components = componentsOf(graph, labels)
  const byType: { [Type in CycleType]?: Scope } = {}
  const scopes = { components, byType }
  const isRuledOut = (type: CycleType) => outer !== undefined && outer.byType[type] === undefined
  if (components.count === 0) return scopes
  byType['G2-item'] = { labels, regions: components.of }
  if (isRuledOut('G-nonadjacent')) return scopes
  const doubled = componentsOf(doubledGraph(graph, labels, components.of), 1)
  if (doubled.count === 0) return scopes
  let regions: Int32Array = components.of.slice()
  for (let vertex = 0; vertex < regions.length; vertex++) {
    if (doubled.of[vertex * 2] === -1 && doubled.of[vertex * 2 + 1] === -1) regions[vertex] = -1
  }
  byType['G-nonadjacent'] = { labels, regions, doubled: doubled.of }
  byType['G-single'] = { labels, regions }
  for (const [type, maxKind] of [
    ['G1c', edgeKinds.wr],
    ['G0', edgeKinds.ww],
  ] as const) {
    if (isRuledOut(type)) break
    const inner = componentsOf(graph, labelsOf(maxKind, order), regions)
    if (inner.count === 0) break
    regions = inner.of
    byType[type] = { labels: labelsOf(maxKind, order), regions }
  }
  return scopes
}
