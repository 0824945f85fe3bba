/** The indexes of a node's neighbours. Those outside 0 to `count` − 1 are dropped. */
type Neighbours = (node: number, count: number) => readonly number[]

function grid(node: number, count: number): number[] {
  let width = 1
  while (width * width < count) width++
  const column = node % width
  const right = column < width - 1 ? [node + 1] : []
  const left = column > 0 ? [node - 1] : []
  return [node + width, node - width, ...right, ...left]
}

function tree(fanOut: number): Neighbours {
  return (node) => [
    Math.floor((node - 1) / fanOut),
    ...Array.from({ length: fanOut }, (_, child) => node * fanOut + 1 + child),
  ]
}

/** Neighbours are in Maelstrom's order, since some programs take the first one for their parent. */
const topologies = new Map<string, Neighbours>([
  ['grid', grid],
  ['line', (node) => [node - 1, node + 1]],
  ['total', (_, count) => Array.from({ length: count }, (_, other) => other)],
  ['tree', tree(2)],
  ['tree2', tree(2)],
  ['tree3', tree(3)],
  ['tree4', tree(4)],
])

/** The values of `--topology`. */
export const topologyNames: readonly string[] = [...topologies.keys()]

/**
 * The neighbours of every node.
 * @throws RangeError for an unknown name
 */
export function topologyOf(name: string, nodeIds: readonly string[]): Record<string, string[]> {
  const neighbours = topologies.get(name)
  if (!neighbours)
    throw new RangeError(`--topology ${name}: must be one of ${topologyNames.join(', ')}`)
  return Object.fromEntries(
    nodeIds.map((id, node) => [
      id,
      neighbours(node, nodeIds.length).flatMap((other) =>
        other === node ? [] : (nodeIds[other] ?? []),
      ),
    ]),
  )
}
