import { pluralize } from '@quorate/primitives/quantity'
import type { Experiment } from '../experiments/experiment.ts'

/** The size of a run. */
export interface RunSize {
  readonly nodes: number
  /** The number of Byzantine nodes. */
  readonly byzantine: number
  /** The number of injected faults. */
  readonly faults: number
  /** The number of client commands that reached a node. */
  readonly commands: number
  /** The number of events in the trace. */
  readonly events: number
}

/** @internal The size of a run whose trace was recorded. */
export function sizeOf({ plan, faults, world: simulator }: Experiment): RunSize {
  const { trace } = simulator
  let commands = 0
  for (let event = 0; event < trace.length; event++)
    if (trace.at(event).kind === 'propose') commands++
  return {
    nodes: plan.nodes,
    byzantine: plan.byzantine.size,
    faults: faults.injected.length,
    commands,
    events: trace.length,
  }
}

/** `5 nodes, 41 faults, 310 commands, 18,204 events`; zeros are left out. */
export function sizeText({ nodes, byzantine, faults, commands, events }: RunSize): string {
  const parts = [
    byzantine > 0
      ? `${pluralize(nodes, 'node')} (${byzantine} Byzantine)`
      : pluralize(nodes, 'node'),
    ...(faults > 0 ? [pluralize(faults, 'fault')] : []),
    ...(commands > 0 ? [pluralize(commands, 'command')] : []),
    pluralize(events, 'event'),
  ]
  return parts.join(', ')
}
