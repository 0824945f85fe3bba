import { Experiment, type PropertyReport, planOf } from '@quorate/core/experiments'
import { explore, worldOptions } from '@quorate/core/model-checker'
import { protocolNamed } from '@quorate/core/protocols'
import { scenarioOf, settingsOf } from '../scenario-address.ts'

/** A test of what a lesson claims. */
export type Check =
  /** Model-checks one of a protocol's worlds, and expects no violation. */
  | {
      readonly kind: 'model-check'
      readonly protocol: string
      /** One of the protocol's own worlds. */
      readonly world: string
      /** A one-sentence description of the check. */
      readonly text: string
    }
  /** Simulates one run, and expects this verdict. */
  | {
      readonly kind: 'run'
      readonly scenario: string
      readonly verdict: 'held' | 'violated' | 'inconclusive'
      /** The property that is violated, or cannot be shown. */
      readonly property?: string
      readonly text: string
    }

/** The result of a check. */
export interface Checked {
  /** Whether the result matches the lesson's claim. */
  readonly isConfirmed: boolean
  /** The number of states explored, or of events simulated. */
  readonly states?: number
  readonly events?: number
}

/** Runs a check, which can take a few seconds. */
export function checkClaim(check: Check): Checked {
  return check.kind === 'run' ? run(check) : modelCheck(check)
}

function modelCheck({
  protocol: name,
  world: worldName,
}: Check & { kind: 'model-check' }): Checked {
  const protocol = protocolNamed(name)
  const world = protocol?.worlds?.find((one) => one.name === worldName)
  if (!protocol || !world) throw new RangeError(`${name} has no world '${worldName}'`)
  const { verdict, uniqueStates } = explore(worldOptions(protocol, world))
  return { isConfirmed: verdict === 'held', states: uniqueStates }
}

function run({ scenario, verdict, property }: Check & { kind: 'run' }): Checked {
  const experiment = new Experiment(planOf(scenarioOf(settingsOf(scenario)))).complete()
  const report = experiment.report(0)
  const isOfProperty = ({ name, held }: PropertyReport) => name === property && !held
  return {
    isConfirmed:
      report.verdict === verdict &&
      (property === undefined || report.properties.some(isOfProperty)),
    events: report.metrics.events,
  }
}
