import type { Micros, NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { ExploreOptions } from '../setup/options.ts'
import { initialStateOf } from '../states/initial-state.ts'
import type { Step, StepEffects } from '../world/step.ts'
import { takeSteps } from './replay.ts'

/** What clients and monitors see of a step of a correct node. */
export interface ObservedStep extends Pick<StepEffects, 'invoked' | 'outputs' | 'replies'> {
  /** Counted from 1. The starts and the world's opening are all step 0. */
  readonly number: number
  readonly node: NodeId
  readonly isCrash: boolean
  readonly isRestart: boolean
  /** How long the node's clock has run. */
  readonly clockMicros: Micros
}

/** Replays the opening of a world and a path. A Byzantine node's steps keep only the requests that reach it. */
export function observedSteps(options: ExploreOptions, path: readonly Step[]): ObservedStep[] {
  const { replay, setup, space } = takeSteps<AnyNode>(options, path)
  const clockOf = (slot: number, local: number) =>
    setup.nodes[slot]?.stateOf(local).clockMicros ?? 0
  const steps: ObservedStep[] = []
  const started = new Set<number>()
  initialStateOf(setup, (slot, node, { invoked: request, command, ...outcome }) => {
    const { outputs, replies, isCrash = false, isStart = false, next } = outcome
    steps.push({
      number: 0,
      node,
      ...(request && { invoked: { request, command } }),
      outputs,
      replies,
      isCrash,
      isRestart: isStart && started.has(slot),
      clockMicros: clockOf(slot, next),
    })
    started.add(slot)
  })
  for (const [index, { step, state, invoked, outputs, replies }] of replay.steps.entries()) {
    const node = 'node' in step ? step.node : step.to
    steps.push({
      number: index + 1,
      node,
      ...(invoked && { invoked }),
      outputs,
      replies,
      isCrash: step.kind === 'crash',
      isRestart: step.kind === 'restart',
      clockMicros: clockOf(node, space.local(state, node)),
    })
  }
  return steps.map((step) =>
    setup.byzantine.includes(step.node) ? { ...step, outputs: [], replies: [] } : step,
  )
}
