import type { Micros, Protocol } from '@quorate/protocol-api'
import { Experiment, type ExperimentOptions } from '@quorate/simulator/experiments/experiment'
import type { Plan } from '@quorate/simulator/experiments/plan/plan'
import { defaultDelayBound } from '@quorate/simulator/simulation/network/synchrony'
import type { Simulator } from '@quorate/simulator/simulation/simulator'

/** If node 0 is not elected in this time, the others may compete. */
const maxHeadStartMicros = 60_000_000
const pollMicros = 10_000

export function hasStableLeader({ axes, leader, shape }: Protocol): boolean {
  return shape === 'log' && leader !== undefined && axes?.proposer === 'stable leader'
}

/**
 * Starts a run. If the protocol has a stable leader, node 0 wins the first election: the timers of the
 * others wait until it has. Later elections are as the protocol has them.
 */
export function startRun(plan: Plan, options?: ExperimentOptions): Experiment {
  const experiment = new Experiment(plan, options)
  if (hasStableLeader(plan.protocol) && !leads(experiment.world)) giveHeadStart(experiment.world)
  return experiment
}

/** When node 0 leads in a run of this plan, and all nodes know it. */
export function electedMicrosOf(plan: Plan): Micros {
  const { world: simulator } = startRun({ ...plan, workload: 'none', clients: 0, faults: [] })
  while (!leads(simulator) && simulator.nowMicros < maxHeadStartMicros && !simulator.stopped)
    simulator.advance(simulator.nowMicros + pollMicros)
  return simulator.nowMicros === 0
    ? 0
    : simulator.nowMicros + defaultDelayBound(plan.network) + pollMicros
}

/** Whether node 0 is the leader. */
export function leads({ hosts, options: { protocol } }: Simulator): boolean {
  const node = hosts[0]?.node
  return node !== undefined && protocol.roleOf(node) === protocol.leader
}

function giveHeadStart(simulator: Simulator): void {
  const held = simulator.hosts.slice(1).flatMap(({ timers }) =>
    simulator.options.node.schema.timers.flatMap((name) => {
      const delayMicros = timers.dueMicros(name)
      if (delayMicros === undefined) return []
      timers.set(name, maxHeadStartMicros + delayMicros)
      return [{ timers, name, delayMicros }]
    }),
  )
  const poll = () => {
    if (simulator.nowMicros >= maxHeadStartMicros) return
    if (!leads(simulator)) return simulator.at(simulator.nowMicros + pollMicros, poll)
    for (const { timers, name, delayMicros } of held) {
      // A node that has heard from the leader may have set its timer again.
      if (timers.dueMicros(name) === maxHeadStartMicros + delayMicros)
        timers.set(name, simulator.nowMicros + delayMicros)
    }
  }
  poll()
}
