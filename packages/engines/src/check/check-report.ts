import { displayName, type Evidence, maxOf } from '@quorate/core/model'
import type { LinesNeverRun } from '../user-files/lines-never-run.ts'
import { evidenceOf, vacuity, withDeepProperties } from './check-evidence.ts'
import type { CheckSubject } from './check-subject.ts'
import {
  type DeepSearchReport,
  deepSearchReport,
  linesNeverRunOf,
  searchedWorlds,
} from './deep-report.ts'
import { drawsIn, type ExploredWorld, notCoveredBy } from './not-covered.ts'
import type { DeepOutcome } from './run-trials.ts'
import type { SearchedWorld } from './search-world.ts'
import {
  type CheckedProperty,
  type CheckedWorldReport,
  perSecond,
  worldReport,
} from './world-report.ts'

/** The output of `quorate check --json`: totals over all worlds, and the result for each. */
export interface CheckReport
  extends Pick<
    CheckedWorldReport,
    | 'verdict'
    | 'because'
    | 'uniqueStates'
    | 'generatedStates'
    | 'depth'
    | 'complete'
    | 'properties'
    | 'seconds'
    | 'statesPerSecond'
  > {
  readonly schema: 'quorate.check/1'
  /** The protocol, with a planted bug, or the model. */
  readonly subject: string
  readonly search: string
  readonly worlds: readonly CheckedWorldReport[]
  readonly skipped: readonly SkippedWorld[]
  /** What was reached: a decision, the situations that a protocol must survive, and its `sometimes` conditions. */
  readonly evidence: readonly Evidence[]
  /** The values that `host.random()` returned in any search, in ascending order. */
  readonly draws?: readonly number[]
  /** Absent if there was none. If it finds a violation, its world is the last of `worlds`. */
  readonly deepSearch?: DeepSearchReport
  /** For each file of the user's protocol, the lines that never ran in the deep search. */
  readonly linesNeverRun?: LinesNeverRun
  /** For the verdict `held`: descriptions of what it does not cover. */
  readonly leftOut?: readonly string[]
}

/** A world whose opening the protocol does not follow, for example after an edit. */
export interface SkippedWorld {
  readonly name: string
  readonly because: string
}

/** The results of the searches of a subject's worlds. */
export interface CheckOutcome {
  readonly searched: readonly SearchedWorld[]
  readonly skipped: readonly SkippedWorld[]
  readonly deep?: DeepOutcome
}

export function checkReport(
  subject: CheckSubject,
  search: string,
  { searched: exhaustive, skipped, deep }: CheckOutcome,
  interrupted: boolean,
): CheckReport {
  const deepWorlds = deep && subject.protocol ? searchedWorlds(subject.protocol, deep) : []
  const isShown = (one: SearchedWorld) => exhaustive.length === 0 || one.searched.result.violation
  const searched = [...exhaustive, ...deepWorlds.filter(isShown)]
  const worlds = searched.map((one) => worldReport(one.world, one.searched))
  const properties = withDeepProperties(merged(worlds), subject, deep)
  const evidence = evidenceOf(subject, [...exhaustive, ...deepWorlds], properties, deep)
  const linesNeverRun = deep && linesNeverRunOf(deep)
  const sum = (of: (world: CheckedWorldReport) => number) =>
    worlds.reduce((total, world) => total + of(world), 0)
  // Samples prove nothing, so `held` needs a world that is explored in full.
  const ignoresSamples = !interrupted && worlds.some(({ sampled }) => !sampled)
  const inconclusive = worlds.filter(
    ({ verdict, sampled }) => verdict === 'inconclusive' && !(sampled && ignoresSamples),
  )
  const decisive =
    worlds.find(({ verdict }) => verdict === 'violated') ?? inconclusive.at(interrupted ? -1 : 0)
  const seconds = sum((world) => world.seconds)
  const uniqueStates = sum((world) => world.uniqueStates)
  const isUnproved =
    !interrupted &&
    worlds.length > 0 &&
    worlds.every(({ sampled, verdict }) => sampled && verdict !== 'violated')
  const doubt = interrupted
    ? 'interrupted during the deep search; no violation so far'
    : vacuity(subject, evidence)
  const because = isUnproved
    ? (doubt ??
      'no violation was found, but every world is too large to explore in full: declare a smaller one in worlds')
    : decisive
      ? `${displayName(subject.protocol, decisive.name)}: ${decisive.because}`
      : doubt
  return {
    schema: 'quorate.check/1',
    subject: subject.name,
    search,
    verdict: decisive?.verdict ?? (because === undefined ? 'held' : 'inconclusive'),
    ...(because === undefined ? {} : { because }),
    uniqueStates,
    generatedStates: sum((world) => world.generatedStates),
    depth: maxOf(
      worlds.map((world) => world.depth),
      0,
    ),
    complete:
      exhaustive.length === subject.worlds.length &&
      worlds.every(
        ({ complete, sampled, verdict }) =>
          complete || (sampled && verdict !== 'violated' && ignoresSamples),
      ),
    properties,
    seconds,
    statesPerSecond: perSecond(uniqueStates, seconds),
    worlds,
    draws: drawsIn([...exhaustive.map((one) => one.searched), ...(deep?.trials ?? [])]),
    skipped,
    evidence,
    ...(deep && { deepSearch: deepSearchReport(deep) }),
    ...(linesNeverRun && { linesNeverRun }),
    ...(decisive ? {} : { leftOut: notCoveredBy(subject.protocol, exploredWorlds(searched)) }),
  }
}

function exploredWorlds(searched: CheckOutcome['searched']): ExploredWorld[] {
  return searched
    .filter((one) => one.searched.result.complete)
    .map((one) => ({ world: one.world, result: one.searched.result }))
}

/** Each property once: it holds if it holds in every world, and is possible if any world shows it. */
function merged(worlds: readonly CheckedWorldReport[]): CheckedProperty[] {
  const byName = new Map<string, CheckedProperty>()
  for (const property of worlds.flatMap((world) => world.properties)) {
    const known = byName.get(property.name)
    if (!known || tellsMore(property, known)) byName.set(property.name, property)
  }
  return [...byName.values()]
}

/** Whether the finding of one world overrides that of another. */
function tellsMore(one: CheckedProperty, other: CheckedProperty): boolean {
  if (one.kind === 'sometimes') {
    return one.held ? !other.held : !other.held && isUndecided(one) && !isUndecided(other)
  }
  return !one.held && (other.held || (isUndecided(other) && !isUndecided(one)))
}

const isUndecided = ({ undecided }: CheckedProperty): boolean => undecided === true
