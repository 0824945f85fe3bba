import { checkLiveness, Exploration, worldOptions } from '@quorate/model-checker'
import { variantNamed } from '@quorate/protocols'
import {
  campaignRun,
  hunt,
  type RunReport,
  replayCommand,
  shrink,
  sizeText,
} from '@quorate/simulator/experiments'
import { answerTasks } from '../packages/user-code/src/threads/thread-pool.ts'

/** A task for a worker: some runs of a protocol without bugs, or the search for a planted bug. */
export type Task =
  | {
      readonly kind: 'survive'
      readonly variant: string
      readonly workload?: string
      readonly firstSeed: number
      readonly runs: number
    }
  | {
      readonly kind: 'hunt'
      readonly variant: string
      readonly workload?: string
      readonly maxRuns: number
    }
  /** The search of small worlds for a planted bug that chaos does not find. */
  | { readonly kind: 'check'; readonly variant: string }

export type TaskResult =
  | {
      readonly kind: 'survived'
      readonly variant: string
      readonly runs: number
      readonly events: number
      readonly faults: number
      readonly decisions: number
      /** Runs whose verdict was not `held`. */
      readonly failures: readonly Failure[]
    }
  | {
      readonly kind: 'hunted'
      readonly variant: string
      readonly runs: number
      readonly found: Failure | undefined
    }
  | {
      readonly kind: 'checked'
      readonly variant: string
      readonly found: { readonly property: string; readonly steps: number } | undefined
    }

export interface Failure {
  readonly seed: number
  /** The first violated property; undefined if the run did not hold for another reason. */
  readonly property: string | undefined
  readonly because: string
  readonly replay: string
  /** How far the run was reduced, and the command for the reduced run; undefined if it was not reduced. */
  readonly shrunk: { readonly how: string; readonly replay: string } | undefined
}

/**
 * The most events that may be simulated to reduce one run. A campaign reduces a hundred, and should
 * spend its time on new runs.
 */
const shrinkingEvents = 600_000
/** Only the first few failures of a protocol are reduced. */
const maxShrunk = 3

function failureOf(
  { seed, because = '', scenario, verdict, properties }: RunReport,
  shrinks: boolean,
): Failure {
  const shrunk =
    shrinks && verdict === 'violated' ? shrink(scenario, { maxEvents: shrinkingEvents }) : undefined
  return {
    seed,
    property: properties.find(({ witness }) => witness)?.name,
    because,
    replay: replayCommand(scenario),
    shrunk: shrunk && {
      how: `${sizeText(shrunk.from)} → ${sizeText(shrunk.to)}${shrunk.complete ? '' : ', not yet minimal'}`,
      replay: replayCommand(shrunk.scenario),
    },
  }
}

answerTasks(resultOf)

function resultOf(task: Task): TaskResult {
  switch (task.kind) {
    case 'survive':
      return survived(task)
    case 'hunt':
      return hunted(task)
    case 'check':
      return checked(task)
  }
}

/**
 * Explores worlds like `quorate check`, up to the first that shows the bug by a violation of safety or
 * liveness.
 */
function checked({ variant }: Extract<Task, { kind: 'check' }>): TaskResult {
  const { protocol, mutant, node } = variantNamed(variant)
  const smallWorlds = protocol.worlds?.filter(({ large }) => !large) ?? []
  for (const world of mutant?.world ? [mutant.world] : smallWorlds) {
    const exploration = new Exploration(worldOptions(protocol, world, node))
    exploration.advance(Number.POSITIVE_INFINITY)
    const goal = world.liveness ? protocol.eventually : undefined
    const violation =
      exploration.result().violation ?? (goal && checkLiveness(exploration, goal).violation)
    if (violation) {
      const { property, path } = violation
      return { kind: 'checked', variant, found: { property, steps: path.length } }
    }
  }
  return { kind: 'checked', variant, found: undefined }
}

function hunted({ variant, workload, maxRuns }: Extract<Task, { kind: 'hunt' }>): TaskResult {
  const { runs, found } = hunt(variant, maxRuns, workload)
  return {
    kind: 'hunted',
    variant,
    runs,
    found: found && failureOf(found, true),
  }
}

function survived({
  variant,
  workload,
  firstSeed,
  runs,
}: Extract<Task, { kind: 'survive' }>): TaskResult {
  const result = { events: 0, faults: 0, decisions: 0 }
  const failures: Failure[] = []
  for (let seed = firstSeed; seed < firstSeed + runs; seed++) {
    const report = campaignRun(variant, seed, workload)
    const { verdict, metrics } = report
    result.events += metrics.events
    result.faults += metrics.faults
    result.decisions += metrics.decisions
    if (verdict !== 'held') failures.push(failureOf(report, failures.length < maxShrunk))
  }
  return { kind: 'survived', variant, runs, ...result, failures }
}
