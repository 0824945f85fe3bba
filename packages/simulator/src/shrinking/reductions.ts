import { DeltaDebugger } from '@quorate/primitives/delta-debugging'
import { microsPerSecond } from '@quorate/protocol-api'
import { purityProperty } from '@quorate/protocol-api/contract/chain-state'
import { formatDuration } from '@quorate/protocol-api/text/units'
import { userProtocolNamed } from '@quorate/protocols/define-protocol/registry'
import { whyNotToWithhold } from '../experiments/plan/complete-plan.ts'
import { byzantineOf } from '../experiments/plan/derived-settings.ts'
import type { Plan } from '../experiments/plan/plan.ts'
import type { Scenario } from '../experiments/scenario/scenario.ts'
import type { Fault } from '../simulation/faults/fault.ts'
import { formatFault } from '../simulation/faults/fault-spec.ts'
import { definitionOf } from '../simulation/faults/fault-table.ts'
import { delayPatternOf } from '../simulation/network/synchrony.ts'
import type { Step } from '../simulation/steps/step.ts'
import { formatStep } from '../simulation/steps/step-spec.ts'
import { failsLate } from './condensed-runs.ts'
import { explicitScenario } from './explicit-scenario.ts'
import { fewerCommands, listCommands } from './fewer-commands.ts'
import { leastNamed, withoutNodes } from './fewer-nodes.ts'
import { FewerSteps } from './fewer-steps.ts'
import { listTransactions } from './listed-transactions.ts'
import { withoutNeedlessFault } from './needless-faults.ts'
import {
  type Candidate,
  edited,
  type FailingRun,
  fewest,
  laterEnd,
  lengthOf,
  type Reductions,
  type Search,
  trySeeds,
  untilViolation,
  violationMicrosOf,
} from './reduction.ts'
import { ReseededRuns } from './reseeded-runs.ts'
import { durationBeforeGoal, shorterLiveness } from './shorter-liveness.ts'
import { TimeTable } from './time-table.ts'

/** The budget share for removing nodes and clients, which re-randomises the run. */
const smallerWorldBudgetShare = 0.7
const maxRepeatedEvents = 100_000

/**
 * Applies all reductions to a run, until none of them reproduces the violation.
 *
 * 1. Write the random faults into the scenario, and truncate the run at the violation, so later tests are cheaper.
 * 2. Try other seeds for a shorter run, then fewer nodes and clients.
 * 3. If the protocol's model allows it, list the run's steps. One can then be removed without changing the others.
 *    Otherwise list at least the protocol's own commands, or a chain's transactions.
 * 4. If that list is still long, restart from other failing runs.
 */
export function* reductions(search: Search): Reductions {
  const original = search.best()
  // Once rules are known to be impure, every run reports that, even one that would not show it alone.
  if (original.property.name === purityProperty) return search.settle()
  const mayReseed = !original.plan.steps && !original.plan.scenario.interventions?.length
  // Repeating a very long run may use up the budget, and is needless if another seed fails sooner.
  const reseedsFirst = mayReseed && failsLate(original) && lengthOf(original) > maxRepeatedEvents
  if (!reseedsFirst) yield* makeExplicit(search)
  const explicit = search.best()
  if (mayReseed) yield* shorterReseeded(search, original)
  if (reseedsFirst && search.best() === original) yield* makeExplicit(search)
  const reseeded = search.best()
  yield* minimize(search, original)
  search.settle()
  if (mayReseed) yield* restarts(search, original, explicit, reseeded)
}

/** Repeats the reductions until none of them changes the scenario. */
function* minimize(search: Search, original: FailingRun, isWorthwhile = () => true): Reductions {
  const steps = new FewerSteps(search)
  const isOfUser = userProtocolNamed(original.plan.protocol.name) !== undefined
  if (!search.best().plan.steps) {
    const listsSteps = mayWithhold(search.best())
    yield* shorterLiveness(search, original)
    const hasList = listsSteps || search.best().plan.workload === 'commands'
    yield* smallerWorld(search, hasList ? smallerWorldBudgetShare : 1)
    yield* simplerWorld(search)
    if (listsSteps) {
      yield* steps.listed()
      yield* fewerFaults(search)
      yield* steps.inPieces()
    }
    yield* listCommands(search)
    yield* listTransactions(search)
  }
  for (let before = ''; before !== serialize(search.best()) && isWorthwhile(); ) {
    before = serialize(search.best())
    // The first attempt may have lost the violation, and faults that chaos draws cannot be removed.
    if (search.best().plan.chaos) yield* makeExplicit(search)
    yield* fewerFaults(search)
    yield* fewerCommands(search)
    yield* smallerWorld(search, 1)
    yield* simplerWorld(search)
    yield* shorterLiveness(search, original)
    yield* shorterFaults(search)
    yield* shorterWaits(search)
    if (search.best().plan.steps) yield* steps.oneByOne()
    // The run's end has been rounded up since the nodes were tried, and fewer nodes may fail a little later.
    if (before === serialize(search.best())) yield* nodesOneByOne(search)
    if (before === serialize(search.best()) && isOfUser) yield* withoutNeedlessFault(search)
    if (before === serialize(search.best()) && isOfUser) yield* namedNetwork(search)
  }
}

/** A result with at most this many steps is small enough, and needs no restarts. */
const fewEnoughSteps = 40
/** Restarts continue until this share of the budget is spent. */
const restartBudgetShare = 0.5
/** A restart is abandoned if it still has this many times the steps of the smallest result. */
const worthwhileFactor = 1.5

/** The first restart is from the original seed, if that run has fewer events than this. */
const maxRestartEvents = 5_000
/** The search for a failing run to restart from may simulate this many times the events of the reseeded run. */
const restartSearchFactor = 500

/**
 * If the result is still long, restarts from other runs with the same violation. One run may need a hundred
 * steps and another twenty, and their original lengths do not predict which.
 */
function* restarts(
  search: Search,
  original: FailingRun,
  explicit: FailingRun,
  reseeded: FailingRun,
): Reductions {
  const runs = new ReseededRuns(original, 'starts')
  let retriesExplicit = explicit !== reseeded && lengthOf(explicit) < maxRestartEvents
  for (
    let least = stepCount(search);
    least > fewEnoughSteps && search.spentShare() < restartBudgetShare;
  ) {
    const share = restartBudgetShare - search.spentShare()
    const events = restartSearchFactor * lengthOf(reseeded)
    if (retriesExplicit) yield { scenario: explicit.scenario, eventLimit: lengthOf(explicit) }
    else if (yield* findFailingRun(search, () => runs.next(reseeded), events, share))
      yield* makeExplicit(search)
    else return
    retriesExplicit = false
    const isWorthwhile = () => stepCount(search) < least * worthwhileFactor
    yield* minimize(search, original, isWorthwhile)
    if (!isWorthwhile()) continue
    search.settle()
    least = Math.min(least, stepCount(search))
  }
}

/** Syncs and a node's messages to itself are not listed as steps, so few steps may still be many events. */
const eventsPerStep = 2

/** The number of steps of the best run, or its equivalent in events. It is 0 if steps may not be listed. */
function stepCount(search: Search): number {
  const best = search.best()
  if (!mayWithhold(best)) return 0
  return Math.max(best.plan.steps?.length ?? 0, lengthOf(best) / eventsPerStep)
}

/** Writes the run's random choices into the scenario, and ends the run at the violation. */
function* makeExplicit(search: Search): Reductions {
  const best = search.best()
  const scenario = { ...explicitScenario(best.experiment), ...durationBeforeGoal(best) }
  // What follows a late violation may be most of the run, and simulating it again would use up the budget.
  const truncated = { ...scenario, for: formatDuration(violationMicrosOf(best)) }
  if (failsLate(best) && (yield { scenario: truncated })) return
  yield { scenario }
  yield* untilViolation(search)
}

/** Reseeding stops at a run of at most this many events, and leaves the rest to the other reductions. */
const shortEnoughEvents = 300
/**
 * Reseeding gives up after this share of the budget without a shorter run, or after `reseedSearchFactor`
 * times the run's events, since a short run has less to gain.
 */
const reseedBudgetShare = 0.35
const reseedSearchFactor = 60
/** A liveness violation hardly depends on the seed, so it gets a smaller share. */
const livenessReseedBudgetShare = 0.1
/** Reseeding ends in any case once this share of the budget is spent. */
const maxReseedBudgetShare = 0.5
/** The other reductions gain little on a run that fails late, so reseeding goes on for this share of the budget. */
const lateReseedBudgetShare = 0.7
/** A search for a failing run also ends after this many tries, since invalid scenarios use up no budget. */
const maxReseedTries = 2_000

/** Tries other seeds for a shorter run with the same violation. */
function* shorterReseeded(search: Search, original: FailingRun): Reductions {
  const runs = new ReseededRuns(original, 'shorter')
  const share =
    original.property.kind === 'liveness' ? livenessReseedBudgetShare : reseedBudgetShare
  for (;;) {
    const length = lengthOf(search.best())
    const isLate = failsLate(search.best())
    const leftShare = (isLate ? lateReseedBudgetShare : maxReseedBudgetShare) - search.spentShare()
    if (length <= shortEnoughEvents || leftShare <= 0) return
    const next = () => runs.next(search.best())
    const events = reseedSearchFactor * length
    if (!(yield* findFailingRun(search, next, events, isLate ? leftShare : share))) return
    yield* makeExplicit(search)
  }
}

/**
 * Tries runs until one reproduces the violation, or until the given events or share of the budget are spent.
 * @returns whether one reproduced it
 */
function* findFailingRun(
  search: Search,
  next: () => Candidate,
  events: number,
  share: number,
): Generator<Candidate, boolean, boolean> {
  const maxShare = search.spentShare() + share
  const maxEvents = search.spentEvents() + events
  for (let tries = 0; tries < maxReseedTries; tries++) {
    if (search.spentShare() > maxShare || search.spentEvents() > maxEvents) return false
    if (yield next()) return true
  }
  return false
}

function serialize({ scenario }: FailingRun): string {
  return JSON.stringify(scenario)
}

/**
 * Whether the violation still counts if messages and timeouts are withheld. A safety violation does. A
 * liveness violation might be caused by the withholding itself.
 */
function mayWithhold({ plan, property }: FailingRun): boolean {
  return property.kind === 'safety' && whyNotToWithhold(plan) === undefined
}

function* fewerFaults(search: Search): Reductions {
  const { faults = [] } = search.best().scenario
  yield* fewest(search, faults, (part) => ({
    ...edited(search.best(), { faults: part, ...laterEnd(search.best()) }),
    eventLimit: relaxedEventLimit(search),
  }))
  const { requests } = search.best().scenario
  if (requests) yield* fewest(search, requests, (part) => edited(search.best(), { requests: part }))
}

/** Without a fault the nodes do more work, so the run may get longer. Removing the fault is worth that. */
function relaxedEventLimit(search: Search): number {
  const length = lengthOf(search.best())
  return Math.min(length * 3, length * 1.25 + 3_000)
}

/** Tries fewer nodes, Byzantine nodes and clients, starting with the fewest. */
function* smallerWorld(search: Search, share: number): Reductions {
  yield* fewerNodes(search, share)
  if (search.best().plan.steps) yield { scenario: withoutIdleClients(search.best().plan) }
  const byzantine = byzantineOf(search.best().plan)
  yield* fewest(search, byzantine, (part) => ({
    ...edited(search.best(), { byzantine: part }),
    eventLimit: relaxedEventLimit(search),
  }))
  for (const [i, spec] of byzantineOf(search.best().plan).entries()) {
    const silent = spec.replace(/=.*/, '=silent')
    const specs = byzantineOf(search.best().plan)
    if (spec !== silent) yield edited(search.best(), { byzantine: specs.with(i, silent) })
  }
  const { clients, steps, commands, nodes } = search.best().plan
  if (steps || commands) return
  // Every node must decide, so every node needs a client.
  const minClients = search.best().property.name === 'termination' ? nodes : 0
  for (const fewer of smallerNumbers(clients).filter((number) => number >= minClients)) {
    if (search.spentShare() > share) return
    if (yield edited(search.best(), { clients: fewer })) break
  }
  yield* slowerClients(search, share)
  yield* untilViolation(search)
}

/** Tries longer think times, which give fewer commands. */
function* slowerClients(search: Search, share: number): Reductions {
  const { workload, scenario, thinkMicros = 0 } = search.best().plan
  if (workload !== 'key-value') return
  const { rate: _rate, ...closedLoop } = scenario
  for (const seconds of [30, 3, 0.3]) {
    if (search.spentShare() > share || seconds * microsPerSecond <= thinkMicros) return
    if (yield { scenario: { ...closedLoop, thinkTime: `${seconds}s` } }) return
  }
}

/**
 * Removes the nodes that the fewest faults and steps refer to. Then tries each node by itself.
 */
function* fewerNodes(search: Search, share: number): Reductions {
  const { plan } = search.best()
  // An attacker's share of the hash power or the stake would grow.
  if (plan.scenario.hashPower || plan.scenario.stakes) return
  const order = leastNamed(plan)
  for (const nodes of smallerNumbers(plan.nodes)) {
    if (search.spentShare() > share) return
    const removed = new Set(order.slice(0, plan.nodes - nodes))
    if (yield* trySeeds(search, withoutNodes(plan, removed))) break
  }
  yield* nodesOneByOne(search)
  yield* untilViolation(search)
}

/** If steps are listed, tries to remove each node by itself. */
function* nodesOneByOne(search: Search): Reductions {
  const { steps, nodes, scenario } = search.best().plan
  if (!steps || scenario.hashPower || scenario.stakes) return
  for (let node = nodes - 1; node >= 0 && search.best().plan.nodes > 1; node--)
    yield { scenario: withoutNodes(search.best().plan, new Set([node])) }
}

/** Positive numbers below `number`: all the small ones, then with growing gaps. */
function smallerNumbers(number: number): number[] {
  const numbers: number[] = []
  for (let smaller = 1; smaller < number; smaller += Math.ceil(smaller / 5)) numbers.push(smaller)
  return numbers
}

/** A network on which every message takes the same time. */
const constantNetwork = { name: 'even', regions: ['one place'], oneWayLatencyMs: [[1]], jitter: 0 }

/** Removes the realistic details of the world that the violation does not need. */
function* simplerWorld(search: Search): Reductions {
  const { plan, scenario } = search.best()
  if (plan.protocol.shape !== 'chain') yield* simplerNetwork(search)
  const { thinkTime, rate, reads, ...withoutPacing } = scenario
  if (plan.steps && (thinkTime ?? rate ?? reads) !== undefined) yield { scenario: withoutPacing }
  for (const setting of ['bandwidth', 'requestSize', 'nodeStart'] as const) {
    const { [setting]: value, ...rest } = search.best().scenario
    if (value !== undefined) yield { scenario: rest }
  }
  if (scenario.variedRequests) yield edited(search.best(), { variedRequests: false })
  if (scenario.membershipChanges) yield edited(search.best(), { membershipChanges: false })
  const delays = delayPatternOf(plan.synchrony)
  // Equal delays are easier to follow, and do not change when a message is removed.
  if (delays === 'mixed' || delays === 'links')
    yield edited(search.best(), { synchrony: 'sync:slow' })
  if (scenario.disk !== 'none' && !delays) yield edited(search.best(), { disk: 'none' })
  const parameters = Object.entries(search.best().scenario.parameters ?? {})
  yield* fewest(search, parameters, (part) =>
    edited(search.best(), { parameters: Object.fromEntries(part) }),
  )
}

/**
 * Switches to a constant-latency network. With listed steps the network does not matter, so the setting is
 * dropped, unless the planted bug has its own network.
 */
function* simplerNetwork(search: Search): Reductions {
  const { plan } = search.best()
  // Another network does not have these regions.
  const { regions: _, ...scenario } = search.best().scenario
  const defaults = (plan.mutant?.scenario ?? {}) as Partial<Scenario>
  if (plan.steps && defaults.network === undefined) {
    const { network, ...rest } = scenario
    if (network !== undefined) yield { scenario: rest }
    return
  }
  if (scenario.network === 'lan' || (!plan.steps && typeof scenario.network === 'object')) return
  const networks = plan.steps ? ['lan'] : [constantNetwork, 'lan']
  for (const network of networks)
    if (yield edited({ ...search.best(), scenario }, { network })) return
}

/** The constant network keeps trials alike, but flags cannot give it, so the command that repeats the run is long. */
function* namedNetwork(search: Search): Reductions {
  if (search.best().scenario.network === constantNetwork)
    yield edited(search.best(), { network: 'lan' })
}

/** Tries faults that hit fewer nodes. Then makes each fault permanent, or else one millisecond long. */
function* shorterFaults(search: Search): Reductions {
  yield* fewerTargets(search)
  for (const [i, fault] of search.best().plan.faults.entries()) {
    const withDuration = (forMicros: number | undefined) =>
      withFault(search, i, { ...fault, forMicros })
    const { action, forMicros } = fault
    if (forMicros === undefined) continue
    if (definitionOf(action).duration !== 'required' && (yield withDuration(undefined))) continue
    if (forMicros > 1_000) yield withDuration(1_000)
  }
}

/** Spaces all events a millisecond apart, except for waits that matter, such as those for a timer. */
function* shorterWaits(search: Search): Reductions {
  const { plan } = search.best()
  if (!plan.steps || plan.steps.length > maxStepsToRetime) return
  const table = new TimeTable(plan)
  if (yield { scenario: table.with([]) }) return
  yield { scenario: table.withTimeoutsInTheirTime() }
  // From here on gaps are whole milliseconds. The rounding alone may lose the violation, so all
  // long gaps are tried first.
  const gaps = new TimeTable(search.best().plan)
  if (!(yield { scenario: gaps.with(gaps.longGaps) })) return
  const waits = new DeltaDebugger(gaps.longGaps)
  while (!waits.over) waits.answer(yield { scenario: gaps.with(waits.candidate) })
}

/** A longer list of steps is hard to read even with round times. */
const maxStepsToRetime = 300

function* fewerTargets(search: Search): Reductions {
  for (const [i, fault] of search.best().plan.faults.entries()) {
    const { action } = fault
    if (!('target' in action) || action.target.kind !== 'nodes') continue
    const { nodes } = action.target
    if (nodes.length < 2 || 'regions' in action) continue
    const targets = new DeltaDebugger(nodes)
    while (!targets.over) {
      const target = { kind: 'nodes', nodes: targets.candidate } as const
      const smaller = withFault(search, i, { ...fault, action: { ...action, target } })
      targets.answer(target.nodes.length > 0 && (yield smaller))
    }
    yield* untilViolation(search)
  }
}

/** Replaces one fault of the plan. The scenario gets the text too, for the result and for `TriedScenarios`. */
function withFault(search: Search, index: number, fault: Fault): Candidate {
  const best = search.best()
  const faults = best.plan.faults.with(index, fault)
  const { scenario } = edited(best, { faults: faults.map(formatFault) })
  return { scenario, plan: { ...best.plan, scenario, faults } }
}

/**
 * The scenario of a plan with listed steps, without the clients that no step names. The others are
 * renumbered.
 */
function withoutIdleClients({ scenario, clients, steps = [] }: Plan): Scenario {
  const named = new Set(steps.flatMap((step) => ('client' in step ? [step.client] : [])))
  const active = Array.from({ length: clients }, (_, client) => client).filter((client) =>
    named.has(client),
  )
  // The administrator, if there is one, comes after all clients.
  const numbers = new Map([...active, clients].map((client, number) => [client, number]))
  const renumbered = (step: Step): Step =>
    'client' in step ? { ...step, client: numbers.get(step.client) as number } : step
  return {
    ...scenario,
    clients: active.length,
    steps: steps.map((step) => formatStep(renumbered(step))),
  }
}
