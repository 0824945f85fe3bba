import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import { blockIntervalOf } from '@quorate/protocol-api/system-model/block-interval'
import type { Experiment, ExperimentOptions } from '@quorate/simulator/experiments/experiment'
import type { Plan } from '@quorate/simulator/experiments/plan/plan'
import type { Scenario } from '@quorate/simulator/experiments/scenario/scenario'
import { deployedPlan } from './deployed-plan.ts'
import type { Deployment } from './deployment.ts'
import { startRun } from './placed-leader.ts'

/** The plan of one run of a chain, with the parameters of the system that it stands for. */
export function chainPlan(deployment: Deployment, run: Partial<Scenario> = {}): Plan {
  const real = deployment.protocol.realChain
  const parameters = { ...real?.capacityParameters, ...real?.otherParameters }
  return deployedPlan(deployment, { ...run, parameters })
}

/** Starts a run whose transactions, if it has any, are as large as those of the real system. */
export function startChainRun(plan: Plan, options?: ExperimentOptions): Experiment {
  const experiment = startRun(plan, options)
  const { transactions } = experiment.clients
  if (transactions)
    transactions.minTransactionBytes = plan.protocol.realChain?.transactionBytes ?? 0
  return experiment
}

/** The mean time between a chain's blocks. */
export function intervalMicrosOf(deployment: Deployment): Micros {
  return blockIntervalOf(chainPlan(deployment)) ?? microsPerSecond
}

/** A time in the syntax of a scenario. */
export function scenarioDuration(micros: number): string {
  return `${Math.ceil(micros)}us`
}
