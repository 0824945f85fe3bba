import { userSettingsOf } from '@quorate/model-checker/deep/trials'
import { propertyNamesOf } from '@quorate/model-checker/setup/world-options'
import type { Unexercised } from '@quorate/properties/specification/declared-checks'
import { ifUnexercised } from '@quorate/properties/standard-properties'
import { type CheckWorld, type Evidence, maxOf } from '@quorate/protocol-api'
import { checkedName } from '@quorate/protocol-api/contract/checked-name'
import { doubt, type Finding, findingOf, judge } from '@quorate/protocol-api/contract/verdict'
import { ClusterSizes, maxSearchedNodes } from '@quorate/protocol-api/system-model/cluster-sizes'
import { faultWords } from '@quorate/protocol-api/system-model/declared-faults'
import type { Explanation } from '@quorate/reports/explanation/explanation'
import type { LinesNeverRun } from '@quorate/user-code/loader/lines-never-run'
import { evidenceOf, mergedProperties, unexercisedBy, vacuity } from './check-evidence.ts'
import type { CheckSubject } from './check-subject.ts'
import type { Claim } from './claim.ts'
import { type DeepSearchReport, deepSearchReport, searchedWorlds } from './deep-report.ts'
import {
  type GuessedFinding,
  type GuessedViolation,
  violatedPropertyOf,
} from './guessed-finding.ts'
import { drawsIn, type ExploredWorld, notCoveredBy } from './not-covered.ts'
import { claimsOf, requestCountOf, withLimits } from './proved-claims.ts'
import type { DeepOutcome } from './random-searches.ts'
import { type SpecificationRemark, specificationRemarks } from './remarks/specification-remarks.ts'
import type { SearchChoice } from './search-choice.ts'
import type { SearchedWorld } from './search-world.ts'
import {
  type SimulationsOutcome,
  type SimulationsReport,
  simulationsReport,
  stormText,
} from './simulations/simulations-report.ts'
import { uncheckedLiveness } from './unchecked-liveness.ts'
import { undecidedGoal } from './undecided-goal.ts'
import { untriedFaults, withLossesByDelay } from './untried-faults.ts'
import { type CheckedParameter, checkedParameters } from './varied-parameters.ts'
import {
  type CheckedWorldReport,
  evidenceFor,
  nothingExercised,
  perSecond,
  worldReport,
} from './world-report.ts'
import { scopeOf } from './world-scope.ts'

/** The output of `quorate check --json`: totals over all worlds, and the result for each world. */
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
  readonly schema: 'quorate.check/2'
  /** What was checked: the protocol, including any planted bug, or the reference model. */
  readonly subject: string
  readonly search: string
  /** What was proved, with one claim for each world that proves something. Empty for a reference model. */
  readonly claims: readonly Claim[]
  readonly worlds: readonly CheckedWorldReport[]
  readonly skipped: readonly SkippedWorld[]
  /**
   * The situations that the searches reached. Examples are that a node decided, that the protocol met a situation which
   * it must survive, or that one of the protocol's `sometimes` conditions held.
   */
  readonly evidence: readonly Evidence[]
  /**
   * The parts of the protocol's declaration that no search exercised, such as `the goal 'totality'`. Absent if all of
   * them were exercised.
   */
  readonly unexercised?: readonly string[]
  /**
   * The properties that none of the chosen searches has checked, and that `properties` therefore lacks. Absent if there
   * are none, or if the verdict is `violated`.
   */
  readonly notChecked?: readonly string[]
  /**
   * The faults that the protocol declares, and that no search was seen to make, such as `duplicated messages`. Absent
   * if there are none, or if the verdict is `violated`.
   */
  readonly untriedFaults?: readonly string[]
  /**
   * Signs that the protocol's own specification is mistaken, such as a goal that was never false. They do not change
   * the verdict. Absent if there are none.
   */
  readonly remarks?: readonly SpecificationRemark[]
  /** The values that `host.random()` returned in any search, in ascending order. */
  readonly draws?: readonly number[]
  /**
   * The report on the simulations. Absent if no simulations ran. If a simulation finds a violation, the violation is in
   * this report's `failure`, and no world has a counterexample.
   */
  readonly simulations?: SimulationsReport
  /**
   * The report on the deep search. Absent if no deep search ran. If the deep search finds a violation, the world of
   * that violation is the last entry of `worlds`.
   */
  readonly deepSearch?: DeepSearchReport
  /** The protocol's parameters, with the values that the searches gave them. Absent if it has none. */
  readonly parameters?: readonly CheckedParameter[]
  /**
   * If the check has found a violation only with values that it guessed: those values. The verdict is then
   * `inconclusive`.
   */
  readonly neededGuesses?: { readonly [parameter: string]: number }
  /** The violation that needs `neededGuesses`. The other members describe the searches without guesses. */
  readonly guessedViolation?: GuessedViolation
  /** For each file of the user's protocol, the lines that never ran in the simulations and the deep search. */
  readonly linesNeverRun?: LinesNeverRun
  /** If the verdict is `violated`, or there is a `guessedViolation`: why, as the terminal and the lab show it. */
  readonly explanation?: Explanation
  /** If the verdict is `held`: descriptions of what the check did not cover. */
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
  readonly simulations?: SimulationsOutcome | undefined
  readonly deep?: DeepOutcome | undefined
  readonly linesNeverRun?: LinesNeverRun | undefined
  readonly guessed?: GuessedFinding | undefined
}

export function checkReport(
  subject: CheckSubject,
  choice: SearchChoice,
  outcome: CheckOutcome,
  interrupted: boolean,
): CheckReport {
  const { searched: exhaustive, skipped, simulations, deep, linesNeverRun } = outcome
  const deepWorlds = deep && subject.protocol ? searchedWorlds(subject.protocol, deep) : []
  const isShown = (one: SearchedWorld) => choice.name === 'deep' || one.searched.result.violation
  const searched = [...exhaustive, ...deepWorlds.filter(isShown)]
  const worlds = searched.map((one) => worldReport(one.world, one.searched, choice.name))
  const ofDeep = deepWorlds.map((one) => worldReport(one.world, one.searched))
  const properties = mergedProperties(subject, [...worlds, ...ofDeep], deep, simulations)
  const results = [[...exhaustive, ...deepWorlds], properties, deep, simulations] as const
  const evidence = evidenceOf(subject, ...results)
  const unexercised = unexercisedBy(subject, ...results)
  // Whoever chooses the worlds or the properties may leave some out on purpose.
  const idle = simulations && !isSelection(subject) ? unexercised[0] : undefined
  const simulated =
    simulations && subject.protocol && simulationsReport(subject.protocol, simulations)
  const storm = simulations && stormText(simulations)
  const ignoresSamples = !interrupted && worlds.some(({ sampled }) => !sampled)
  // After an interruption, a limit that an earlier world has reached is not the reason for the verdict.
  const deciding = worlds.filter(
    ({ verdict, sampled }, i) =>
      verdict === 'violated' || (interrupted ? searched[i]?.searched.interrupted : !sampled),
  )
  const phase = deep?.interrupted ? ' during the deep search' : ''
  const unchecked = uncheckedLiveness(subject, choice, properties, deep)
  const openGoal = undecidedGoal(subject, outcome) ?? unchecked
  const verdict = verdictOf(
    subject,
    { worlds, deciding, properties, evidence, idle, openGoal },
    [doubt(outcome.guessed?.because), ...findingsOfSimulations(simulated, storm)],
    interrupted ? `interrupted${phase}; no violation so far` : undefined,
  )
  const isExplored = worlds.every(
    ({ complete, sampled, verdict }) =>
      complete || (sampled && verdict !== 'violated' && ignoresSamples),
  )
  const mayHold = verdict.verdict !== 'violated' && !interrupted
  const isIdle = unexercised.length > 0 && verdict.verdict !== 'violated'
  const hasProof = isExplored && worlds.length > 0 && !storm && verdict.verdict !== 'violated'
  return {
    schema: 'quorate.check/2',
    subject: subject.name,
    search: choice.name,
    ...verdict,
    ...totalsOf(worlds),
    complete:
      isExplored &&
      !(simulated?.failure ?? storm) &&
      subject.worlds.every(({ name }) => exhaustive.some(({ world }) => world.name === name)),
    ...provedParts(subject, outcome, properties),
    worlds,
    draws: drawsIn([...exhaustive.map((one) => one.searched), ...(deep?.trials ?? [])]),
    skipped,
    evidence,
    ...(isIdle && { unexercised: unexercised.map(({ what }) => what) }),
    ...(mayHold && remarksOn(subject, properties, simulations, linesNeverRun)),
    ...(mayHold && faultsNeverTried(subject, outcome, properties)),
    ...(mayHold && propertiesLeftOut(subject, outcome, properties)),
    ...(simulated && { simulations: simulated }),
    ...(deep && { deepSearch: deepSearchReport(deep) }),
    ...parametersOf(subject, outcome),
    ...(linesNeverRun && { linesNeverRun }),
    ...(hasProof && { leftOut: notCoveredBy(subject, exploredWorlds(searched)) }),
  }
}

function propertiesLeftOut(
  { protocol, worlds }: CheckSubject,
  { simulations }: CheckOutcome,
  properties: CheckReport['properties'],
): Pick<CheckReport, 'notChecked'> {
  if (!protocol) return {}
  const simulated = simulations?.batches.flatMap(({ examined }) => examined) ?? []
  const declared = [
    ...protocol.invariants.map(({ property }) => property),
    ...propertyNamesOf(protocol, worlds[0]?.options.nodes ?? new ClusterSizes(protocol).smallest),
    ...simulated.map(({ name }) => checkedName(protocol, name)),
  ]
  const notChecked = [...new Set(declared)].filter(
    (name) => !properties.some((one) => one.name === name),
  )
  return notChecked.length > 0 ? { notChecked } : {}
}

function provedParts(
  { protocol }: CheckSubject,
  { searched, simulations, deep, guessed }: CheckOutcome,
  properties: CheckReport['properties'],
): Pick<CheckReport, 'properties' | 'claims'> {
  if (!protocol) return { properties, claims: [] }
  const claims = claimsOf(protocol, searched)
  const doubted = guessed && violatedPropertyOf(guessed, protocol)
  const sampled = [
    ...(deep?.trials ?? []).map(({ result }) => result),
    ...(simulations?.batches ?? []),
  ]
  const needed = sampled.flatMap(({ neededNodes }) => neededNodes)
  return {
    properties: properties
      .map((one) => withLimits(one, protocol, claims, searched, needed))
      .map((one) => (one.name === doubted ? { ...one, status: 'inconclusive' } : one)),
    claims,
  }
}

function findingsOfSimulations(
  report: SimulationsReport | undefined,
  storm: string | undefined,
): Finding[] {
  const refusal = report?.runs === 0 ? report.refused?.because : undefined
  return [
    { violation: report?.failure?.because, examined: { count: 0 } },
    doubt(storm ?? (refusal && `no simulation could start: ${refusal}`)),
  ]
}

function faultsNeverTried(
  subject: CheckSubject,
  { searched, simulations, deep }: CheckOutcome,
  properties: CheckReport['properties'],
): Pick<CheckReport, 'untriedFaults'> {
  const hasLiveness = properties.some(
    ({ kind, examined }) => kind === 'liveness' && examined?.count,
  )
  const results = [...searched.map((one) => one.searched), ...(deep?.trials ?? [])].map(
    ({ result }) => (hasLiveness ? result : withLossesByDelay(result)),
  )
  const faults = untriedFaults(subject, [...results, ...(simulations?.batches ?? [])])
  return faults.length > 0 ? { untriedFaults: faults.map((fault) => faultWords[fault]) } : {}
}

function parametersOf(
  subject: CheckSubject,
  outcome: CheckOutcome,
): Pick<CheckReport, 'parameters' | 'neededGuesses' | 'guessedViolation'> {
  const { searched, guessed } = outcome
  const parameters = checkedParameters(subject, searched, [outcome, guessed ?? {}])
  return parameters.length === 0 ? {} : { parameters, ...guessed?.violation }
}

/** If a property was not exercised, the report says so already, and its lines need no remark. */
function remarksOn(
  { protocol }: CheckSubject,
  properties: CheckReport['properties'],
  simulations: SimulationsOutcome | undefined,
  linesNeverRun: LinesNeverRun | undefined,
): Pick<CheckReport, 'remarks'> {
  if (!protocol) return {}
  const behaviours = simulations?.batches.flatMap((batch) => batch.behaviours) ?? []
  // The short search in a world that the user has chosen is not meant to reach every line.
  const remarks = specificationRemarks(protocol, behaviours, simulations && linesNeverRun).filter(
    ({ property, kind }) =>
      properties.some(
        ({ name, examined }) =>
          name === property && (examined?.count !== 0 || kind !== 'never ran'),
      ),
  )
  return remarks.length > 0 ? { remarks } : {}
}

function totalsOf(worlds: readonly CheckedWorldReport[]) {
  const sum = (of: (world: CheckedWorldReport) => number) =>
    worlds.reduce((total, world) => total + of(world), 0)
  const uniqueStates = sum((world) => world.uniqueStates)
  const seconds = sum((world) => world.seconds)
  return {
    uniqueStates,
    generatedStates: sum((world) => world.generatedStates),
    depth: maxOf(
      worlds.map((world) => world.depth),
      0,
    ),
    seconds,
    statesPerSecond: perSecond(uniqueStates, seconds),
  }
}

function isSelection({ deep }: CheckSubject): boolean {
  return deep !== undefined && userSettingsOf(deep.inputs).properties !== undefined
}

/** Samples prove nothing, so `held` needs a world that is explored in full, and that has exercised a property. */
function unproved(
  { protocol, deep, worlds: planned }: CheckSubject,
  worlds: CheckReport['worlds'],
  properties: CheckReport['properties'],
): string | undefined {
  if (worlds.some(({ verdict, sampled }) => verdict === 'held' && !sampled)) return undefined
  if (worlds.some(({ sampled }) => sampled))
    return `no violation was found, but every world that exercises a property is too large for a quick proof: ${proofAdvice(protocol, planned)}`
  if (properties.every(({ examined }) => !examined?.count)) return undefined
  if (worlds.length === 0 && (deep?.inputs.nodes ?? protocol?.defaultNodes ?? 0) > maxSearchedNodes)
    return `no violation was found, but a cluster of more than ${maxSearchedNodes} nodes is only simulated: for a proof, check a smaller one, or allow one with minNodes`
  // A chain without finality promises only liveness, which no world of it can exercise.
  if (protocol?.shape === 'chain') return undefined
  return 'no violation was found, but only random runs have exercised a property: for a proof, declare a model, a monitor, a goal or an invariant, and a world that exercises it'
}

/** Advises only a world that is marked `large`, since the check has already failed to finish the others. */
function proofAdvice(protocol: CheckSubject['protocol'], planned: CheckSubject['worlds']): string {
  const hasOneRequest = (world: CheckWorld) =>
    protocol && requestCountOf(scopeOf(protocol, world)) === 1
  const untried = planned.find(({ sampled, data }) => sampled && !hasOneRequest(data as CheckWorld))
  return untried
    ? `add --world ${untried.number} to explore one of them in full, which may take minutes and gigabytes`
    : 'declare a smaller one in worlds, for example with an opening that scripts its first events'
}

function exploredWorlds(searched: CheckOutcome['searched']): ExploredWorld[] {
  return searched
    .filter((one) => one.searched.result.complete)
    .map((one) => ({ world: one.world, ...one.searched }))
}

function verdictOf(
  subject: CheckSubject,
  {
    worlds,
    deciding,
    properties,
    evidence,
    idle,
    openGoal,
  }: Pick<CheckReport, 'worlds' | 'properties' | 'evidence'> & {
    /** The worlds whose verdict counts for the whole check. */
    readonly deciding: CheckReport['worlds']
    readonly idle: Unexercised | undefined
    readonly openGoal: string | undefined
  },
  ofSimulations: readonly Finding[],
  interruption: string | undefined,
) {
  const { protocol } = subject
  const findings = deciding
    .filter(({ because }) => because !== nothingExercised)
    .map((world) => findingOf({ verdict: world.verdict, because: becauseInWorld(world) }))
  return judge(
    [
      ...ofSimulations,
      ...findings,
      doubt(interruption),
      doubt(vacuity(subject, evidence)),
      doubt(idle && `${idle.what} was not exercised: ${idle.advice}`),
      doubt(unproved(subject, worlds, properties)),
      doubt(openGoal),
      ...properties.map(evidenceFor),
    ],
    protocol?.shape === 'none'
      ? ifUnexercised.none
      : `${nothingExercised}: give the world more requests, --timeouts or --blocks`,
  )
}

/** The reason of a whole check, if one world has decided its verdict. */
export function becauseInWorld({ name, because }: CheckReport['worlds'][number]): string {
  return `${name}: ${because}`
}
