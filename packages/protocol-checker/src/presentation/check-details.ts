import { formatInteger, pluralize, wallTime } from '@quorate/primitives/quantity'
import type { DetailRow, DetailSection } from '@quorate/reports/output/details'
import { linesNeverRunText } from '@quorate/user-code/loader/lines-never-run'
import type { CheckReport } from '../check-report.ts'
import type { CheckSubject } from '../check-subject.ts'
import { whileDownText } from '../condition-text.ts'
import type { CheckedParameter } from '../varied-parameters.ts'
import type { CheckedProperty, ReportedProperty } from '../world-report.ts'
import { listedProperties } from './property-groups.ts'
import { worldSection } from './world-details.ts'

/** Everything that the summary of a check leaves out. */
export function checkDetails(report: CheckReport, subject: CheckSubject): DetailSection[] {
  const { remarks = [], leftOut = [], skipped, deepSearch } = report
  const { assumption } =
    report.worlds.find(({ liveness }) => liveness?.verdict === 'held')?.liveness ?? {}
  return [
    {
      title: 'Remarks on the specification',
      rows: listRows(remarks.map(({ message }) => message)),
    },
    {
      title: 'Properties',
      rows: [
        ...listedProperties(report, subject).map((property) =>
          propertyRow(property, report, subject),
        ),
        ...listRows(assumption ? [`For a goal, the model checker shows that ${assumption}.`] : []),
      ],
    },
    worldSection(report, subject),
    {
      title: 'Simulations',
      note: 'they find bugs, but prove nothing',
      rows: listRows(simulationTexts(report)),
    },
    {
      title: 'Deep search',
      note: 'it finds bugs, but proves nothing',
      rows: deepSearchRows(report),
    },
    { title: 'Evidence', rows: evidenceRows(report) },
    { title: 'Parameters', rows: parameterRows(report) },
    {
      title: deepSearch ? 'Not covered by the exhaustive search' : 'Not covered by this verdict',
      rows: listRows([...leftOut, ...skipped.map(({ name }) => `the skipped world ‘${name}’`)]),
    },
  ]
}

const listRows = (texts: readonly string[]): DetailRow[] =>
  texts.map((text) => ({ name: '', lines: [text] }))

/** A row for each label that has items. */
function labelledRows(
  rows: readonly (readonly [string, readonly (string | number)[]])[],
): DetailRow[] {
  return rows.flatMap(([name, items]) =>
    items.length > 0 ? { name, lines: [items.join('; ')] } : [],
  )
}

function propertyRow(
  property: ReportedProperty,
  report: CheckReport,
  { protocol }: CheckSubject,
): DetailRow {
  const { name, status, held, examined, undecidedIn, neededNodes } = property
  if (status === 'not exercised' && examined)
    return { status, name, lines: [`${status}: ${examined.text}`] }
  const text = [
    findingText(property, report) + (held && examined ? ` (${examined.text})` : ''),
    neededNodes && protocol && `; not demanded ${whileDownText(neededNodes, protocol)}`,
    undecidedIn && `; the model checker could not decide it in ‘${undecidedIn.join('’, ‘')}’`,
    report.remarks?.some((one) => one.property === name) && ', but see the remarks above',
  ]
  return { status, name, lines: [text.filter(Boolean).join('')] }
}

function findingText(property: CheckedProperty, { complete, claims }: CheckReport): string {
  const { name, kind, held, undecided, searched, simulated, steps } = property
  const after = steps === undefined ? '' : ` after ${pluralize(steps, 'event')}`
  if (kind === 'sometimes')
    return held ? `possible${after}` : undecided ? 'not seen so far' : 'never seen'
  if (undecided) return 'not decided'
  if (!held) {
    if (simulated) return 'broken in a simulation'
    return kind === 'safety' ? `broken${after}` : 'not reachable from some state'
  }
  const { length } = claims.filter((claim) => claim[kind].includes(name))
  const proof = kind === 'safety' ? 'always' : 'reachable from every state'
  if (length > 0) return `${proof}, in ${pluralize(length, 'world')}`
  if (simulated) return 'in the simulations'
  if (complete && !searched) return proof
  return kind === 'safety' ? 'in all visited states' : 'in the deep search'
}

function simulationTexts({ simulations }: CheckReport): string[] {
  if (!simulations) return []
  const { runs, cutShort, undecided, events, refused, transactions } = simulations
  const applied = transactions ? `, ${pluralize(transactions.applied, 'applied transaction')}` : ''
  const onPurpose = refused?.onPurpose
    ? `, of which checkParameters refused ${formatInteger(refused.onPurpose)}`
    : ''
  return [
    `${pluralize(runs, 'run')}, ${pluralize(events, 'event')}${applied}`,
    refused &&
      `${pluralize(refused.runs, 'more run')} could not start${onPurpose}. One reason: ${refused.because}`,
    cutShort > 0 &&
      `${pluralize(cutShort, 'run')} took too much work, so ${cutShort === 1 ? 'it was' : 'they were'} cut short and checked only for safety`,
    undecided > 0 &&
      `the history of ${pluralize(undecided, 'run')} was too hard to check for linearizability`,
  ].filter((text) => typeof text === 'string')
}

function deepSearchRows({ deepSearch }: CheckReport): DetailRow[] {
  if (!deepSearch) return []
  const { runs, depth, steps, seed, seconds, worlds, healedStates } = deepSearch
  const healed =
    healedStates === 0 ? '' : `; the network was healed in ${pluralize(healedStates, 'state')}`
  const work = `${pluralize(runs, 'run')} of up to ${pluralize(depth, 'event')}, ${pluralize(steps, 'step')} from seed ${seed}, ${wallTime(seconds)}${healed}`
  return [
    { name: 'work', lines: [work] },
    { name: 'worlds', lines: worlds },
  ]
}

function evidenceRows({ evidence, draws = [], linesNeverRun = {} }: CheckReport): DetailRow[] {
  const namesOf = (reached: boolean) =>
    evidence.filter((one) => one.reached === reached).map(({ name }) => name)
  return labelledRows([
    ['reached', namesOf(true)],
    ['not reached', namesOf(false)],
    [
      'random()',
      draws.length > 8 ? [`${draws.length} values from ${draws[0]} to ${draws.at(-1)}`] : draws,
    ],
    ['never ran', linesNeverRunText(linesNeverRun)],
  ])
}

const parameterLabels = [
  ['declared', 'varied as declared'],
  ['guessed', 'varied by a guess'],
  ['protocol', 'set by the protocol'],
  [undefined, 'not varied'],
] as const
const maxListedValues = 6

function parameterRows({ parameters = [] }: CheckReport): DetailRow[] {
  const untried = parameters.flatMap(({ name, untried: values }) =>
    values ? valuesText({ name, values }) : [],
  )
  return labelledRows([
    ...parameterLabels.map(
      ([source, label]) =>
        [label, parameters.filter(({ varied }) => varied === source).map(valuesText)] as const,
    ),
    ['refused, or never drawn', untried],
  ])
}

function valuesText({ name, values }: CheckedParameter): string {
  if (values.length === 0) return name
  return values.length > maxListedValues
    ? `${name} (${values.length} values from ${values[0]} to ${values.at(-1)})`
    : `${name} (${values.join(', ')})`
}
