import { diagramOfRun } from '@quorate/core/diagram'
import {
  Experiment,
  formatInteger,
  planOf,
  type Scenario,
  Shrinking,
  sizeText,
} from '@quorate/core/experiments'
import type { Job } from '../job.ts'
import { runToEnd } from '../run/run-to-end.ts'
import { type CaseFailure, type CaseResult, neverReached } from './case-result.ts'
import type { SimulationCase } from './exercise.ts'

/** Many times what a correct node needs. Nodes that answer every message with another would run for minutes. */
const maxEvents = 200_000
/** The budget for shrinking, which keeps a failing stage within seconds. */
const maxShrinkEvents = 400_000
const eventsPerSlice = 20_000

type Failure = Omit<CaseFailure, 'situation'>

/** Simulates one scenario of a stage, with each of its seeds. */
export async function checkSimulationCase(
  protocol: string,
  { situation, reaches, scenario, seeds }: SimulationCase,
  job: Job,
): Promise<CaseResult> {
  let isReached = false
  for (let seed = 1; seed <= seeds && !job.signal.aborted; seed++) {
    const plan = planOf({ ...scenario, protocol, seed })
    const experiment = new Experiment(plan, { collectEvidence: true })
    await runToEnd(experiment, job, maxEvents)
    const failure = await failureOf(experiment, job)
    if (failure) return { kind: 'failed', situation, ...failure }
    const evidence = experiment.evidence?.report() ?? []
    isReached ||= evidence.some(({ name, reached }) => name === reaches && reached)
    if (seed === seeds && !isReached)
      return { kind: 'failed', situation, message: neverReached(reaches), ...endOf(experiment) }
  }
  return { kind: 'passed', runs: seeds, states: 0, incompleteWorlds: 0 }
}

async function failureOf(experiment: Experiment, job: Job): Promise<Failure | undefined> {
  if (!experiment.isOver) {
    const message = `the run was stopped after ${formatInteger(maxEvents)} events. Look for messages that cause each other without end, or for a timer that is far too short`
    return { message, ...endOf(experiment) }
  }
  const { verdict, because = '', properties } = experiment.report(0)
  if (verdict === 'held') return undefined
  const violated = properties.filter(({ witness }) => witness)
  const unsafe = violated.find(({ kind }) => kind === 'safety')
  const shrunk = unsafe && (await shrunkFailure(experiment.plan.scenario, job))
  if (shrunk) return shrunk
  // A liveness violation is not shrunk: the smallest run without progress shows nothing.
  const failed = unsafe ?? violated[0] ?? properties.find(({ held }) => !held)
  return {
    ...(failed && { property: failed.name }),
    message: failed?.witness?.message ?? failed?.undecided ?? because,
    ...endOf(experiment),
  }
}

async function shrunkFailure(given: Scenario, job: Job): Promise<Failure | undefined> {
  const shrinking = new Shrinking(given, { maxEvents: maxShrinkEvents })
  await job.inSlices(
    () => shrinking.advance(eventsPerSlice),
    () => 'shrinking the failing run',
  )
  if (shrinking.result === undefined) return undefined
  const { scenario, property, because, to } = shrinking.result
  const experiment = new Experiment(planOf(scenario)).complete()
  return {
    property,
    message: because.replace(`${property}: `, ''),
    shrunkTo: sizeText(to),
    ...endOf(experiment),
    // An exercise describes the final states in its own words.
    diagram: { ...diagramOfRun(experiment), finalStates: [] },
  }
}

function endOf({ plan, world }: Experiment): Pick<Failure, 'finalNodes' | 'replay'> {
  return {
    finalNodes: world.correct(),
    replay: { kind: 'run', scenario: plan.scenario },
  }
}
