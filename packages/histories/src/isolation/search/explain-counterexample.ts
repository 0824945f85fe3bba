import { timeDependency } from '../cycles/explain-cycle.ts'
import type { Analysis } from '../inference/analysis.ts'
import { edgeKinds, kindOf } from '../inference/dependencies.ts'
import type { AnomalyCase, AnomalyExample, Dependency } from '../report.ts'
import { scalarText } from '../wording.ts'
import type { Counterexample } from './counterexample.ts'
import type { RefutedCase } from './execution-search.ts'
import type { Reason } from './ordered-graph.ts'

/** Nobody would check more cases by hand. */
const maxCases = 64

/** Puts a counterexample into words: its transactions, and a cycle for each order of their writes. */
export function explainCounterexample(
  analysis: Analysis,
  { transactions, cases, isMinimal }: Counterexample,
): AnomalyExample {
  const { findings, table } = analysis
  const involved = cases.flatMap(({ writeOrders, cycle }) => [
    ...writeOrders.flat(),
    ...cycle.flatMap(({ label, source, target }) => (isData(label) ? [source, target] : [])),
  ])
  const involvedIn = new Map(transactions.map((one): [number, number[]] => [one, []]))
  for (const operation of involved)
    involvedIn.get(table.transaction.get(operation))?.push(operation)
  const subject = `These ${transactions.length} transactions violate the level by themselves`
  const sentences = [
    isMinimal ? `${subject}, and each of them is needed.` : `${subject}; fewer may be enough.`,
    cases.length > maxCases
      ? `Every order of their writes gives one of ${cases.length} cycles, too many to list.`
      : 'Every order of their writes gives a cycle.',
  ]
  const explained = cases.length > maxCases ? [] : cases.map((one) => caseOf(analysis, one))
  return {
    transactions: [...involvedIn].map(([one, operations]) => findings.transaction(one, operations)),
    explanation: sentences.join(' '),
    cases: explained,
  }
}

function isData(label: number): boolean {
  return kindOf(label) <= edgeKinds.rw
}

function caseOf(analysis: Analysis, { writeOrders, cycle }: RefutedCase): AnomalyCase {
  const { findings } = analysis
  const orders = writeOrders.map(
    ([earlier, later]) =>
      `${findings.valueText(earlier)} precedes ${findings.valueText(later)} in key ${scalarText(findings.keyOf(earlier))}`,
  )
  return {
    condition: orders.length === 0 ? 'In every order' : `If ${orders.join(', and ')}`,
    cycle: withoutHelpers(cycle).map((edge) =>
      isData(edge.label) ? dataDependency(analysis, edge) : timeDependency(analysis, edge),
    ),
  }
}

/** Joins the edges that pass through helper vertices, and begins with the transaction invoked first. */
function withoutHelpers(cycle: readonly Reason[]): Reason[] {
  const first = cycle.reduce(
    (min, { source }) => (source >= 0 && source < min ? source : min),
    Number.POSITIVE_INFINITY,
  )
  const start = cycle.findIndex(({ source }) => source === first)
  const edges: Reason[] = []
  for (const edge of [...cycle.slice(start), ...cycle.slice(0, start)]) {
    if (edge.source >= 0) edges.push(edge)
    else if (edge.target >= 0) edges.push({ ...(edges.pop() as Reason), target: edge.target })
  }
  return edges
}

function dataDependency(analysis: Analysis, edge: Reason): Dependency {
  const { findings, table } = analysis
  const { label, source, target } = edge
  const indexOf = (operation: number) =>
    operation - table.firstOperation.get(table.transaction.get(operation))
  return {
    kind: (['ww', 'wr', 'rw'] as const)[label] as 'ww' | 'wr' | 'rw',
    from: findings.name(source),
    to: findings.name(target),
    key: findings.keyOf(source),
    fromOperation: indexOf(source),
    toOperation: indexOf(target),
    explanation: `${findings.clause(source)}, ${secondClause(analysis, edge)}.`,
  }
}

function secondClause({ findings, table }: Analysis, { label, target, literal }: Reason): string {
  const [name, value] = [findings.name(target), findings.valueText(target)]
  if (label === edgeKinds.wr) return `and ${findings.clause(target)}`
  if (table.model === 'list-append') {
    return label === edgeKinds.ww
      ? `and ${name} appended ${value} later`
      : `without the ${value} that ${name} appended`
  }
  const isAssumed = label === edgeKinds.ww && literal < 0
  return `and ${name} wrote ${value}, which is ${isAssumed ? 'assumed to be ' : ''}a later version`
}
