import { pluralize, timeSpan, wallTime } from '@quorate/primitives/quantity'
import { statusOf } from '@quorate/protocol-api/contract/verdict'
import { capitalize, listText } from '@quorate/protocol-api/text/caption-text'
import {
  type Summary,
  type SummaryGroup,
  type SummaryItem,
  shortItems,
  shortList,
  shortPhrases,
  shortText,
} from '@quorate/reports/output/summary'
import { coverageDoubt, coverageRows } from '../function-coverage/coverage-text.ts'
import { hasSessions } from '../harness/role-faults.ts'
import { propertyFinding } from '../history/properties.ts'
import { kindsIn, type RoleFaults, type StruckKind, struckFaultWords } from './fault-tally.ts'
import {
  coverageOf,
  type Finding,
  faultsOf,
  figureRows,
  missedFaultsOf,
  notReplayable,
  overlapRow,
  propertiesOf,
  propertyRow,
  searchedCrashPoints,
  seedsText,
  untriedFaultsOf,
  warnings,
} from './test-finding.ts'

/** A search leaves these out unless it is asked for them, so their absence is not worth a headline. */
const optionalKinds: readonly StruckKind[] = ['clock', 'disk-slow', 'disk-loss']

const wordsOf = (kinds: readonly StruckKind[]) => kinds.map((kind) => struckFaultWords[kind])

/** The result of a test that has no violation to explain. It is about all seeds, unless it names one. */
export function testSummary(finding: Finding, maxItems: number): Summary {
  const {
    seeds,
    shown: {
      run,
      report: { verdict, seed },
    },
  } = finding
  const name = shortText(run.plan.settings.workload, maxItems + 1)
  const time = finding.isVirtual ? '' : ' in real time'
  const tried = (seeds.length > 1 ? pluralize(seeds.length, 'seed') : `seed ${seed}`) + time
  const doubts = doubtsAbout(finding)
  const isMixed = seeds.length > 1 && seeds.some((one) => one.verdict !== 'held')
  const headlines = {
    held: `${name} ${isMixed ? 'showed no violation in' : 'passed'} ${tried}${doubts.length > 0 ? `, but ${doubts.join(', and ')}` : ''}`,
    inconclusive: `the test of ${name} has no verdict after ${tried}`,
    violated: `${name} fails the test in seed ${seed}`,
  }
  return {
    verdict,
    headline: headlines[verdict],
    notes: isMixed ? [`${capitalize(seedsText(finding))}.`] : [],
    groups: propertyGroups(finding, maxItems),
    rows: [...roleRows(faultsOf(finding), maxItems), ...gapRows(finding, maxItems)],
    footer: [workText(finding)],
  }
}

function doubtsAbout(finding: Finding): string[] {
  const coverage = coverageOf(finding)
  return [faultDoubt(finding), coverage && coverageDoubt(coverage)].filter(
    (doubt) => doubt !== undefined,
  )
}

function faultDoubt(finding: Finding): string | undefined {
  const roles = faultsOf(finding)
  const tried = wordsOf(kindsIn(roles))
  const untried = untriedFaultsOf(finding).filter((kind) => !optionalKinds.includes(kind))
  if (tried.length === 0) return 'no fault was tried'
  if (untried.length === 0)
    return finding.untriedRunKinds.length > 0 ? 'some kinds of run were left out' : undefined
  return tried.length < untried.length
    ? `only ${listText(tried)} were tried`
    : `no ${listText(wordsOf(untried), 'or')} were tried`
}

function itemsOf(finding: Finding): (SummaryItem & { readonly why: string })[] {
  return propertiesOf(finding).map((property) => {
    const [text, , why] = propertyRow(property, finding.shown.run)
    return { status: statusOf(propertyFinding(property)), text, why }
  })
}

function propertyGroups(finding: Finding, maxItems: number): SummaryGroup[] {
  const items = itemsOf(finding)
  const held = items.filter(({ status }) => status === 'held')
  // The reason why a property is undecided says what to do next, so it gets more room.
  const open = items
    .filter(({ status }) => status === 'inconclusive' || status === 'violated')
    .slice(0, maxItems)
    .map(({ status, text, why }) => ({ status, text: `${text}: ${shortText(why, maxItems + 6)}` }))
  const counted = held.map(({ status, text, why }) => ({
    status,
    text: why ? `${text} (${why})` : text,
  }))
  const groups =
    maxItems > 12
      ? [{ items: [...open, ...counted] }]
      : [{ items: open }, { items: shortItems(held, 4 * maxItems), sharesLines: true }]
  return groups.filter((group) => group.items.length > 0)
}

/** Roles that got the same kinds of fault as the one before them do not repeat the list. */
function roleRows(roles: readonly RoleFaults[], maxItems: number): Summary['rows'] {
  if (kindsIn(roles).length === 0) return []
  const shown = roles.length > maxItems + 2 ? roles.slice(0, maxItems + 1) : roles
  const texts = shown.map((one, i) => {
    const kinds = listText(wordsOf(kindsIn([one])))
    const isSame =
      i > 0 && kinds.includes(',') && kinds === listText(wordsOf(kindsIn(shown.slice(i - 1, i))))
    const what = kinds === '' ? 'no faults' : isSame ? 'the same' : kinds
    return `${shortText(one.role, 1)}: ${[what, ...outageTexts(one)].join('; ')}`
  })
  const more = roles.length > shown.length ? [`and ${roles.length - shown.length} more roles`] : []
  return [...texts, ...more].map((text, i) => [i === 0 ? 'Faults' : '', text])
}

export function outageTexts({ longestOutageMs, stayedDown, maxOutageMs }: RoleFaults): string[] {
  const longest = timeSpan(
    1_000 * Number(longestOutageMs.toPrecision(longestOutageMs < 1e5 ? 2 : 3)),
  )
  const limit = maxOutageMs === undefined ? '' : ' (limited by maxOutageMs)'
  return [
    ...(longestOutageMs > 0 ? [`longest outage ${longest}${limit}`] : []),
    ...(stayedDown ? ['a host stayed down'] : []),
  ]
}

function gapRows(finding: Finding, maxItems: number): Summary['rows'] {
  const coverage = coverageOf(finding)
  const { 'never ran': neverRan = '', 'no coverage': noCoverage } = Object.fromEntries(
    coverage ? coverageRows(coverage) : [],
  )
  const overlap = overlapRow(finding)
  const told = [
    ...(overlap ? [`${overlap[0]} were ${overlap[1]}`] : []),
    ...warnings(finding),
    ...(noCoverage ? [noCoverage] : []),
  ]
  const rows = [
    ['Not tried', shortPhrases(notTried(finding, maxItems), maxItems + 3)],
    ['Not checked', shortPhrases(notChecked(finding, maxItems), maxItems + 1)],
    ['Never ran', shortText(neverRan, maxItems)],
    ['Warning', shortPhrases(told.slice(0, 1), maxItems + 3)],
    ...told.slice(1, maxItems).map((sentence) => ['', shortText(sentence, maxItems + 3)] as const),
    ['', told.length > maxItems ? `and ${pluralize(told.length - maxItems, 'more warning')}` : ''],
    ['Services', finding.services.slice(0, maxItems).join(' ')],
    ['Replay', finding.isVirtual ? '' : notReplayable(finding)],
    ['Measured', measuredText(finding)],
  ] as const
  return rows.filter(([, text]) => text !== '')
}

function notTried(finding: Finding, maxItems: number): string[] {
  const { untriedRunKinds: runKinds, isStoredPlan } = finding
  const roles = faultsOf(finding)
  const kinds = wordsOf(untriedFaultsOf(finding))
  const points = searchedCrashPoints(finding)
  const { length: unstruck } = points.filter(({ crashes }) => crashes === 0)
  const missed = missedFaultsOf(finding)
  const names = shortList(
    runKinds.map((name) => `‘${name}’`),
    maxItems,
  )
  return [
    isStoredPlan &&
      'other requests and faults than the plan’s, so also run the test without --plan',
    kinds.length > 0 && listText(kinds),
    hasSessions(finding.shown.run.plan.settings) && 'races within one SQL statement',
    ...roles.map((role) => gapOfRole(role, roles)),
    runKinds.length > 0 &&
      `the ${runKinds.length > 1 ? 'kinds' : 'kind'} of run ${names} (see --runs)`,
    unstruck > 0 &&
      kindsIn(roles).some((kind) => kind === 'kill' || kind === 'power-loss') &&
      `a crash at ${unstruck} of the ${pluralize(points.length, 'place')} where your code sends or writes`,
    missed.length > 0 &&
      `${shortList(missed, maxItems)}, which did not strike in seed ${finding.shown.report.seed}`,
  ].filter((text) => text !== false)
}

/** The kinds of fault that have struck only other roles. A role without any fault has its own row that says so. */
function gapOfRole(role: RoleFaults, all: readonly RoleFaults[]): string | false {
  const own = kindsIn([role])
  const missing = kindsIn(all).filter((kind) => !own.includes(kind) && kind !== 'snapshot')
  return own.length > 0 && missing.length > 0 && `${listText(wordsOf(missing))} of ${role.role}`
}

function notChecked(finding: Finding, maxItems: number): string[] {
  const { shown, seeds } = finding
  const hasWaited = seeds.some(({ runs }) =>
    runs.some(({ finalRounds }) => finalRounds.waitedMicros !== undefined),
  )
  return [
    ...itemsOf(finding)
      .filter(({ status }) => status === 'not exercised')
      .map(({ text, why }) => (maxItems > 1 && why ? `${text} (${why})` : text)),
    ...(shown.run.workload.system && !hasWaited ? ['that the properties still hold later'] : []),
  ]
}

/** Maelstrom's exercises ask for these figures. With several seeds, they would describe only one run. */
function measuredText(finding: Finding): string {
  if (finding.seeds.length > 1 || finding.shown.run.workload.system) return ''
  const wanted = ['operations', 'messages', 'stable latency']
  const rows = figureRows(finding).filter(([label]) => wanted.includes(label))
  return rows.map(([label, text]) => `${label} ${text}`).join('; ')
}

function workText({ shown: { run }, seeds, isVirtual, wallSeconds, shard }: Finding): string {
  const runs = seeds.reduce((sum, one) => sum + one.runs.length, 0)
  const size = pluralize(run.plan.settings.nodeIds.length, run.connections ? 'host' : 'node')
  const share = shard ? ` in shard ${shard.index}/${shard.count}` : ''
  const time = isVirtual ? 'virtual' : 'real'
  return `A sample, not a proof: ${pluralize(runs, 'run')}${share} of ${size} in ${time} time, in ${wallTime(wallSeconds)}.`
}
