import { livenessPropertiesOf } from '@quorate/model-checker/liveness/progress'
import { maxExamined } from '@quorate/model-checker/world/history'
import { type Unexercised, unexercisedIn } from '@quorate/properties/specification/declared-checks'
import { goalsOf } from '@quorate/properties/specification/goals'
import {
  ifUnexercised,
  promisesResults,
  standardPropertiesOf,
} from '@quorate/properties/standard-properties'
import type { Evidence } from '@quorate/protocol-api'
import { chainStateOf } from '@quorate/protocol-api/contract/chain-state'
import type { CheckWorld } from '@quorate/protocol-api/contract/check-world'
import { checkedName } from '@quorate/protocol-api/contract/checked-name'
import { witnesses } from '@quorate/protocol-api/contract/evidence'
import { compareExamined, examined } from '@quorate/protocol-api/contract/verdict'
import type { CheckSubject } from './check-subject.ts'
import { commandKindsIn } from './not-covered.ts'
import type { DeepOutcome } from './random-searches.ts'
import type { SearchedWorld } from './search-world.ts'
import { type SimulationsOutcome, simulatedProperties } from './simulations/simulations-report.ts'
import {
  type CheckedProperty,
  type CheckedWorldReport,
  type ReportedProperty,
  withStatus,
} from './world-report.ts'

/** The evidence that a check of a chain with a state needs. */
const appliedTransaction = 'an applied transaction'

/**
 * Each property once, with the finding that tells the most. The protocol's standard properties are all there, even
 * those that no world has checked.
 * @param worlds those of the deep search too
 */
export function mergedProperties(
  { protocol, worlds: planned, deep: search }: CheckSubject,
  worlds: readonly CheckedWorldReport[],
  deep: DeepOutcome | undefined,
  simulations: SimulationsOutcome | undefined,
): ReportedProperty[] {
  const results = deep?.trials.map(({ result }) => result) ?? []
  const goals = protocol ? livenessPropertiesOf(protocol) : []
  const ofTrials = maxExamined(results.flatMap((result) => Object.entries(result.examined ?? {})))
  const isSelection = planned.every(({ data }) => (data as CheckWorld).properties)
  // A declared goal is decided in the worlds themselves.
  const declared = protocol ? goalsOf(protocol).map(({ property }) => property) : []
  if (protocol && promisesResults(protocol)) declared.push('progress')
  const isAsked = (name: string) =>
    search?.inputs.liveness && !protocol?.eventually && !declared.includes(name)
  const safety = protocol
    ? standardPropertiesOf(protocol).flatMap(({ kind, name }) =>
        kind === 'safety' ? checkedName(protocol, name) : [],
      )
    : []
  const all = [
    ...worlds.flatMap(({ properties, complete }) =>
      properties.map((one) =>
        complete || !one.held || one.kind === 'sometimes'
          ? one
          : { ...one, searched: true as const },
      ),
    ),
    ...results
      .flatMap(({ sometimes }) => sometimes)
      .flatMap(({ property: name, depth: steps }) =>
        steps === undefined ? [] : ({ name, kind: 'sometimes', held: true, steps } as const),
      ),
    ...[...safety, ...goals]
      .filter((name) => !isSelection || ofTrials[name])
      .map((name): CheckedProperty => {
        const kind = goals.includes(name) ? 'liveness' : 'safety'
        const ofStandard = deep
          ? `fair run with progress${isAsked(name) ? '' : ' (see --liveness)'}`
          : 'random run that tests it'
        const noFairRun = declared.includes(name) ? 'state that demands it' : ofStandard
        const none = kind === 'safety' ? 'world that checks it' : noFairRun
        const isOpen = isAsked(name) && kind === 'liveness' && !ofTrials[name]
        const found = ofTrials[name] ?? examined(0, '', none)
        return {
          name,
          kind,
          held: !isOpen,
          searched: true,
          examined: found,
          ...(isOpen && { undecided: true }),
        }
      }),
    ...(protocol && simulations ? simulatedProperties(protocol, simulations) : []),
  ]
  const byName = new Map<string, CheckedProperty>()
  for (const one of all) {
    const known = byName.get(one.name)
    const lead = known ? rankOf(one) - rankOf(known) || compareEvidence(one, known) : 1
    if (lead > 0) byName.set(one.name, one)
  }
  const progress = byName.get('progress')
  if (progress && protocol && promisesResults(protocol))
    byName.set('progress', withOtherEngines(progress, all))
  // A world has one transaction, so the simulations are the stronger evidence for an invariant of a chain's state.
  for (const { property } of protocol && chainStateOf(protocol) ? protocol.invariants : []) {
    const lead = byName.get(property)
    if (lead) byName.set(property, withOtherEngines(lead, all))
  }
  return [...byName.values()].map(withStatus)
}

/** Each engine checks such a property with other clients and faults, so the report names what each has examined. */
function withOtherEngines(lead: CheckedProperty, all: readonly CheckedProperty[]): CheckedProperty {
  if (!lead.held || !lead.examined) return lead
  const others = [
    ['the deep search', ranks.searched],
    ['the simulations', ranks.simulated],
  ] as const
  const texts = others.flatMap(([engine, rank]) => {
    const [most] = all
      .filter((one) => one.name === lead.name && rankOf(one) === rank && rank < rankOf(lead))
      .sort((left, right) => compareEvidence(right, left))
    return most ? `${most.examined?.text} in ${engine}` : []
  })
  if (texts.length === 0) return lead
  const text = `${lead.examined.text}; also ${texts.join(' and ')}`
  return { ...lead, examined: { ...lead.examined, text } }
}

const ranks = { simulated: 1, searched: 2, explored: 3 }

const countOf = ({ examined }: CheckedProperty) => examined?.count ?? 0

function compareEvidence(left: CheckedProperty, right: CheckedProperty): number {
  const nothing = examined(0, 'case')
  return compareExamined(left.examined ?? nothing, right.examined ?? nothing)
}

/** A property holds if it holds in every world, and is possible if any world shows it. A proof beats a sample. */
function rankOf(property: CheckedProperty): number {
  const { kind, held, undecided, searched, simulated } = property
  if (undecided) return 4
  if (kind === 'sometimes') return held ? 5 : 0
  if (!held) return 5
  return countOf(property) === 0
    ? 0
    : simulated
      ? ranks.simulated
      : searched
        ? ranks.searched
        : ranks.explored
}

export function evidenceOf(
  { protocol }: CheckSubject,
  searched: readonly SearchedWorld[],
  properties: readonly CheckedProperty[],
  deep: DeepOutcome | undefined,
  simulations: SimulationsOutcome | undefined,
): Evidence[] {
  if (!protocol) return []
  // A log's worlds without writes check other things.
  const hasWrites = searched.some(
    ({ world }) =>
      (world.data as CheckWorld).commands?.some(({ write }) => write !== undefined) ||
      (world.data as CheckWorld).clients?.length,
  )
  const mustDecide = protocol.shape === 'log' ? hasWrites : protocol.shape !== 'none'
  const results = [...searched.map((one) => one.searched), ...(deep?.trials ?? [])]
  const sampled = [
    ...(deep?.trials.map(({ result }) => result) ?? []),
    ...(simulations?.batches ?? []),
  ].flatMap(({ evidence }) => evidence)
  const isReached = (name: string) => sampled.some((one) => one.name === name && one.reached)
  const reached = results.some(({ result }) => result.hasDecided) || isReached(witnesses.decision)
  const isApplied = () => hasAppliedTransaction(searched, properties, simulations)
  return [
    ...(chainStateOf(protocol) ? [{ name: appliedTransaction, reached: isApplied() }] : []),
    ...(mustDecide ? [{ name: witnesses.decision, reached }] : []),
    ...Object.values(witnesses)
      .filter((name) => name !== witnesses.decision && sampled.some((one) => one.name === name))
      .map((name) => ({ name, reached: isReached(name) })),
    ...properties
      .filter(({ kind }) => kind === 'sometimes')
      .map(({ name, held }) => ({ name, reached: held || isReached(name) })),
  ]
}

function hasAppliedTransaction(
  searched: readonly SearchedWorld[],
  properties: readonly CheckedProperty[],
  simulations: SimulationsOutcome | undefined,
): boolean {
  if (simulations?.batches.some(({ transactions }) => transactions.applied > 0)) return true
  const receipts = properties.find(({ name }) => name === 'receipts are valid')
  if (receipts) return Boolean(receipts.examined?.count)
  // The user has chosen other properties. A derived world submits only a transaction that is valid at genesis.
  return searched.some(({ world }) => (world.data as CheckWorld).commands?.length)
}

/** What the protocol declares, and no search has exercised. */
export function unexercisedBy(
  { protocol }: CheckSubject,
  searched: readonly SearchedWorld[],
  properties: readonly CheckedProperty[],
  deep: DeepOutcome | undefined,
  simulations: SimulationsOutcome | undefined,
): Unexercised[] {
  if (!protocol) return []
  const batches = simulations?.batches ?? []
  const sentKinds = [
    ...commandKindsIn(searched.map(({ world, searched: { result } }) => ({ world, result }))),
    ...(deep?.trials ?? []).flatMap(({ result }) => result.commandKinds ?? []),
    ...batches.flatMap(({ commandKinds }) => commandKinds),
  ]
  // The report lists a checker only if a simulation has exercised it.
  const simulated = new Map(
    batches.flatMap(({ examined }) => examined).map((one) => [one.name, one]),
  )
  const unlisted = [...simulated.values()]
    .filter(({ name }) => !properties.some((one) => one.name === name))
    .map((one) => ({ name: one.name, examined: one }))
  return unexercisedIn(protocol, [...properties, ...unlisted], sentKinds)
}

/** Properties of decisions hold trivially if there is none. */
export function vacuity(
  { protocol }: CheckSubject,
  evidence: readonly Evidence[],
): string | undefined {
  const isMissing = (name: string) => evidence.some((one) => one.name === name && !one.reached)
  const unreached = protocol?.sometimes?.find(({ property }) => isMissing(property))
  if (isMissing(appliedTransaction) && !isMissing(witnesses.decision))
    return "no transaction was applied to the state: list some that the rule apply accepts in the chain's member transactions, or submit one in a world"
  if (!isMissing(witnesses.decision))
    return (
      unreached &&
      `no state satisfies '${unreached.property}', which the protocol declares in sometimes`
    )
  return `${ifUnexercised[protocol?.shape ?? 'none']}, or allow more ${protocol?.family === 'proof-of-work' ? '--blocks' : '--timeouts'}`
}
