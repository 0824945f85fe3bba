import type { Step } from '@quorate/model-checker/world/step'
import type { Protocol } from '@quorate/protocol-api'
import { channelFaultsOf } from '@quorate/protocol-api/contract/channels'
import { brokenIn } from '../diagram/run-diagram.ts'
import { Experiment } from '../experiments/index.ts'
import { hasLostWithSender } from '../experiments/verdict/lost-with-sender.ts'

const neededLoss =
  'This run needs a crash that loses messages which the node had already sent. If your messages survive their sender, as in a durable queue, declare messagesSurviveSender: true.'

/** A lossy channel could lose the same messages without a crash, so the declaration would not help. */
function mayRuleOutLoss(protocol: Protocol): boolean {
  return !protocol.messagesSurviveSender && !channelFaultsOf(protocol).lose
}

/** The remark on a counterexample, if it has such a loss. The searches keep only the steps that it needs. */
export function lossRemarksOnSteps(
  protocol: Protocol | undefined,
  steps: readonly Step[],
): string[] {
  const hasLoss = steps.some((step) => step.kind === 'lose' && step.withSender)
  return hasLoss && protocol && mayRuleOutLoss(protocol) ? [neededLoss] : []
}

/** The remark on a simulated run, if the property holds when its crashes lose nothing. */
export function lossRemarksOnRun(experiment: Experiment, property: string): string[] {
  const { plan } = experiment
  if (!mayRuleOutLoss(plan.protocol) || !hasLostWithSender(experiment)) return []
  const faults = plan.faults.filter(({ action }) => action.kind !== 'drop-sent')
  const without = new Experiment({ ...plan, faults }).complete()
  return brokenIn(without)?.name === property ? [] : [neededLoss]
}
