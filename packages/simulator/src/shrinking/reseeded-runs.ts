import { Random } from '@quorate/primitives/random'
import type { Micros } from '@quorate/protocol-api'
import { minOf } from '@quorate/protocol-api'
import { formatDuration } from '@quorate/protocol-api/text/units'
import type { Plan } from '../experiments/plan/plan.ts'
import type { Scenario } from '../experiments/scenario/scenario.ts'
import { formatFault } from '../simulation/faults/fault-spec.ts'
import { condensed, failsLate } from './condensed-runs.ts'
import { regionsWith } from './fewer-nodes.ts'
import type { Candidate, FailingRun } from './reduction.ts'

/** The smallest event limit of a trial. */
const minTrialEvents = 100
/**
 * The event limit of a trial is one of these shares of the best run, and at most `maxTrialEvents`. A shorter run
 * costs less, and gains more if it reproduces the violation.
 */
const shares = [0.1, 0.2, 0.4, 0.8]
const maxTrialEvents = 4_000
/** The share of condensed runs among the trials, if the given run fails late. */
const condensedShare = 0.7

/**
 * Generates variations of the given run and of the best one: other seeds, often with fewer nodes, a lighter
 * workload and earlier faults. Each runs only as far as is worthwhile.
 *
 * One seed may violate a property after ten thousand events and another after three hundred, which makes all
 * other reductions thirty times cheaper. Removing events outside the violation's causal past achieves less:
 * in a log, nearly everything is in that past.
 * @param name seeds the variations
 */
export class ReseededRuns {
  private readonly given: FailingRun
  private readonly random: Random

  constructor(given: FailingRun, name: string) {
    this.given = given
    this.random = new Random(given.plan.seed).split(name)
  }

  /** The next run to try, which is shorter than the best. */
  next(best: FailingRun): Candidate {
    const { random } = this
    const { length } = best.experiment.world.trace
    const isCondensed = failsLate(this.given) && random.bernoulli(condensedShare)
    const like = isCondensed ? this.given : random.pick([this.given, best])
    const scenario = { ...like.scenario, ...(isCondensed ? condensed : variationOf)(like, random) }
    const events = Math.min(maxTrialEvents, Math.floor(length * random.pick(shares)))
    return { scenario, eventLimit: Math.max(minTrialEvents, events) }
  }
}

function variationOf({ plan, property }: FailingRun, random: Random): Partial<Scenario> {
  const { scenario, nodes, endMicros } = plan
  const seed = random.below(2 ** 31)
  const fewerNodes = random.bernoulli(0.4) ? 1 + random.below(nodes) : nodes
  const share = random.pick([1, 1, 0.3, 0.1])
  // Shortening a run would by itself violate a property that is due at the end of the run. Progress has its
  // own time bound, so it can be checked in a shorter run.
  const mayEndEarlier = property.kind === 'safety' || !isDueAtEnd(property.name)
  return {
    seed,
    ...(scenario.hashPower || scenario.stakes || fewerNodes === nodes
      ? {}
      : { nodes: fewerNodes, ...regionsWith(plan, (node) => node < fewerNodes) }),
    // Every node must decide, so every node needs a client.
    ...(property.name === 'termination' ? {} : lighterWorkload(plan, random)),
    ...earlierFaults(plan, random),
    ...(mayEndEarlier && share < 1 ? { for: shorter(endMicros, share) } : {}),
  }
}

function isDueAtEnd(property: string): boolean {
  return property !== 'progress' && property !== 'termination'
}

function shorter(micros: Micros, share: number): string {
  return formatDuration(Math.max(1, Math.round(micros * share)))
}

/** Shifts all faults earlier by the same time. What happens before the first one is often irrelevant. */
function earlierFaults({ faults }: Plan, random: Random): Partial<Scenario> {
  const share = random.pick([0, 0, 0.5, 0.9])
  if (share === 0 || faults.length === 0) return {}
  const byMicros = Math.round(minOf(faults.map(({ atMicros }) => atMicros)) * share)
  const moved = faults.map((fault) => ({ ...fault, atMicros: fault.atMicros - byMicros }))
  return { faults: moved.map(formatFault) }
}

/** Fewer clients, with longer think times. */
function lighterWorkload({ scenario, workload, clients }: Plan, random: Random): Partial<Scenario> {
  const fewer = random.pick([clients, clients, Math.min(clients, 2), Math.min(clients, 1)])
  const thinkTime = random.pick([undefined, undefined, '50ms', '300ms', '3s'])
  return {
    ...(fewer < clients ? { clients: fewer } : {}),
    ...(workload === 'key-value' && scenario.rate === undefined && thinkTime ? { thinkTime } : {}),
  }
}
