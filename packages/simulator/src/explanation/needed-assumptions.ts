import { brokenByFaultyNodes } from '@quorate/protocol-api/system-model/assumptions'
import { neededIn } from '@quorate/reports/explanation/needed-assumptions'
import { brokenIn } from '../diagram/run-diagram.ts'
import { Experiment } from '../experiments/index.ts'
import type { Plan } from '../experiments/plan/plan.ts'
import { breachesOf, stoppedNodes } from '../experiments/verdict/broken-assumptions.ts'
import type { FaultAction } from '../simulation/faults/fault.ts'

/** The assumptions that a simulated run has to break in order to violate the property. */
export function assumptionsNeededByRun(experiment: Experiment, property: string): string[] {
  const changed = (change: (plan: Plan) => Partial<Plan>) => (run: Experiment) => {
    const other = new Experiment({ ...run.plan, ...change(run.plan) }).complete()
    return brokenIn(other)?.name === property ? other : undefined
  }
  const withoutFaults = suspectsIn(experiment).map((actions) =>
    changed(({ faults }) => ({
      faults: faults.filter(({ action }) => !actions.some((one) => isInjectedAs(action, one))),
    })),
  )
  const { byzantine, synchrony } = experiment.plan
  const withoutNodes = [...byzantine.keys()].map((node) =>
    changed((plan) => ({ byzantine: new Map([...plan.byzantine].filter(([id]) => id !== node)) })),
  )
  const isAsynchronous = ['asynchronous', 'partial'].includes(synchrony.kind)
  const inTime = isAsynchronous ? [changed(() => ({ synchrony: { kind: 'synchronous' } }))] : []
  return neededIn(experiment, [...withoutFaults, ...withoutNodes, ...inTime], brokenInRun)
}

function brokenInRun({ plan, faults: { injected } }: Experiment): string[] {
  const { protocol, nodes, parameters } = plan
  const stopped = [...new Set(stoppedNodes(protocol, nodes, injected))]
  // Too many crashes excuse a run from progress, so they are no breach until they break safety.
  const ofCrashes =
    protocol.family === 'crash' && brokenByFaultyNodes(protocol, nodes, stopped, parameters)
  const ofBreaches = breachesOf(plan, injected).map(({ assumption }) => assumption)
  return [...new Set([...(ofCrashes ? [ofCrashes] : []), ...ofBreaches])]
}

/** The faults that break each assumption, and each crash after which a node must stay down. */
function suspectsIn({ plan, faults: { injected } }: Experiment): FaultAction[][] {
  const groups = new Map<string, FaultAction[]>()
  for (const { assumption, action } of breachesOf(plan, injected))
    if (action) groups.set(assumption, [...(groups.get(assumption) ?? []), action])
  const stops = injected.filter((one) => stoppedNodes(plan.protocol, plan.nodes, [one]).length > 0)
  return [...groups.values(), ...stops.map(({ action }) => [action])]
}

/** The sides of a partition are resolved into a new action as it is injected. */
function isInjectedAs(planned: FaultAction, injected: FaultAction): boolean {
  return planned === injected || ('sides' in planned && planned.kind === injected.kind)
}
