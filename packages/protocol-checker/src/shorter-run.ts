import type { Job } from '@quorate/jobs/job'
import type { ExploredViolation } from '@quorate/model-checker'
import { type FailureOutline, guidedTrials } from '@quorate/model-checker/deep/guided-trials'
import { UnsoundProtocol } from '@quorate/model-checker/node/unsound-protocol'
import { UsageError } from '@quorate/primitives/usage-error'
import { type CheckWorld, protocolErrorText } from '@quorate/protocol-api'
import { checkedName } from '@quorate/protocol-api/contract/checked-name'
import { thrownLocationOf } from '@quorate/protocol-api/contract/protocol-error'
import { type Plan, planOf, type Shrunk } from '@quorate/simulator/experiments'
import type { DeepSubject } from './check-subject.ts'
import { searchOf } from './trial-task.ts'
import type { CounterexampleReport } from './world-report.ts'

/** A run of the deep search that violates the same property as a simulation, in fewer events. */
export interface ShorterRun {
  /** The name of its world. */
  readonly name: string
  readonly world: CheckWorld
  readonly counterexample: CounterexampleReport
}

/** The steps of all trials together: about a second. */
const maxSteps = 400_000
const stepsPerTrial = 50_000
/** Setting a trial up costs about this many steps. */
const setupSteps = 10_000
const stepsPerSlice = 20_000
/** A run of this many events is short enough to read. */
const fewEvents = 12

/**
 * Searches briefly for a shorter run with the violation of a shrunk simulation, in worlds that have the simulation's
 * size and kinds of fault. It runs in this thread and counts steps, so its result is the same on every machine.
 */
export async function shorterRun(
  { name: protocol, inputs }: DeepSubject,
  shrunk: Shrunk,
  { kind }: { readonly kind: 'safety' | 'liveness' },
  seed: number,
  job: Job,
): Promise<ShorterRun | undefined> {
  const simulated = planOf(shrunk.scenario)
  const outline = outlineOf(simulated, shrunk, kind === 'liveness')
  let shortest: ShorterRun | undefined
  let events = comparableEvents(simulated, shrunk)
  let stepsLeft = maxSteps
  if (events <= fewEvents) return undefined
  try {
    for (const trial of guidedTrials({ ...inputs, seed }, outline, stepsPerTrial)) {
      const search = searchOf({ ...trial, protocol })
      await job.inSlices(
        () => !search.advance(stepsPerSlice),
        () => 'looking for a shorter run',
      )
      const { violation, certainty } = search.result()
      if (violation && violation.path.length < events && isSame(violation, outline, shrunk)) {
        const { path: steps, ...rest } = violation
        shortest = {
          name: trial.world.name,
          world: trial.world,
          counterexample: { ...rest, steps },
        }
        events = steps.length
      }
      stepsLeft -= setupSteps + (certainty.kind === 'sampled' ? certainty.steps : 0)
      if (stepsLeft <= 0 || events <= fewEvents || job.signal.aborted) break
    }
  } catch (error) {
    // The simulation has decided the verdict, even if the model checker cannot take the protocol.
    if (!isRefusal(error)) throw error
  }
  return shortest
}

/** The model checker does not count the starts of the nodes, the replies, or the messages that stay in flight. */
function comparableEvents({ steps, nodes }: Plan, { to }: Shrunk): number {
  return steps
    ? steps.filter(({ kind }) => kind !== 'answer').length + to.faults
    : to.events - nodes
}

function outlineOf(plan: Plan, shrunk: Shrunk, isLiveness: boolean): FailureOutline {
  const { protocol, nodes, faults, byzantine, scenario, workload, steps = [] } = plan
  const has = (kind: string) => faults.some(({ action }) => action.kind === kind)
  const [twin] = byzantine.keys()
  const configures = steps.some((step) => 'command' in step && step.command.startsWith('configure'))
  return {
    property: shrunk.property === 'assertion' ? undefined : checkedName(protocol, shrunk.property),
    isLiveness,
    kind: {
      nodes,
      crashes: has('crash'),
      unsyncedWrites: has('crash') && scenario.disk !== 'none',
      ...(twin !== undefined && { twin }),
      lies: [...byzantine.values()].some(({ kind }) => kind === 'lying' || kind === 'corrupting'),
      ownCommands: workload === 'commands',
      // A world with the protocol's own commands gets a third client in place of reads.
      reads: workload === 'commands' ? plan.clients > 2 : shrunk.property === 'linearizability',
      sessions: workload === 'key-value' && shrunk.to.commands > 2,
      membership: plan.membershipChanges && (steps.length === 0 || configures),
    },
    parameters: scenario.parameters ?? {},
    clockError: has('clock') ? 'jump' : has('drift') ? 'drift' : undefined,
  }
}

/** All exceptions violate the same property, so they must also come from the same line. */
function isSame(
  { property, message }: ExploredViolation,
  outline: FailureOutline,
  { because }: Shrunk,
): boolean {
  if (outline.property !== undefined) return property === outline.property
  const location = thrownLocationOf(because)
  return (
    property === 'assertion' && location !== undefined && thrownLocationOf(message) === location
  )
}

function isRefusal(error: unknown): boolean {
  return (
    error instanceof RangeError ||
    error instanceof UsageError ||
    error instanceof UnsoundProtocol ||
    protocolErrorText(error) !== undefined
  )
}
