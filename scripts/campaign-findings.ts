import { formatInteger, pluralize } from '@quorate/primitives/quantity'
import { maxOf } from '@quorate/protocol-api'

/** The outcome of the search for one planted bug. */
export interface Finding {
  /** `raft+vote-not-persisted` */
  readonly variant: string
  /** How the bug was searched for: by chaos runs, or by the model checker. */
  readonly by: 'chaos' | 'check'
  /** The number of chaos runs, or of steps in the model checker's counterexample. */
  readonly after: number
  /** The property that the bug broke; undefined if it was not found. */
  readonly property: string | undefined
}

/** For each protocol a table of its planted bugs, with what found each and how soon; then the total. */
export function findingsText(findings: readonly Finding[]): string {
  if (findings.length === 0) return ''
  const protocols = new Set(findings.map(protocolOf))
  const tables = [...protocols].map((protocol) => {
    const own = findings.filter((finding) => protocolOf(finding) === protocol)
    const rows = own.map((finding) => [bugOf(finding), howSoon(finding), finding.property ?? ''])
    const widths = [0, 1].map((column) => maxOf(rows.map((row) => row[column]?.length ?? 0)))
    const lines = rows.map((row) =>
      `  ${row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join('   ')}`.trimEnd(),
    )
    return [`${protocol}: ${foundText(own)}`, ...lines].join('\n')
  })
  return `\n${tables.join('\n\n')}\n\nPlanted bugs: ${totalText(findings)}\n`
}

function protocolOf({ variant }: Finding): string {
  return variant.slice(0, variant.indexOf('+'))
}

function bugOf({ variant }: Finding): string {
  return variant.slice(variant.indexOf('+') + 1)
}

function howSoon({ by, after, property }: Finding): string {
  if (property === undefined)
    return by === 'chaos' ? `not found in ${pluralize(after, 'run')}` : 'not found by check'
  return by === 'chaos' ? `chaos, ${pluralize(after, 'run')}` : `check, ${pluralize(after, 'step')}`
}

function foundText(findings: readonly Finding[]): string {
  const found = findings.filter(({ property }) => property !== undefined)
  return `${formatInteger(found.length)} of ${formatInteger(findings.length)} found`
}

function totalText(findings: readonly Finding[]): string {
  const runs = findings
    .flatMap(({ by, after, property }) => (by === 'chaos' && property !== undefined ? after : []))
    .sort((left, right) => left - right)
  const byCheck = findings.filter(
    ({ by, property }) => by === 'check' && property !== undefined,
  ).length
  const median = runs[Math.floor((runs.length - 1) / 2)]
  const soon =
    median === undefined
      ? ''
      : ` (half of them within ${pluralize(median, 'run')}, all within ${formatInteger(runs.at(-1) as number)})`
  return `${foundText(findings)}, ${formatInteger(runs.length)} by chaos${soon}, ${formatInteger(byCheck)} by check`
}
