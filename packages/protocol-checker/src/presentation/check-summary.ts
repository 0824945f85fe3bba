import { formatInteger, pluralize, wallTime } from '@quorate/primitives/quantity'
import { unexercisedText } from '@quorate/properties/specification/declared-checks'
import { listText } from '@quorate/protocol-api/text/caption-text'
import { type Summary, shortList, shortPhrases, shortText } from '@quorate/reports/output/summary'
import { transactionNotes } from '@quorate/simulator/run/transaction-notes'
import { linesNeverRunText } from '@quorate/user-code/loader/lines-never-run'
import { certaintyText } from '../certainty-text.ts'
import { becauseInWorld, type CheckReport } from '../check-report.ts'
import type { CheckSubject } from '../check-subject.ts'
import type { Claim } from '../claim.ts'
import { combinedWorlds } from '../not-covered.ts'
import { hasCompetingRequests, requestCountOf } from '../proved-claims.ts'
import {
  hasRoomForReasons,
  isChecked,
  listedProperties,
  propertyGroups,
  uncheckedItems,
} from './property-groups.ts'

/** The result of a check that has no counterexample to show. */
export function checkSummary(
  report: CheckReport,
  subject: CheckSubject,
  maxItems: number,
): Summary {
  const { verdict, simulations } = report
  const title = shortText(subject.title, maxItems)
  if (verdict === 'violated')
    return { verdict, ...violation(report, title), groups: [], rows: [], footer: [] }
  const doubts = doubtsAbout(report, maxItems)
  const but = doubts.length > 0 ? `, but ${doubts.join(', and ')}` : ''
  return {
    verdict,
    headline:
      verdict === 'held'
        ? `${title} broke ${propertiesText(report, subject)}${but}`
        : `no violation in ${title}, but that proves nothing yet`,
    notes: [
      // The reason says what to do next, so it gets more room.
      ...(verdict === 'held' ? [] : [shortText(`Reason: ${reason(report)}`, maxItems + 4)]),
      ...transactionNotes(simulations?.transactions).map((note) => shortText(note, maxItems)),
    ],
    groups: propertyGroups(report, subject, maxItems),
    rows: gapRows(report, subject, maxItems),
    footer: [workText(report)],
  }
}

/** A violation that has no run to explain it. */
function violation(report: CheckReport, title: string): Pick<Summary, 'headline' | 'notes'> {
  const { counterexample } = report.worlds.find((one) => one.counterexample) ?? {}
  if (!counterexample) return { headline: `${title} fails the check: ${reason(report)}`, notes: [] }
  const { property, message } = counterexample
  return {
    headline: `${title} breaks the property ‘${property}’: ${message.replace(/\.$/, '')}.`,
    notes: ['The node fails as it starts.'],
  }
}

/** The report's reason may begin with the name of a world, which means nothing to a reader unless it is called one. */
function reason({ because = '', worlds }: CheckReport): string {
  const world = worlds.find((one) => because === becauseInWorld(one))
  return world ? `in the world ‘${world.name}’, ${world.because}` : because
}

function propertiesText(report: CheckReport, subject: CheckSubject): string {
  const all = listedProperties(report, subject)
  const { length } = all.filter(isChecked)
  const isAll = length === all.length && !report.notChecked
  if (length === 1) return isAll ? 'no property' : 'no property that was checked'
  return isAll ? `none of its ${length} properties` : `none of ${length} checked properties`
}

/** What the headline of a pass must add. */
function doubtsAbout(report: CheckReport, maxItems: number): string[] {
  const { remarks, untriedFaults, unexercised, linesNeverRun = {}, properties, deepSearch } = report
  const neverRun = Object.values(linesNeverRun).flat().length
  const isLeftOpen = !deepSearch && properties.some(({ undecidedIn }) => undecidedIn)
  const { runs = 0, onPurpose = 0 } = report.simulations?.refused ?? {}
  const refused = runs - onPurpose
  const withRequests = report.claims.filter((claim) => requestCountOf(claim) > 0)
  // A world in which only one value can win cannot show a disagreement.
  const lacksCompetition = withRequests.length > 0 && !withRequests.some(hasCompetingRequests)
  return [
    unexercised && shortText(unexercisedText(unexercised), maxItems + 1),
    refused > 0 && `${pluralize(refused, 'simulation')} could not start`,
    lacksCompetition && 'nothing is proved for two competing requests',
    isLeftOpen && 'a goal was decided in only some worlds',
    untriedFaults && `no search tried ${shortList(untriedFaults, maxItems + 3, 'or')}`,
    remarks
      ? 'the specification may be mistaken'
      : neverRun > 0 && `${pluralize(neverRun, 'line')} never ran`,
  ].filter((doubt) => typeof doubt === 'string')
}

function gapRows(report: CheckReport, subject: CheckSubject, maxItems: number): Summary['rows'] {
  const { remarks = [], linesNeverRun = {}, parameters = [] } = report
  // A search that a guessed value has ended reports none of its values.
  const fixed = parameters
    .filter(({ varied }) => !varied && report.verdict === 'held')
    .map(({ name }) => name)
  const unchecked = hasRoomForReasons(maxItems) ? [] : uncheckedItems(report, subject)
  const rows = [
    [
      'Not checked',
      shortList(
        unchecked.map(({ text }) => shortText(text, 1)),
        maxItems,
      ),
    ],
    [
      'Remark',
      shortPhrases(
        remarks.map(({ message }) => message),
        maxItems + 1,
      ),
    ],
    ['Not proved for', shortPhrases(notProvedFor(report), maxItems + 2)],
    [
      'Not varied',
      fixed.length > maxItems ? pluralize(fixed.length, 'parameter') : listText(fixed),
    ],
    ['Never ran', shortPhrases(linesNeverRunText(linesNeverRun), maxItems)],
  ] as const
  return rows.filter(([, text]) => text !== '')
}

function notProvedFor(report: CheckReport): string[] {
  const { verdict, leftOut = [], untriedFaults = [], worlds, skipped } = report
  const sampled = worlds.filter((world) => world.sampled).length
  // The headline of a pass has the faults that no search has tried. Each heading of a proof already rules out
  // combinations, and beside one world's bounds that item would seem to withdraw them.
  const toldElsewhere = [...(verdict === 'held' ? untriedFaults : []), combinedWorlds]
  const items = leftOut.filter((item) => !toldElsewhere.includes(item))
  return [
    ...items.slice(0, 1),
    ...(hasSeparateProofs(report) ? ['a crash and a timeout together (each is proved alone)'] : []),
    ...(items.length > 0 && sampled > 0
      ? [`${pluralize(sampled, 'configuration')} too large to explore`]
      : []),
    ...(skipped.length > 0 ? [pluralize(skipped.length, 'skipped configuration')] : []),
    ...items.slice(1),
  ]
}

/** The summary may show only one of these proofs, and its reader could not tell what holds for the other event. */
function hasSeparateProofs({ claims }: CheckReport): boolean {
  const competing = claims.filter(hasCompetingRequests)
  const withCrash = competing.filter(({ bounds }) => bounds.crashes)
  const hasTimeout = ({ bounds: { timeouts } }: Claim) =>
    typeof timeouts === 'object' ? Object.values(timeouts).some(Boolean) : timeouts !== 0
  return withCrash.length > 0 && competing.some(hasTimeout) && !withCrash.some(hasTimeout)
}

function workText(report: CheckReport): string {
  const { uniqueStates, seconds, worlds, simulations, deepSearch, search, untriedFaults } = report
  const { runs = 0, cutShort = 0, undecided = 0 } = simulations ?? {}
  const randomRuns = runs + (deepSearch?.runs ?? 0)
  const isDeep = search === 'deep' && deepSearch
  const [only] = worlds.length === 1 && !isDeep ? worlds : []
  const published = only?.expectedStates
  const states = [
    pluralize(uniqueStates, 'state'),
    published !== undefined &&
      `(the published count is ${formatInteger(published)}${only?.symmetry ? ', without symmetry' : ''})`,
    only?.certainty.kind === 'hashed' && `(${certaintyText(only.certainty)})`,
  ]
  const unfinished = cutShort + undecided
  const gap = unfinished > 0 ? ` (${formatInteger(unfinished)} not checked in full)` : ''
  const work = [
    ...(uniqueStates > 0 && !isDeep ? [states.filter(Boolean).join(' ')] : []),
    ...(randomRuns > 0 ? [pluralize(randomRuns, 'random run') + gap] : []),
  ]
  const isWhole = report.verdict === 'held' && randomRuns > 0 && !untriedFaults
  const time = wallTime((isDeep ? 0 : seconds) + (deepSearch?.seconds ?? 0))
  return `${listText(work) || 'No search ran'}, in ${time}.${isWhole ? ' All declared faults were tried.' : ''}`
}
