import { formatInteger, pluralize, wallTime } from '@quorate/primitives/quantity'
import type { CheckWorld } from '@quorate/protocol-api/contract/check-world'
import { listText } from '@quorate/protocol-api/text/caption-text'
import type { DetailRow, DetailSection } from '@quorate/reports/output/details'
import { canProve, certaintyText } from '../certainty-text.ts'
import type { CheckReport } from '../check-report.ts'
import type { CheckSubject } from '../check-subject.ts'
import type { Claim } from '../claim.ts'
import { hasCompetingRequests, provedBy, requestCountOf } from '../proved-claims.ts'
import type { CheckedWorldReport } from '../world-report.ts'
import { scopeText, worldText } from '../world-text.ts'

/** Each world of a check, with what it proves. */
export function worldSection(report: CheckReport, subject: CheckSubject): DetailSection {
  const { uniqueStates, generatedStates, seconds, statesPerSecond, worlds, simulations } = report
  const totals = `${pluralize(uniqueStates, 'state')}, ${pluralize(generatedStates, 'transition')}, ${wallTime(seconds)}, ${formatInteger(statesPerSecond)} states per second`
  return {
    title: 'Worlds',
    note: simulations ? totals : `${report.search}, ${totals}`,
    rows: [
      ...worlds.map((world) => worldRow(world, report, subject)),
      ...report.skipped.map(
        ({ name, because }): DetailRow => ({
          status: 'not exercised',
          name,
          lines: [`skipped: ${because}`],
        }),
      ),
    ],
  }
}

function worldRow(
  world: CheckedWorldReport,
  { claims }: CheckReport,
  subject: CheckSubject,
): DetailRow {
  const { name, verdict, complete, certainty, symmetry } = world
  const { protocol } = subject
  const planned = subject.worlds.find((one) => one.name === name)
  const claim = claims.find((one) => one.world === name)
  const what =
    protocol &&
    (claim
      ? scopeText(protocol, claim)
      : worldText(protocol, world.world as CheckWorld, world.certainty.kind !== 'sampled'))
  const sample = planned?.sampled
    ? `large, so only sampled: ${certaintyText(certainty)}; --world ${planned.number} searches it in full`
    : 'too large to explore in full, so searched breadth-first only in part'
  const lines = [
    what ?? planned?.what,
    claim && provedText(claim, claims),
    claim && competitionText(claim),
    figuresText(world),
    complete && verdict === 'inconclusive' && world.because,
    // A search that proves nothing says so in its verdict.
    canProve(certainty) && certaintyText(certainty),
    world.sampled && verdict !== 'violated' && sample,
    symmetry && `each stands for up to ${formatInteger(symmetry.group)} symmetric states`,
    world.reduction &&
      'partial-order reduction skipped interleavings that affect no output; state invariants were not checked',
    ...livenessTexts(world),
  ]
  return { status: verdict, name, lines: lines.filter((line) => typeof line === 'string') }
}

/** Names the properties that the claim proves, or those that it does not, whichever are fewer. */
function provedText(claim: Claim, claims: readonly Claim[]): string {
  const own = provedBy(claim)
  const missing = [...new Set(claims.flatMap(provedBy))].filter((name) => !own.includes(name))
  if (claims.length === 1 || own.length <= missing.length) return `proves ${listText(own)}`
  return `proves every property that any world proves${missing.length > 0 ? `, except ${listText(missing)}` : ''}`
}

function competitionText(claim: Claim): string | undefined {
  if (requestCountOf(claim) < 2 || hasCompetingRequests(claim)) return undefined
  return `its requests never compete: ${claim.decidedValues ? 'only one of them' : 'none of them'} is ever decided`
}

function figuresText(world: CheckedWorldReport): string {
  const { uniqueStates, depth, seconds, complete, expectedStates, symmetry, certainty, sampled } =
    world
  // The deep search is timed as a whole.
  const isDeep = certainty.kind === 'sampled' && !sampled
  return [
    `${pluralize(uniqueStates, 'state')} in up to ${pluralize(depth, 'event')}`,
    isDeep ? '' : `, ${wallTime(seconds)}`,
    complete ? '' : ', incomplete',
    expectedStates === undefined
      ? ''
      : `; the published count is ${formatInteger(expectedStates)}${symmetry ? ' states, without symmetry' : ''}`,
  ].join('')
}

/** For a world in which the goal stays reachable: the runs that the bounds cut off, and a schedule that avoids it. */
function livenessTexts({ liveness }: CheckedWorldReport): (string | false | undefined)[] {
  if (liveness?.verdict !== 'held') return []
  const {
    detours: { example },
    deadEnds,
  } = liveness
  return [
    deadEnds.count > 0 &&
      `the bounds cut ${pluralize(deadEnds.count, 'run')} off before the goal; continued fairly, each reaches it in at most ${pluralize(deadEnds.longestContinuation, 'step')} more`,
    example &&
      `a schedule can avoid the goal for ever: after ${pluralize(example.path.length, 'event')}, the same ${pluralize(example.cycle.length, 'event')} again and again`,
  ]
}
