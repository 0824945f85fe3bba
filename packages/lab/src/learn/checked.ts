import { Experiment, type PropertyReport, planOf } from '@quorate/core/experiments'
import { explore, worldOptions } from '@quorate/core/model-checker'
import { protocolNamed } from '@quorate/core/protocols'
import { scenarioOf, settingsOf } from '../scenario-address.ts'
import type { Check } from './lesson.ts'

/** The result of a check. */
export interface Checked {
  /** Whether the result matches the lesson's claim. */
  readonly isConfirmed: boolean
  /** The number of states explored, or of events simulated. */
  readonly states?: number
  readonly events?: number
}

/** Runs a check, which can take a few seconds. */
export function checked(check: Check): Checked {
  return check.kind === 'run' ? run(check) : everyOrder(check)
}

function everyOrder({
  protocol: name,
  world: worldName,
}: Check & { kind: 'every-order' }): Checked {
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
