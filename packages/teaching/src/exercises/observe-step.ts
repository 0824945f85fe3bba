import type { ExploredNode } from '@quorate/model-checker/node/explored-node'
import { localEvent, sync } from '@quorate/model-checker/node/local-event'
import { unarmed } from '@quorate/model-checker/node/local-state'
import type { StepOutcome } from '@quorate/model-checker/node/step-outcome'
import type { SearchSetup } from '@quorate/model-checker/setup/search-setup'
import type { AnyNode, Output } from '@quorate/protocol-api'
import type { Observation, TimerEffect } from './expectations.ts'

export interface ObservedStep extends Omit<Observation, 'event' | 'before' | 'after'> {
  /** The id of the node's local state after the step. */
  readonly local: number
  /** Undefined if the node is down. */
  readonly after: AnyNode | undefined
  /** The ids of the messages, in the order in which the model checker's openings put them in flight. */
  readonly envelopes: readonly number[]
  readonly outputs: readonly Output[]
}

/**
 * Syncs the records of a step one by one, and collects all that the step did.
 * @param from the local state before the step; undefined for the start
 */
export function observeStep(
  setup: SearchSetup<AnyNode>,
  node: ExploredNode<AnyNode>,
  from: number | undefined,
  first: StepOutcome,
): ObservedStep {
  const outcomes = [first]
  let local = first.next
  let { thrown } = first
  while (thrown === undefined && node.stateOf(local).unsynced.length > 0) {
    const synced = node.step(local, localEvent(sync, 0))[0] as StepOutcome
    thrown = synced.thrown
    local = synced.next
    outcomes.push(synced)
  }
  const { envelopes } = setup.world
  const sent = outcomes.flatMap(({ next, sent: ids }) => {
    const { disk } = node.parts(next)
    return ids.map((id) => ({ to: envelopes.to(id), message: envelopes.message(id), disk }))
  })
  const fields = Object.entries(node.nodeClass.state.fields)
  return {
    local,
    after: node.node(local),
    envelopes: outcomes.flatMap((one) => one.sent).sort((left, right) => left - right),
    sent,
    outputs: first.outputs,
    replies: outcomes.flatMap((one) => one.replies),
    disks: outcomes.map(({ next }) => node.parts(next).disk),
    durableFields: fields.filter(([, type]) => type.durable).map(([name]) => name),
    timers: timerEffects(setup, node, from, first),
    error: thrown === undefined ? undefined : { text: thrown, isInApply: outcomes.length > 1 },
  }
}

export function runningTimers(
  { world }: SearchSetup<AnyNode>,
  node: ExploredNode<AnyNode>,
  local: number,
): string[] {
  const { deadlines } = node.stateOf(local)
  return world.timers.filter((_, index) => deadlines[index] !== unarmed)
}

function timerEffects(
  setup: SearchSetup<AnyNode>,
  node: ExploredNode<AnyNode>,
  from: number | undefined,
  { next, timersSet }: StepOutcome,
): Map<string, TimerEffect> {
  const before = from === undefined ? [] : runningTimers(setup, node, from)
  const after = runningTimers(setup, node, next)
  const effectOn = (timer: string, index: number): TimerEffect => {
    if (!after.includes(timer)) return before.includes(timer) ? 'stopped' : 'not running'
    return timersSet.some(([set]) => set === index) ? 'restarted' : 'left running'
  }
  return new Map(setup.world.timers.map((timer, index) => [timer, effectOn(timer, index)]))
}
