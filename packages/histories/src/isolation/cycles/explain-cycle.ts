import type { Analysis } from '../inference/analysis.ts'
import { edgeKinds, kindOf, needs, orderOf } from '../inference/dependencies.ts'
import type { VersionOrder } from '../inference/version-order.ts'
import type { AnomalyExample, Dependency } from '../report.ts'
import type { Cycle } from './find-cycles.ts'

/** An edge between two transactions, without the helper vertices on its way. */
interface Edge {
  readonly source: number
  readonly target: number
  readonly label: number
  readonly cause: number
}

/** Puts a cycle into words. It begins with the transaction that was invoked first. */
export function explainCycle(
  analysis: Analysis,
  versionOrder: VersionOrder | undefined,
  cycle: Cycle,
): AnomalyExample {
  const { edges, findings, table } = analysis
  const found = cycle.edges.map(([first, last]) => ({
    source: edges.source.get(first),
    target: edges.target.get(last),
    label: edges.label(first),
    cause: edges.cause(last),
  }))
  const earliest = found.reduce((min, edge) => (edge.source < min.source ? edge : min))
  const start = found.indexOf(earliest)
  const ordered = [...found.slice(start), ...found.slice(0, start)]
  const hasKey = ({ label }: Edge) => kindOf(label) !== edgeKinds.order
  return {
    transactions: ordered.map((leaving, i) => {
      const entering = ordered.at(i - 1) as Edge
      return findings.transaction(table.transaction.get(leaving.source), [
        ...(hasKey(leaving) ? [leaving.source] : []),
        ...(hasKey(entering) ? [entering.target] : []),
      ])
    }),
    explanation: `Each transaction must precede the next, so ${findings.name(earliest.source)} must precede itself.`,
    cycle: ordered.map((edge) =>
      hasKey(edge) ? dataDependency(analysis, versionOrder, edge) : timeDependency(analysis, edge),
    ),
  }
}

/** A process or a realtime edge in words. */
export function timeDependency(
  { findings, table }: Analysis,
  { source, target, label }: Omit<Edge, 'cause'>,
): Dependency {
  const [from, to] = [findings.name(source), findings.name(target)]
  const [before, after] = [table.transaction.get(source), table.transaction.get(target)]
  if (orderOf(label) === needs.process) {
    const process = findings.codeText(table.processCodes.get(table.process.get(before)))
    return {
      kind: 'process',
      from,
      to,
      explanation: `Process ${process} ran ${from} before ${to}.`,
    }
  }
  const explanation = `${from} completed (line ${table.completionLine.get(before)}) before ${to} was invoked (line ${table.invocationLine.get(after)}).`
  return { kind: 'realtime', from, to, explanation }
}

function dataDependency(
  analysis: Analysis,
  versionOrder: VersionOrder | undefined,
  edge: Edge,
): Dependency {
  const { findings, table } = analysis
  const { source, target } = edge
  const kind = (['ww', 'wr', 'rw'] as const)[kindOf(edge.label)] as 'ww' | 'wr' | 'rw'
  const indexOf = (operation: number) =>
    operation - table.firstOperation.get(table.transaction.get(operation))
  let explanation = `${findings.clause(source)}, and ${findings.clause(target)}.`
  if (kind !== 'wr') {
    explanation =
      versionOrder === undefined
        ? listExplanation(analysis, kind, edge)
        : registerExplanation(analysis, versionOrder, edge)
  }
  return {
    kind,
    from: findings.name(source),
    to: findings.name(target),
    key: findings.keyOf(source),
    fromOperation: indexOf(source),
    toOperation: indexOf(target),
    explanation,
  }
}

function listExplanation(
  { findings, table }: Analysis,
  kind: 'ww' | 'rw',
  { source, target }: Edge,
): string {
  const [writer, element] = [findings.name(target), findings.valueText(target)]
  if (kind === 'rw')
    return `${findings.clause(source)}, without the ${element} that ${writer} appended.`
  // The longest read is the evidence for the order of two appends.
  const read = table.wholeRead.get(table.firstList.get(table.key.get(source)))
  const elements = table.elementsOf(read)
  const index = elements.indexOf(table.value.get(target))
  const shown = findings.codesText(index < 0 ? elements : elements.slice(0, index + 1))
  const isWhole = index < 0 || index === elements.length - 1
  const evidence = `${findings.name(read)} read ${isWhole ? shown : `${shown.slice(0, -1)} …]`}`
  return `${findings.clause(source)}, and ${writer} appended ${element} later: ${evidence}${index < 0 ? `, still without ${element}` : ''}.`
}

function registerExplanation({ findings }: Analysis, order: VersionOrder, edge: Edge): string {
  const { source, target, cause } = edge
  const later = `${findings.name(target)} wrote ${findings.valueText(target)}`
  if (cause < 0) return `${findings.clause(source)}, its initial state, before ${later} to it.`
  return `${findings.clause(source)}, and ${later}, which is a later version: ${order.reason(cause)}.`
}
