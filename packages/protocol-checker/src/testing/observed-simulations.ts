import type { NodeId, Protocol } from '@quorate/protocol-api'
import {
  Experiment,
  planOf,
  type Scenario,
  ScenarioError,
  shrink,
} from '@quorate/simulator/experiments'
import type { Trace, TraceEvent } from '@quorate/simulator/simulation/trace'
import { check } from '../check.ts'
import { AimedRuns } from '../simulations/aimed-runs.ts'
import { drawScenario } from '../simulations/scenarios.ts'
import { SeenFaults } from '../simulations/seen-faults.ts'
import type { Observer, Source } from './observer.ts'
import {
  defineProbe,
  lateViolation,
  stallAfterCrash,
  trivialGoal,
  violationAfterFault,
} from './probe-protocol.ts'
import type { Declaration } from './random-declaration.ts'
import { checkReportedAsTried } from './reported-faults.ts'
import { requiredOfSimulations } from './required-occurrences.ts'
import { userSettings } from './user-settings.ts'

/** Chaos has triggered faults from the eleventh run on. */
const minRuns = 30
/** The runs go on up to this number while a declared fault has not occurred. */
const maxRuns = 150
const shrunkRunsPerViolation = 2
const shrinkEvents = 15_000

const networkFaults = ['partition', 'cut', 'isolate', 'loss', 'delay']

/** Observes the simulations of a check, and returns the declared sizes and faults that never occurred. */
export async function observeSimulations(declaration: Declaration, observer: Observer) {
  const source = { name: 'simulations', knowsUserSettings: true }
  const probe = defineProbe(declaration, observer, trivialGoal)
  const required = requiredOfSimulations(declaration)
  const missing = () => required.filter((one) => !observer.occurredIn(source.name).has(one))
  const aimed = new AimedRuns({ protocol: probe.name, ...userSettings(declaration) }).scenarios(0)
  const seen = new SeenFaults()
  for (let index = 0; index < (missing().length > 0 ? maxRuns : minRuns); index++)
    for (const scenario of [drawn(declaration, probe, index), aimed.next().value])
      if (scenario) await observeRun(observer, source, scenario, true, seen)
  await checkReportedAsTried(declaration, observer, source, seen.kinds)
  return missing()
}

/** Shrinks failing simulations, observes the shrunk runs, and returns their number. */
export async function observeShrunkRuns(declaration: Declaration, observer: Observer) {
  const source = { name: 'shrunk simulations', knowsUserSettings: false }
  let total = 0
  for (const violation of [violationAfterFault(8), stallAfterCrash]) {
    const probe = defineProbe(declaration, observer, violation)
    // The latest runs come first, since they have the most kinds of faults.
    for (let index = minRuns, count = 0; index > 10 && count < shrunkRunsPerViolation; index--) {
      const scenario = drawn(declaration, probe, index)
      const shrunk = scenario && shrink(scenario, { maxEvents: shrinkEvents })
      if (!shrunk) continue
      await observeRun(observer, source, shrunk.scenario, violation === stallAfterCrash)
      count += 1
      total += 1
    }
  }
  return total
}

/** Observes the shrunk run that a whole check reports. Only a check knows which settings are the user's. */
export async function observeReportedRun(declaration: Declaration, observer: Observer) {
  const source = { name: 'the reported run', knowsUserSettings: true }
  const probe = defineProbe(declaration, observer, lateViolation)
  const options = { ...userSettings(declaration), threads: 1, states: 50, steps: 1_000_000 }
  const shrunk = (await check(probe, options)).simulations?.failure?.shrunk
  if (shrunk) await observeRun(observer, source, shrunk.scenario, false)
  return shrunk
}

/** Returns undefined for a scenario that is refused. A check skips such a scenario too. */
function drawn(declaration: Declaration, { name }: Protocol, index: number): Scenario | undefined {
  try {
    const scenario = drawScenario({ protocol: name, ...userSettings(declaration) }, index)
    return planOf(scenario) && scenario
  } catch (error) {
    if (error instanceof ScenarioError) return undefined
    throw error
  }
}

function observeRun(
  observer: Observer,
  source: Source,
  scenario: Scenario,
  demandsProgress: boolean,
  seen?: SeenFaults,
): Promise<void> {
  let trace: Trace | undefined
  const eventsSoFar = () =>
    Array.from({ length: trace?.length ?? 0 }, (_, i) => (trace as Trace).at(i))
  // Any fault in the trace may be a clock jump.
  const maxJumpsSince = (sinceMicros: number) =>
    eventsSoFar().filter(({ kind, timeMicros }) => kind === 'fault' && timeMicros >= sinceMicros)
      .length
  return observer.during({ ...source, maxJumpsSince, example: scenario }, () => {
    const plan = planOf(scenario)
    const experiment = new Experiment(plan, {
      recordTrace: true,
      recordCauses: true,
      collectEvidence: seen !== undefined,
      onTaken({ from, leavesMicros, arrivesMicros, lostBecause }) {
        if (lostBecause === 'not lost' && !plan.byzantine.has(from))
          observer.delayed(arrivesMicros - leavesMicros, plan.parameters.delayBoundMicros as number)
      },
    })
    trace = experiment.world.trace
    seen?.watch(experiment)
    experiment.complete()
    seen?.add(experiment)
    const events = eventsSoFar()
    const nodes = Array.from({ length: plan.nodes }, (_, id) => id)
    const byzantine = [...plan.byzantine.keys()]
    const down = observeLosses(
      observer,
      events,
      nodes.filter((id) => !byzantine.includes(id)),
    )
    const { injected } = experiment.faults
    const hasStalled = experiment
      .properties()
      .some(({ kind, witness }) => kind === 'liveness' && witness)
    // A run may end before a restart that is due. That node has not stayed down, unless the run reports a stall.
    const isDueToRestart = (id: NodeId) =>
      injected.findLast(({ action, nodes }) => action.kind === 'crash' && nodes.includes(id))
        ?.forMicros !== undefined
    if (demandsProgress)
      observer.stayedDown(
        { nodes, byzantine },
        down.filter((id) => hasStalled || !isDueToRestart(id)),
      )
    for (const { action, atMicros, forMicros } of injected)
      if (networkFaults.includes(action.kind))
        observer.outage(forMicros ?? experiment.world.nowMicros - atMicros)
    if (hasStalled) {
      const crashMicros = events.find(({ kind }) => kind === 'crash')?.timeMicros ?? 0
      observer.gaveUpAfter(experiment.world.nowMicros - crashMicros)
    }
  })
}

/** Tells the observer why messages between correct nodes were lost. Returns the nodes that are down at the end. */
function observeLosses(
  observer: Observer,
  events: readonly TraceEvent[],
  correct: readonly NodeId[],
): NodeId[] {
  const down = new Set<NodeId>()
  for (const { kind, node, peer } of events) {
    if (kind === 'crash') down.add(node)
    else if (kind === 'restart') down.delete(node)
    else if (kind === 'lost' && correct.includes(node) && correct.includes(peer) && !down.has(node))
      if (down.has(peer)) observer.lostWithSender()
      else observer.lost()
  }
  return [...down]
}
