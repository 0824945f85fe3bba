import { ImpossibleOpening } from '@quorate/model-checker'
import { pluralize } from '@quorate/primitives/quantity'
import { UsageError } from '@quorate/primitives/usage-error'
import type { CheckWorld } from '@quorate/protocol-api'
import { foundCounterexample } from '@quorate/protocol-checker/check-counterexample'
import { checkReport } from '@quorate/protocol-checker/check-report'
import { type CheckedWorld, protocolSubject } from '@quorate/protocol-checker/check-subject'
import { searchChoice } from '@quorate/protocol-checker/search-choice'
import { searchWorld } from '@quorate/protocol-checker/search-world'
import {
  type CaseContext,
  type CaseResult,
  neverReached,
  nothingChecked,
  type Problem,
} from './case-result.ts'
import type { WorldCase } from './exercise.ts'
import { hostCluster, MonitoredRun, problemFrom, problemOf } from './monitored-run.ts'
import { playScript, settle } from './play-script.ts'
import { failureOfRun } from './show-monitored-run.ts'

/** A correct node that sends more messages than necessary can have far more states, and a stage must still end soon. */
const defaultMaxStates = 300_000

/** Model-checks one world of a stage. */
export async function checkWorldCase(
  given: WorldCase,
  context: CaseContext,
  maxStates = defaultMaxStates,
): Promise<CaseResult> {
  const { situation, world } = given
  const { exercise, onRun } = context
  // The model checker keeps no steps of an opening, so it is first played in a run that does.
  const run = new MonitoredRun(exercise, hostCluster(exercise.protocol, world))
  onRun((problem) => failureOfRun(run, situation, problem))
  const inOpening = problemOf(() => {
    run.start()
    if (typeof world.opening === 'object') playScript(run, world.opening)
  })
  if (inOpening) return failed(run, situation, inOpening)
  try {
    return await explored(given, context, run, maxStates)
  } catch (error) {
    if (!(error instanceof UsageError && error.cause instanceof ImpossibleOpening))
      return failed(run, situation, problemFrom(error))
    const message = `your nodes got into this situation once, but not again, because ${error.cause.reason}. Look for Date, Math.random or state outside the declared fields`
    return failed(run, situation, { message })
  }
}

function failed(run: MonitoredRun, situation: string, problem: Problem): CaseResult {
  return { kind: 'failed', ...failureOfRun(run, situation, problem) }
}

/** @param run has played the opening */
async function explored(
  { situation, reaches, world: given }: WorldCase,
  { exercise: { protocol }, job }: CaseContext,
  run: MonitoredRun,
  maxStates: number,
): Promise<CaseResult> {
  const subject = protocolSubject(protocol, {
    world: { ...given, name: situation, bounds: { ...given.bounds, states: maxStates } },
    isCustom: false,
    change: (world) => world,
    liveness: false,
  })
  const world = subject.worlds[0] as CheckedWorld
  const choice = searchChoice({ search: 'breadth-first' })
  const searched = await searchWorld(protocol, world, choice, job)
  const { violation, sometimes, uniqueStates, complete } = searched.result
  if (violation) {
    const { property, message, path } = violation
    const outcome = { searched: [{ world, searched }], skipped: [] }
    const found =
      path.length > 0 && foundCounterexample(checkReport(subject, choice, outcome, false))
    if (!found) return failed(run, situation, { property, message })
    const onPath = problemOf(() => {
      for (const step of path) run.takeIfPossible(step)
    })
    const shown = { diagram: found.diagram(), finalStates: [], replay: found.replay }
    return { kind: 'failed', situation, ...onPath, property, message, run: shown }
  }
  if (!sometimes.some(({ property, depth }) => property === reaches && depth !== undefined)) {
    const problem = problemOf(() => playToEnd(run, given))
    if (problem || complete) return failed(run, situation, problem ?? unreached(reaches, given))
    const because = `the stage expects that ${reaches}, but the search reached its limit of ${pluralize(maxStates, 'state')} first. Send fewer messages. The situation: ${situation}`
    return { kind: 'inconclusive', because }
  }
  const incompleteWorlds = complete ? 0 : 1
  const rules = [...run.appliedRules]
  return { kind: 'passed', ...nothingChecked, rules, states: uniqueStates, incompleteWorlds }
}

function unreached(condition: string, { atMost = {} }: Omit<CheckWorld, 'name'>): Problem {
  const limits = Object.entries(atMost).map(
    ([field, max]) => `The search skips states in which ${field} is above ${max}`,
  )
  const never = `${neverReached(condition)}, in any order of events`
  return { message: [never, ...limits, 'One of these runs is drawn below'].join('. ') }
}

/** Plays one run of a world without faults: every message arrives, then the commands, and then the timeouts. */
function playToEnd(run: MonitoredRun, { bounds = {}, only = [] }: Omit<CheckWorld, 'name'>): void {
  const { world, commands } = run.cluster.setup
  settle(run, 'all', false)
  for (const [index, { node = 0 }] of commands.entries()) {
    if (run.submitted.has(index) || !run.nodes.has(node)) continue
    run.submit(node, index)
    settle(run, 'all', false)
  }
  const { timeouts = 0 } = bounds
  // A timeout would probably take a node out of the states to which the world restricts it.
  const free = world.nodes.filter((id) => !only.some(({ nodes }) => nodes?.includes(id)))
  for (const timer of world.timers) {
    const count = Number(typeof timeouts === 'object' ? timeouts[timer] : timeouts)
    for (let fired = 0; fired < count; fired++) {
      const node = free.find((id) => run.timersOf(id).includes(timer))
      if (node === undefined) break
      run.fire(node, timer)
      settle(run, 'all', false)
    }
  }
}
