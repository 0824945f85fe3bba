import type { Type, View } from '@quorate/protocol-api/contract/schema/type'
import type { StepRecords } from '@quorate/reports/diagram/node-effects'
import { unarmed } from '../node/local-state.ts'
import type { ExploreOptions } from '../setup/options.ts'
import type { Step } from '../world/step.ts'
import { takeSteps } from './replay.ts'

/** What the hosts of the nodes hold along a path. */
interface HostStates {
  /** By step. */
  readonly records: readonly StepRecords[]
  /** By node: the timers that are set after the last step. Empty if the protocol has no timers. */
  readonly timers: readonly (readonly string[])[]
}

/** Replays a path. A twin is represented by its first copy. */
export function hostStatesOf(options: ExploreOptions, path: readonly Step[]): HostStates {
  const { replay, setup, space } = takeSteps(options, path)
  const type = setup.nodeClass.schema.record as Type<unknown>
  const hostIn = (state: number, node: number) =>
    setup.nodes[node]?.stateOf(space.local(state, node))
  const unsyncedIn = (state: number, node: number): View[] =>
    (hostIn(state, node)?.unsynced ?? []).map((record) => type.view(setup.world.record(record)))
  const records = replay.steps.map(({ step, state, written = [] }, index) => {
    const node = 'node' in step ? step.node : step.to
    const before = unsyncedIn(replay.steps[index - 1]?.state ?? 0, node)
    const affected =
      step.kind === 'crash'
        ? before.slice(step.survivors)
        : before.slice(0, step.kind === 'sync' ? 1 : 0)
    const views = written.map((record) => type.view(record))
    return { written: views, affected, unsynced: unsyncedIn(state, node) }
  })
  const { nodes, timers: names } = setup.world
  const last = replay.steps.at(-1)?.state ?? 0
  const timers = (names.length === 0 ? [] : nodes).map((node) =>
    names.filter((_, timer) => hostIn(last, node)?.deadlines[timer] !== unarmed),
  )
  return { records, timers }
}
