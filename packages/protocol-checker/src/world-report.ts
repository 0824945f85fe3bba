import type {
  ExplorationResult,
  ExploredViolation,
  ExploreOptions,
  LivenessResult,
  Step,
} from '@quorate/model-checker'
import type { Certainty } from '@quorate/model-checker/fingerprints/certainty'
import { pluralize } from '@quorate/primitives/quantity'
import {
  doubt,
  type Examined,
  examined,
  type Finding,
  judge,
  type PropertyStatus,
  statusOf,
} from '@quorate/protocol-api/contract/verdict'
import { canProve, certaintyText } from './certainty-text.ts'
import type { CheckedWorld } from './check-subject.ts'
import type { Searched } from './searched.ts'

type CheckVerdict = ExplorationResult['verdict']

/** A property, and whether it holds in every state that was seen. */
export interface CheckedProperty {
  readonly name: string
  /** `sometimes`: at least one state is expected to show it. */
  readonly kind: 'safety' | 'liveness' | 'sometimes'
  readonly held: boolean
  /** Too few states were seen to decide it: it may hold after all. */
  readonly undecided?: true
  /**
   * What the checker examined. If `count` is 0, the search never exercised the property, so `held` is no evidence that
   * the property is true.
   */
  readonly examined?: Examined
  /** No world that was explored in full has exercised it, so it is not proved. */
  readonly searched?: true
  /**
   * If it is proved: the largest of the claims that prove it, in words, such as `3 nodes, with up to 2 proposals at any
   * node`. The report's `claims` have the same as data.
   */
  readonly bounds?: string
  /** The worlds that were explored in full, but in which a fair run neither reached it nor repeated itself. */
  readonly undecidedIn?: readonly string[]
  /** It was not demanded while all nodes of one of these sets were down or Byzantine, as with a fixed leader. */
  readonly neededNodes?: readonly (readonly number[])[]
  /** Only simulations have exercised it. */
  readonly simulated?: true
  /** Events up to the first state that breaks it; for `sometimes`, up to the first that shows it. */
  readonly steps?: number
  readonly message?: string
}

/** A property as a report lists it. */
export type ReportedProperty = CheckedProperty & { readonly status: PropertyStatus }

export interface CheckedWorldReport {
  readonly name: string
  readonly world: object
  readonly verdict: CheckVerdict
  readonly because?: string
  readonly uniqueStates: number
  readonly generatedStates: number
  readonly depth: number
  readonly complete: boolean
  /** Set for a large world that was only searched in part. Beside other worlds, only a violation in it counts. */
  readonly sampled?: true
  /** The confidence that no two states collided. */
  readonly certainty: Certainty
  /** The number of states that others have published for the same model. */
  readonly expectedStates?: number
  readonly properties: readonly ReportedProperty[]
  readonly seconds: number
  readonly statesPerSecond: number
  readonly liveness?: LivenessResult
  /**
   * Set if states that differ only in which node is which count as one. `group`: in how many ways nodes
   * can be exchanged.
   */
  readonly symmetry?: { readonly group: number }
  /** Set if orders of events that make no difference were left out. */
  readonly reduction?: 'partial-order'
  readonly counterexample?: CounterexampleReport
}

export interface CounterexampleReport {
  readonly property: string
  readonly message: string
  readonly nodes: readonly number[]
  /** From the initial state to the state that breaks the property. */
  readonly steps: readonly Step[]
  /**
   * The number of steps as first found. Set if the search does not find the shortest ones, and `steps`
   * was reduced afterwards.
   */
  readonly foundAfter?: number
  /**
   * For liveness: the steps after `steps` that lead back to the same state, and can be repeated for
   * ever.
   */
  readonly cycle?: readonly Step[]
}

/** @param search the name of the search, which only affects the advice in the report */
export function worldReport(
  world: CheckedWorld,
  searched: Searched,
  search?: string,
): CheckedWorldReport {
  const { result, wallSeconds: seconds } = searched
  const goals = decidedGoals(world, searched)
  const liveness =
    goals.find(({ verdict }) => verdict === 'violated') ??
    goals.find(({ verdict }) => verdict === 'inconclusive') ??
    goals[0]
  const properties = [...propertiesOf(world.options, result), ...livenessOf(world, goals)]
  const counterexample = counterexampleOf(result, liveness)
  const findings = [
    {
      violation: faultOf(world, result, properties),
      examined: { count: world.expectedStates ?? 0 },
    },
    doubt(reservation(searched, liveness, search)),
    ...properties.map(evidenceFor),
  ]
  return {
    name: world.name,
    world: world.data,
    ...judge(findings, nothingExercised),
    uniqueStates: result.uniqueStates,
    generatedStates: result.generatedStates,
    depth: result.depth,
    complete: result.complete,
    ...(world.sampled ? { sampled: true } : {}),
    certainty: result.certainty,
    ...(world.expectedStates === undefined ? {} : { expectedStates: world.expectedStates }),
    properties: properties.map(withStatus),
    seconds,
    statesPerSecond: perSecond(result.uniqueStates, seconds),
    ...(liveness ? { liveness } : {}),
    ...(result.symmetry ? { symmetry: result.symmetry } : {}),
    ...(result.reduction ? { reduction: result.reduction } : {}),
    ...(counterexample ? { counterexample } : {}),
  }
}

/** A `sometimes` condition that no state has satisfied is not exercised. */
export function withStatus(property: CheckedProperty): ReportedProperty {
  const { name, kind, held, undecided } = property
  const status = statusOf({
    violation: held || undecided || kind === 'sometimes' ? undefined : name,
    undecided: undecided && name,
    examined: property.examined ?? { count: Number(held) },
  })
  return { ...property, status }
}

export const nothingExercised = 'no property was exercised'

export const evidenceFor = ({ examined }: CheckedProperty): Finding => ({
  examined: examined ?? { count: 0 },
})

/** Why the world is violated, if it is. */
function faultOf(
  { expectedStates, options }: CheckedWorld,
  result: ExplorationResult,
  properties: readonly CheckedProperty[],
): string | undefined {
  const broken = properties.find(
    ({ kind, held, undecided }) => kind !== 'sometimes' && !held && !undecided,
  )
  if (broken) return `${broken.name}: ${broken.message}`
  if (!result.complete) return undefined
  // That no state shows a possibility means something only if all states were seen.
  const unseen = properties.find(({ kind, held }) => kind === 'sometimes' && !held)
  // A protocol's conditions need only be reached in one of its worlds.
  if (unseen && !options.protocol) return `${unseen.name}: no state satisfies it`
  // With symmetry, many states count as one, so the number is smaller than the published one.
  const comparable = expectedStates !== undefined && result.symmetry === undefined
  if (!comparable || expectedStates === result.uniqueStates) return undefined
  return `${result.uniqueStates} states, but the published count is ${expectedStates}`
}

/** Why the search does not prove that the world holds, if it does not. */
function reservation(
  { result, interrupted }: Searched,
  liveness: LivenessResult | undefined,
  search: string | undefined,
): string | undefined {
  const { verdict, bounds, certainty, uniqueStates, endedBy } = result
  if (interrupted) return 'interrupted before the search was complete; no violation so far'
  if (verdict === 'held' && liveness?.verdict !== 'inconclusive') return undefined
  if (liveness?.stepLimit !== undefined)
    return `${liveness.property}: a fair run beyond the bounds neither reached it nor repeated itself in ${pluralize(liveness.stepLimit, 'step')}`
  const seen = `no violation in ${pluralize(uniqueStates, 'state')}`
  const limits = [
    ...(bounds.depth === undefined ? [] : [`${pluralize(bounds.depth, 'event')} in a row`]),
    ...(bounds.states === undefined ? [] : [pluralize(bounds.states, 'state')]),
  ]
  const within = limits.length === 0 ? '' : ` (limit: ${limits.join(' and ')})`
  const otherSearch = search === 'breadth-first' ? ', or try --search depth-first' : ''
  const rest = canProve(certainty)
    ? `and the search is incomplete${endedBy === 'memory' ? `, because it reached its memory limit: give a larger --memory${otherSearch}` : ': raise the limit, or make the world smaller'}`
    : `which proves nothing: ${certaintyText(certainty)}`
  return `${seen}${within}, ${rest}`
}

/** Unless the user has asked for liveness, a goal that the search could not decide is left to the other searches. */
function decidedGoals(
  { goals, asked }: CheckedWorld,
  { liveness }: Searched,
): readonly LivenessResult[] {
  return liveness.filter(({ verdict }) => verdict !== 'inconclusive' || asked || !goals)
}

function livenessOf(
  { goal, goals = [], progress, asked }: CheckedWorld,
  results: readonly LivenessResult[],
): CheckedProperty[] {
  // Liveness can only be decided once all states have been seen.
  if (results.length === 0 && asked)
    return (goal ? [goal] : [...goals, ...(progress ? [{ property: 'progress' }] : [])]).map(
      ({ property: name }) => ({
        name,
        kind: 'liveness',
        held: false,
        undecided: true,
      }),
    )
  return results.map(({ property: name, verdict, violation, states }) => ({
    name,
    kind: 'liveness',
    held: verdict === 'held',
    examined: examined(states, 'state', states === 0 ? 'state that demands it' : undefined),
    ...(verdict === 'inconclusive' && { undecided: true }),
    ...(violation && { steps: violation.path.length, message: violation.message }),
  }))
}

function counterexampleOf(
  { violation }: ExplorationResult,
  liveness: LivenessResult | undefined,
): CounterexampleReport | undefined {
  if (violation) {
    const { path: steps, foundAfter } = violation
    return { ...withoutPath(violation), steps, ...(foundAfter === undefined ? {} : { foundAfter }) }
  }
  const never = liveness?.violation
  if (!never) return undefined
  const { cycle, ...rest } = never
  return { ...withoutPath(rest), steps: rest.path, ...(cycle.length > 0 ? { cycle } : {}) }
}

function withoutPath({
  property,
  message,
  nodes,
}: ExploredViolation): Omit<CounterexampleReport, 'steps'> {
  return { property, message, nodes }
}

function propertiesOf(options: ExploreOptions, result: ExplorationResult): CheckedProperty[] {
  const { violation } = result
  const broken = (name: string) => (violation?.property === name ? violation : undefined)
  const invariants = options.invariants ?? options.protocol?.invariants ?? []
  const names = new Set([
    ...invariants.map(({ property }) => property),
    ...(options.history?.always ?? []).map(({ property }) => property),
    ...(options.history?.settled ?? []).map(({ property }) => property),
    ...(options.settled ?? []).map(({ property }) => property),
    ...(violation ? [violation.property] : []),
  ])
  const states = result.hasChangedState
    ? examined(result.uniqueStates, 'state')
    : examined(0, '', 'change of state')
  const safety = [...names].map((name): CheckedProperty => {
    const found = broken(name)
    if (!found)
      return { name, kind: 'safety', held: true, examined: result.examined?.[name] ?? states }
    const kind = 'isStall' in result && result.isStall ? 'liveness' : 'safety'
    return { name, kind, held: false, steps: found.path.length, message: found.message }
  })
  const possible = result.sometimes.map(
    ({ property: name, depth: steps }): CheckedProperty =>
      steps === undefined
        ? { name, kind: 'sometimes', held: false, ...(result.complete ? {} : { undecided: true }) }
        : { name, kind: 'sometimes', held: true, steps },
  )
  return [...safety, ...possible]
}

export function perSecond(states: number, seconds: number): number {
  return seconds > 0 ? Math.round(states / seconds) : 0
}
