import { Recorder, type Recording } from '@quorate/lab-recorder'
import { formatInteger } from '@quorate/primitives/quantity'
import { diagramOfRun } from '@quorate/simulator/diagram/run-diagram'
import { advanceTo } from '@quorate/simulator/diagram/run-effects'
import {
  Experiment,
  type Plan,
  planOf,
  type Scenario,
  Shrinking,
  sizeText,
} from '@quorate/simulator/experiments'
import { runToEnd } from '@quorate/simulator/run/run-to-end'
import {
  type CaseContext,
  type CaseFailure,
  type CaseResult,
  neverReached,
  nothingChecked,
  type ShownRun,
} from './case-result.ts'
import type { Exercise, SimulationCase } from './exercise.ts'

/** Many times what a correct node needs. Nodes that answer every message with another would run for minutes. */
const maxEvents = 200_000
/** The budget for shrinking, which keeps a failing stage within seconds. */
const maxShrinkEvents = 400_000
const eventsPerSlice = 20_000
/** Of a run that was stopped, the lab gets this many events, from the end. */
const maxRecordedEvents = 1_000

type Failure = Omit<CaseFailure, 'situation'>

/** Simulates one scenario of a stage, with each of its seeds. */
export async function checkSimulationCase(
  { situation, reaches, scenario, seeds }: SimulationCase,
  context: CaseContext,
): Promise<CaseResult> {
  const { exercise, job, onRun } = context
  let isReached = false
  for (let seed = 1; seed <= seeds && !job.signal.aborted; seed++) {
    const plan = planOf({ ...scenario, protocol: exercise.protocol, seed })
    const experiment = new Experiment(plan, { collectEvidence: true })
    onRun((problem) => {
      const beforeLoop = new Experiment(plan)
      advanceTo(beforeLoop, experiment.world.trace.current)
      return { situation, ...problem, run: shownRun(beforeLoop, exercise) }
    })
    await runToEnd(experiment, job, maxEvents)
    if (job.signal.aborted) break
    const failure = await failureOf(experiment, context)
    if (failure) return { kind: 'failed', situation, ...failure }
    const evidence = experiment.evidence?.report() ?? []
    isReached ||= evidence.some(({ name, reached }) => name === reaches && reached)
    if (seed === seeds && !isReached) {
      const run = shownRun(experiment, exercise)
      return { kind: 'failed', situation, message: neverReached(reaches), run }
    }
  }
  return { kind: 'passed', ...nothingChecked, runs: seeds }
}

async function failureOf(
  experiment: Experiment,
  context: CaseContext,
): Promise<Failure | undefined> {
  const { backlog, trace } = experiment.world
  if (!experiment.isOver || backlog.storm) {
    const message = `the run was stopped after ${formatInteger(backlog.storm ? trace.length : maxEvents)} events. Look for messages that cause each other without end, or for a timer that is far too short`
    return { message, run: shownRun(experiment, context.exercise) }
  }
  const { verdict, because = '', properties } = experiment.report(0)
  if (verdict === 'held') return undefined
  const violated = properties.filter(({ witness }) => witness)
  const unsafe = violated.find(({ kind }) => kind === 'safety')
  const shrunk = unsafe && (await shrunkFailure(experiment.plan.scenario, context))
  if (shrunk) return shrunk
  // A liveness violation is not shrunk: the smallest run without progress shows nothing.
  const failed = unsafe ?? violated[0] ?? properties.find(({ held }) => !held)
  return {
    ...(failed && { property: failed.name }),
    message: failed?.witness?.message ?? failed?.undecided ?? because,
    run: shownRun(experiment, context.exercise),
  }
}

async function shrunkFailure(
  given: Scenario,
  { exercise, job }: CaseContext,
): Promise<Failure | undefined> {
  const shrinking = new Shrinking(given, { maxEvents: maxShrinkEvents })
  await job.inSlices(
    () => shrinking.advance(eventsPerSlice),
    () => 'shrinking the failing run',
  )
  if (shrinking.result === undefined) return undefined
  const { scenario, property, because, to } = shrinking.result
  return {
    property,
    message: because.replace(`${property}: `, ''),
    shrunkTo: sizeText(to),
    run: shownRun(new Experiment(planOf(scenario)).complete(), exercise),
  }
}

function shownRun(experiment: Experiment, { describeNode }: Exercise): ShownRun {
  const { plan, world: simulator, isOver } = experiment
  const nodes = simulator.correct()
  return {
    // An exercise describes the final states in its own words.
    diagram: { ...diagramOfRun(experiment), finalStates: [] },
    finalStates: simulator.hosts.map(({ self }) => {
      const node = nodes.get(self)
      return `node ${self}: ${node ? describeNode(node) : 'down'}`
    }),
    // The lab would never finish a run that had to be stopped.
    replay:
      isOver && !simulator.backlog.storm
        ? { kind: 'run', scenario: plan.scenario }
        : { kind: 'recording', record: () => recordedEnd(plan, simulator.trace.length) },
  }
}

function recordedEnd(plan: Plan, events: number): Recording {
  const recorder = new Recorder(plan, { eventsInWindow: events + 1 })
  if (events > maxRecordedEvents) recorder.skip(events - maxRecordedEvents)
  recorder.advance(events - recorder.experiment.world.trace.length)
  const recording = recorder.takeWindow()
  const { toMicros: endMicros } = recording
  const verdict = {
    property: 'the stage',
    status: 'violated',
    detail: 'the run would not have ended, and was stopped here',
    atMicros: endMicros,
    events: [events - 1],
    moments: [endMicros],
  } as const
  return { ...recording, isOver: true, endMicros, verdicts: [verdict] }
}
