import type { EndpointStatus } from '@quorate/cluster'
import { inColumns } from '@quorate/reports/output/text-layout'

/** The table of `quorate status`. If the protocol declares roles with counts, a last column names each node. */
export function statusTable(
  heads: readonly string[],
  nodes: readonly EndpointStatus[],
  rowOf: (node: EndpointStatus) => string[],
): string {
  const names = nodes.map((node) => (node.error === undefined && node.nodeName) || [])
  const rows = nodes.map((node, i) => rowOf(node).concat(names[i] ?? []))
  return inColumns([heads.concat(names.flat().length > 0 ? 'node' : []), ...rows])
}
