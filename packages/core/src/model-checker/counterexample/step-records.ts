import type { Type, View } from '../../model/schema/type.ts'
import { unarmed } from '../node/local-state.ts'
import type { ExploreOptions } from '../setup/options.ts'
import type { Step } from '../world/step.ts'
import { takeSteps } from './replay.ts'

/** What a step does to the write-ahead log of its node. */
export interface StepRecords {
  /** The record that a sync makes durable, or those that a crash loses. */
  readonly affected: readonly View[]
  /** The records that are not yet durable after the step. */
  readonly unsynced: readonly View[]
}

/** The records of each step of a path. A twin is represented by its first copy. */
export function recordsOfSteps(options: ExploreOptions, path: readonly Step[]): StepRecords[] {
  const { replay, setting, space } = takeSteps(options, path)
  const type = setting.nodeClass.schema.record as Type<unknown>
  const unsyncedIn = (state: number, node: number): View[] =>
    (setting.nodes[node]?.stateOf(space.local(state, node)).unsynced ?? []).map((record) =>
      type.view(setting.world.record(record)),
    )
  return replay.steps.map(({ step, state }, index) => {
    const node = 'node' in step ? step.node : step.to
    const before = unsyncedIn(replay.steps[index - 1]?.state ?? 0, node)
    const affected =
      step.kind === 'crash'
        ? before.slice(step.survivors)
        : before.slice(0, step.kind === 'sync' ? 1 : 0)
    return { affected, unsynced: unsyncedIn(state, node) }
  })
}

/** For each node, the timers that are set after a path. Empty if the protocol has no timers. */
export function timersAfter(options: ExploreOptions, path: readonly Step[]): string[][] {
  const { replay, setting, space } = takeSteps(options, path)
  const { nodes, timers } = setting.world
  const state = replay.steps.at(-1)?.state ?? 0
  return (timers.length === 0 ? [] : nodes).map((node) => {
    const deadlines = setting.nodes[node]?.stateOf(space.local(state, node)).deadlines ?? []
    return timers.filter((_, timer) => deadlines[timer] !== unarmed)
  })
}
