import type { Step } from '@quorate/model-checker'
import { pluralize } from '@quorate/primitives/quantity'
import { Random } from '@quorate/primitives/random'
import type { NodeId } from '@quorate/protocol-api'
import { type CaseContext, type CaseResult, nothingChecked, type Problem } from './case-result.ts'
import type { RandomWalkCase } from './exercise.ts'
import { hostCluster, MonitoredRun, problemOf } from './monitored-run.ts'
import { failureOfRun } from './show-monitored-run.ts'

interface Failed {
  readonly run: MonitoredRun
  readonly problem: Problem
}

/** Plays events in a new run. Returns the run if it fails. */
type Attempt = (play: (run: MonitoredRun) => void) => Failed | undefined

/** Checks each step of random runs against the rules, which finds the situations that no script has. */
export async function checkRandomWalkCase(
  given: RandomWalkCase,
  { exercise, job, onRun }: CaseContext,
): Promise<CaseResult> {
  const { situation, walks, stepsPerWalk } = given
  const cluster = hostCluster(exercise.protocol, given)
  const rules = new Set<string>()
  const attempt: Attempt = (play) => {
    const run = new MonitoredRun(exercise, cluster)
    onRun((problem) => failureOfRun(run, situation, problem))
    const problem = problemOf(() => {
      run.start()
      play(run)
    })
    for (const rule of run.appliedRules) rules.add(rule)
    return problem && { run, problem }
  }
  let seed = 0
  let failed: Failed | undefined
  await job.inSlices(
    () => {
      seed += 1
      failed = attempt((run) => walk(run, new Random(seed), stepsPerWalk))
      return failed !== undefined || seed === walks
    },
    () => `random run ${seed} of ${walks}`,
  )
  if (!failed) return { kind: 'passed', ...nothingChecked, rules: [...rules] }
  const { run, problem } = shrunk(failed, attempt)
  const shrunkTo = pluralize(run.steps.length, 'step')
  return { kind: 'failed', ...failureOfRun(run, situation, problem), shrunkTo }
}

function walk(run: MonitoredRun, random: Random, steps: number): void {
  const { world, commands } = run.cluster.setup
  const { protocol } = run.cluster.options
  // Calm walks build long logs, and stormy ones change leaders often.
  const storm = random.pick([0.3, 1, 2])
  // The messages of one node are held back, so that its state falls behind and they arrive late.
  let slow: NodeId | undefined
  for (let taken = 0; taken < steps; taken++) {
    const { nodes, submitted } = run
    const flights = run.inFlight.filter(({ from, to }) => from !== slow && to !== slow)
    const up = world.nodes.filter((id) => nodes.has(id))
    const down = world.nodes.filter((id) => !nodes.has(id))
    const leaders = [...nodes]
      .filter(([, node]) => protocol?.roleOf(node) === protocol?.leader)
      .map(([id]) => id)
    const timersOf = (ids: readonly NodeId[]) =>
      ids.flatMap((id) => run.timersOf(id).map((timer) => [id, timer] as const))
    const submit = (id: NodeId) => run.submit(id, submitted.size % commands.length)
    const moves = [
      move(25, flights.slice(0, 1), (flight) => run.deliver(flight)),
      move(35, flights, (flight) => run.deliver(flight)),
      move(3 * storm, flights, (flight) => run.lose(flight)),
      move(2, flights, (flight) => run.duplicate(flight)),
      move(storm, timersOf(up), (timer) => run.fire(...timer)),
      move(1.5, timersOf(leaders), (timer) => run.fire(...timer)),
      move(0.5, up, submit),
      move(5, leaders, submit),
      move(storm / 3, up, (id) => run.crash(id)),
      move(5, down, (id) => run.restart(id)),
      move(1.5, [undefined, ...world.nodes, ...leaders], (id) => {
        slow = id
      }),
    ]
    moves[random.weighted(moves.map(({ weight }) => weight))]?.take(random)
  }
}

/** A kind of event, which happens to one of its subjects. */
function move<T>(weight: number, subjects: readonly T[], happen: (subject: T) => void) {
  return {
    weight: subjects.length === 0 ? 0 : weight,
    take: (random: Random) => happen(random.pick(subjects)),
  }
}

/** Removes steps, first in blocks and then singly, as long as the run fails in the same way. */
function shrunk(failed: Failed, attempt: Attempt): Failed {
  const causeOf = ({ problem }: Failed) => problem.brokenRule?.rule ?? problem.property
  const replay = (steps: readonly Step[]) =>
    attempt((run) => {
      for (const step of steps) run.takeIfPossible(step)
    })
  let best = failed
  for (const size of [32, 8, 1, 1]) {
    for (let start = best.run.steps.length - 1 - size; start >= 0; start -= size) {
      const shorter = replay(best.run.steps.map(({ step }) => step).toSpliced(start, size))
      if (shorter && causeOf(shorter) === causeOf(failed)) best = shorter
    }
  }
  return best
}
