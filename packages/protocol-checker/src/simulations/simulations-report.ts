import type { Job } from '@quorate/jobs/job'
import { formatInteger } from '@quorate/primitives/quantity'
import type { Protocol } from '@quorate/protocol-api'
import { chainStateOf } from '@quorate/protocol-api/contract/chain-state'
import { checkedName } from '@quorate/protocol-api/contract/checked-name'
import { minimalSets } from '@quorate/protocol-api/system-model/needed-nodes'
import {
  replayCommand,
  type Scenario,
  type ShrinkOptions,
  type Shrunk,
} from '@quorate/simulator/experiments'
import { shrinkToEnd } from '@quorate/simulator/run/shrink-to-end'
import { stormDescription } from '@quorate/simulator/simulation/network/backlog'
import {
  DrawnTransactions,
  type DrawnTransactionsReport,
} from '@quorate/simulator/simulation/workload/drawn-transactions'
import type { ShorterRun } from '../shorter-run.ts'
import type { CheckedProperty } from '../world-report.ts'
import { addRefusals, type RefusedRuns } from './refused-runs.ts'
import type { FailedRun, SimulationResult } from './simulation-batch.ts'

/** What the simulations of a check have done. They prove nothing. */
export interface SimulationsReport {
  readonly runs: number
  /** The runs that were stopped at their limit of work, or in a message storm. Only their safety was checked. */
  readonly cutShort: number
  /** The runs whose history was too hard for the check of linearizability. */
  readonly undecided: number
  readonly events: number
  /** No progress was demanded while one of these sets of nodes was down or Byzantine, as with a fixed leader. */
  readonly neededNodes: readonly string[]
  /** Absent if every run that was drawn could start. */
  readonly refused?: RefusedRuns
  /** For a chain with a state: the number of transactions that were applied, and those that were not. */
  readonly transactions?: DrawnTransactionsReport & { readonly applied: number }
  readonly failure?: SimulationFailure
}

/** A simulated run that violates a property. */
export interface SimulationFailure {
  readonly property: string
  /** The property and how it is violated, in the shrunk run if there is one. */
  readonly because: string
  /** The run as it was found. */
  readonly scenario: Scenario
  /** The command that repeats it. */
  readonly replay: string
  /** Absent if the check was interrupted before that. */
  readonly shrunk?: Shrunk
  /** A shorter run than `shrunk` that violates the same property. Absent unless the deep search has found one. */
  readonly shorter?: ShorterRun
}

export interface SimulationsOutcome {
  readonly batches: readonly SimulationResult[]
  readonly failure?: FailedRun & {
    readonly shrunk: Shrunk | undefined
    readonly shorter?: ShorterRun | undefined
  }
}

/** Shrinking may take this much work, in events: a few seconds. */
const shrinkWork = 1_000_000

/**
 * Undefined if there were no simulations.
 * @param isWanted false if another search has a better counterexample
 * @param keep what the user has set
 */
export async function withShrunkFailure(
  batches: readonly SimulationResult[],
  isWanted: boolean,
  keep: ShrinkOptions['keep'],
  job: Job,
): Promise<SimulationsOutcome | undefined> {
  const failure = batches.at(-1)?.failure
  if (!failure || !isWanted) return batches.length === 0 ? undefined : { batches }
  const maxEvents = Math.round(shrinkWork / failure.workPerEvent)
  const { shrunk } = await shrinkToEnd(failure.scenario, job, { maxEvents, keep })
  return { batches, failure: { ...failure, shrunk } }
}

export function simulationsReport(
  protocol: Protocol,
  { batches, failure }: SimulationsOutcome,
): SimulationsReport {
  const refused = batches
    .flatMap((batch) => batch.refused ?? [])
    .reduce<RefusedRuns | undefined>(addRefusals, undefined)
  const totals = {
    runs: batches.reduce((sum, { runs }) => sum + runs, 0),
    cutShort: batches.reduce((sum, { cutShort }) => sum + cutShort, 0),
    undecided: batches.reduce((sum, { undecided }) => sum + undecided, 0),
    events: batches.reduce((sum, { events }) => sum + events, 0),
    neededNodes: minimalSets(batches.flatMap(({ neededNodes }) => neededNodes)).map((set) =>
      set.join(' and '),
    ),
    ...(refused && { refused }),
    ...(chainStateOf(protocol) && { transactions: transactionsOf(batches) }),
  }
  if (!failure) return totals
  const { scenario, shrunk, shorter, property } = failure
  const because = shrunk?.because ?? `${property.name}: ${property.witness?.message}`
  const replay = replayCommand(scenario)
  return {
    ...totals,
    failure: {
      property: property.name,
      because,
      scenario,
      replay,
      ...(shrunk && { shrunk }),
      ...(shorter && { shorter }),
    },
  }
}

function transactionsOf(batches: readonly SimulationResult[]) {
  const drawn = new DrawnTransactions()
  for (const outcome of batches.flatMap(({ transactions }) => transactions.outcomes))
    drawn.add(outcome)
  const applied = batches.reduce((sum, { transactions }) => sum + transactions.applied, 0)
  return { applied, ...drawn.report() }
}

/** Why the check is inconclusive, if a simulation ended in a storm of messages. */
export function stormText({ batches }: SimulationsOutcome): string | undefined {
  const storm = batches.find((one) => one.storm)?.storm
  if (!storm) return undefined
  const { scenario, events, backlog } = storm
  const cause = backlog
    ? stormDescription(backlog)
    : `it decided nothing in ${formatInteger(events)} events: look for messages that cause each other without end, or for a timer that is far too short`
  return `a simulation was given up, since ${cause}. See it with ${replayCommand(scenario)} --open`
}

/** The properties that the simulations have exercised, under the model checker's names. */
export function simulatedProperties(
  protocol: Protocol,
  { batches, failure }: SimulationsOutcome,
): CheckedProperty[] {
  const common = { searched: true, simulated: true } as const
  const held = batches
    .flatMap(({ examined }) => examined)
    .filter(({ count }) => count > 0)
    .map(({ name, kind, ...examined }) => ({
      name: checkedName(protocol, name),
      kind,
      held: true,
      examined,
      ...common,
    }))
  if (!failure) return held
  const { name, kind, witness } = failure.property
  const message = failure.shrunk?.because.replace(`${name}: `, '') ?? witness?.message ?? ''
  return [...held, { name: checkedName(protocol, name), kind, held: false, message, ...common }]
}
