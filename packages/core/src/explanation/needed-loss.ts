import { brokenIn } from '../diagram/run-diagram.ts'
import { Experiment } from '../experiments/index.ts'
import { hasLostWithSender } from '../experiments/verdict/lost-with-sender.ts'
import type { Step } from '../model-checker/world/step.ts'

const neededLoss =
  'This run needs a crash that loses messages which the node had already sent. If your messages survive their sender, as in a durable queue, declare messagesSurviveSender: true.'

/** The remark on a counterexample, if it has such a loss. The searches keep only the steps that it needs. */
export function lossRemarksOnSteps(steps: readonly Step[]): string[] {
  return steps.some((step) => step.kind === 'lose' && step.withSender) ? [neededLoss] : []
}

/** The remark on a simulated run, if the property holds when its crashes lose nothing. */
export function lossRemarksOnRun(experiment: Experiment, property: string): string[] {
  const { plan } = experiment
  if (plan.protocol.messagesSurviveSender || !hasLostWithSender(experiment)) return []
  const faults = plan.faults.filter(({ action }) => action.kind !== 'drop-sent')
  const without = new Experiment({ ...plan, faults }).complete()
  return brokenIn(without)?.name === property ? [] : [neededLoss]
}
