import { Experiment, type Plan } from '../experiments/index.ts'
import type { Output } from '../model/output.ts'

/**
 * A run that keeps what a trace omits for some chosen events: what was received, and the nodes' outputs.
 * The caller advances the experiment to the last of these events.
 */
export class WatchedRun {
  readonly experiment: Experiment
  /** By event: a message, a command, a reply, or the description of a fault. */
  readonly contents: ReadonlyMap<number, unknown>
  readonly outputs: ReadonlyMap<number, readonly Output[]>

  constructor(plan: Plan, events: readonly number[]) {
    const wanted = new Set(events)
    const contents = new Map<number, unknown>()
    const outputs = new Map<number, Output[]>()
    this.contents = contents
    this.outputs = outputs
    this.experiment = new Experiment(plan, {
      recordTrace: true,
      recordCauses: true,
      onContent: (event, content) => {
        if (wanted.has(event)) contents.set(event, content)
      },
    })
    const { world } = this.experiment
    const { onOutput } = world
    world.onOutput = (node, output) => {
      const event = world.trace.current
      if (wanted.has(event)) outputs.set(event, [...(outputs.get(event) ?? []), output])
      onOutput?.(node, output)
    }
  }
}
