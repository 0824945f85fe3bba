import { trialsOf } from '@quorate/model-checker/deep/trials'
import type { NodeId, Protocol } from '@quorate/protocol-api'
import {
  type Counterexample,
  explore,
  replayCounterexample,
  type Step,
} from 'quorate/model-checker'
import { check, prepareCheck } from '../check.ts'
import type { CheckReport } from '../check-report.ts'
import { searchOf, type TrialTask } from '../trial-task.ts'
import type { Observer, Source } from './observer.ts'
import { defineProbe, stallAfterCrash, violationAfterFault } from './probe-protocol.ts'
import type { Declaration } from './random-declaration.ts'
import { requiredOfDeepSearch, requiredOfModelChecker } from './required-occurrences.ts'
import { userSettings } from './user-settings.ts'

const statesPerWorld = 300
const statesPerQuietWorld = 3_000
const stepsPerTrial = 600
const minTrials = 12
/** The trials go on up to this number while a declared fault has not occurred. */
const maxTrials = 80
const trialsPerViolation = 4

const violations = [violationAfterFault(1), stallAfterCrash]

export type Found = Pick<Counterexample, 'property' | 'steps'> & { readonly world: object }

export const searchSource = (name: string): Source => ({
  name,
  knowsUserSettings: true,
  // In a world, a clock jumps at most once.
  maxJumpsSince: () => 1,
})

/** Observes the exhaustive search of the derived worlds, and returns the declared sizes and faults that never occurred. */
export async function observeModelChecker(declaration: Declaration, observer: Observer) {
  const source = searchSource('the model checker')
  // Only the search of a quiet probe gets far enough to deliver a duplicate.
  for (const isQuiet of [false, true]) {
    const probe = defineProbe(declaration, observer, { isQuiet })
    const { subject } = await prepareCheck(
      probe,
      exhaustive(declaration, isQuiet ? statesPerQuietWorld : statesPerWorld),
      () => {},
    )
    for (const { data, options } of subject.worlds)
      await observer.during({ ...source, example: data }, () => explore(options))
  }
  const occurred = observer.occurredIn(source.name)
  return requiredOfModelChecker(declaration).filter((one) => !occurred.has(one))
}

/** Observes the deep search, and returns the declared sizes and faults that never occurred. */
export async function observeDeepSearch(declaration: Declaration, observer: Observer) {
  const source = searchSource('the deep search')
  const probe = defineProbe(declaration, observer, {})
  const required = requiredOfDeepSearch(declaration)
  const missing = () => required.filter((one) => !observer.occurredIn(source.name).has(one))
  let count = 0
  for (const trial of await trialsFor(declaration, probe, maxTrials)) {
    await observer.during({ ...source, example: trial.world }, () => resultOf(trial))
    if (++count >= minTrials && missing().length === 0) break
  }
  return missing()
}

/** Observes the counterexamples of both searches, which the deep search has shortened. Returns their number. */
export async function observeCounterexamples(declaration: Declaration, observer: Observer) {
  let total = 0
  for (const violation of violations) {
    const probe = defineProbe(declaration, observer, violation)
    const found = counterexamplesIn(await check(probe, exhaustive(declaration)))
    for (const trial of await trialsFor(declaration, probe, trialsPerViolation)) {
      const one = counterexampleOf(trial)
      if (one) found.push(one)
    }
    for (const one of found) await observeCounterexample(observer, probe, one)
    total += found.length
  }
  return total
}

/** Options for the model checker alone. With a named `search`, the user's size would leave only one world. */
export function exhaustive(declaration: Declaration, states = statesPerWorld) {
  const { seed: _, ...settings } = userSettings(declaration)
  return { ...settings, steps: 0, states }
}

export async function trialsFor(
  declaration: Declaration,
  probe: Protocol,
  count: number,
  steps = stepsPerTrial,
) {
  const { subject } = await prepareCheck(probe, userSettings(declaration), () => {})
  if (!subject.deep) throw new Error('the probe has no deep search')
  const trials: TrialTask[] = []
  for (const trial of trialsOf({ ...subject.deep.inputs, seed: 1 }))
    if (trials.push({ ...trial, protocol: probe.name, steps }) === count) break
  return trials
}

function resultOf(trial: TrialTask) {
  const search = searchOf(trial)
  while (search.advance(stepsPerTrial));
  return search.result()
}

export function counterexamplesIn({ worlds }: CheckReport): Found[] {
  return worlds.flatMap(({ world, counterexample }) =>
    counterexample ? [{ world, ...counterexample }] : [],
  )
}

export function counterexampleOf(trial: TrialTask): Found | undefined {
  const { violation } = resultOf(trial)
  return violation && { world: trial.world, property: violation.property, steps: violation.path }
}

export function observeCounterexample(observer: Observer, { name }: Protocol, found: Found) {
  const { world, property, steps } = found
  const source = { ...searchSource('counterexamples'), example: { world, property, steps } }
  return observer.during(source, () => {
    const replay = replayCounterexample({ ...found, protocol: name } as Counterexample)
    const { nodes: size, twins = [], attackers = [] } = replay.options
    const byzantine = [...twins, ...attackers].map(({ node }) => node)
    observeLosses(observer, steps, byzantine)
    const up = replay.continuation?.steps.at(-1)?.nodes
    const nodes = Array.from({ length: size }, (_, id) => id)
    const down = nodes.filter((id) => up?.has(id) === false)
    observer.stayedDown({ nodes, byzantine }, down)
  })
}

function observeLosses(observer: Observer, steps: readonly Step[], byzantine: readonly NodeId[]) {
  const down = new Set<NodeId>()
  for (const step of steps) {
    if (step.kind === 'crash') down.add(step.node)
    else if (step.kind === 'restart') down.delete(step.node)
    if (step.kind !== 'lose' || down.has(step.to)) continue
    if (byzantine.includes(step.from) || byzantine.includes(step.to)) continue
    if (!step.withSender) observer.lost()
    else if (down.has(step.from)) observer.lostWithSender()
    else observer.depart('a message is lost with a sender that is up')
  }
}
