import type { Conflict, RunningMonitor } from '@quorate/properties/specification/running-monitor'
import type { Micros, NodeId, Outcome, RequestId } from '@quorate/protocol-api'
import type { MonitorEvent } from '@quorate/protocol-api/contract/specification'
import { copyPlain, plainKey } from '@quorate/protocol-api/plain-data/plain-content'
import { identityByKey } from '../node/value-table.ts'
import type { HistoryInvariant, HistoryVariable, Observation } from './history.ts'

/** The states of some monitors, and their violations. */
export interface MonitorStates {
  /** By monitor. Null once it has read the time in a world that has none, and so can judge no longer. */
  readonly states: readonly unknown[]
  /** By monitor: its first violation. */
  readonly conflicts: readonly (Conflict | undefined)[]
}

/** What monitors know about their world. */
export interface MonitoredWorld {
  readonly nodes: readonly NodeId[]
  /** By node, if the protocol declares roles with counts. */
  readonly roles?: readonly string[] | undefined
  readonly byzantine: readonly NodeId[]
  /** Converts a node's clock to true time. Undefined if clocks stand still. */
  readonly trueMicros: ((node: NodeId, clockMicros: Micros) => Micros) | undefined
}

type AskedRequest = RequestId & { readonly command: unknown }

/** The events of one step, as monitors see them. */
export interface MonitoredStep {
  readonly step: Observation
  readonly isRestart: boolean
  readonly requested: AskedRequest | undefined
  readonly replies: readonly { readonly request: AskedRequest; readonly outcome: Outcome }[]
}

/** Runs monitors on immutable histories. */
export class Monitors {
  readonly initial: MonitorStates
  readonly #monitors: readonly RunningMonitor[]
  readonly #world: MonitoredWorld
  /** The monitors that have read the time in a world that has none. */
  readonly #withoutTime = new Set<RunningMonitor>()

  constructor(monitors: readonly RunningMonitor[], world: MonitoredWorld) {
    this.#monitors = monitors
    this.#world = world
    this.initial = {
      states: monitors.map((one) => one.initialState()),
      conflicts: monitors.map(() => undefined),
    }
  }

  observes({ node, invoked, replies, outputs, isCrash, isStart }: Observation): boolean {
    if (this.#world.byzantine.includes(node)) return false
    return this.#monitors.some(
      ({ monitor }) =>
        (invoked && monitor.requested) ||
        replies.some(({ outcome }) => monitor[outcome.kind === 'done' ? 'replied' : 'refused']) ||
        (outputs.length > 0 && monitor.output) ||
        (isCrash && (monitor.crashed ?? monitor.restarted)) ||
        (isStart && monitor.restarted),
    )
  }

  after(before: MonitorStates, events: MonitoredStep): MonitorStates {
    if (this.#world.byzantine.includes(events.step.node)) return before
    const states = before.states.map((state) => copyPlain(state))
    const conflicts = this.#monitors.map((monitor, i) => {
      if (states[i] === null || before.conflicts[i]) return before.conflicts[i]
      let lacksTime = false
      const conflict = this.#notify(monitor, states[i], events, () => {
        lacksTime = true
      })
      if (!lacksTime) return conflict
      this.#withoutTime.add(monitor)
      states[i] = null
      return undefined
    })
    return { states, conflicts }
  }

  /** For a step whose result is known: repeats it for the monitors that report how often they were called. */
  countCalls({ states, conflicts }: MonitorStates, events: MonitoredStep): void {
    for (const [i, running] of this.#monitors.entries())
      if (!running.monitor.examined && !conflicts[i])
        this.#notify(running, copyPlain(states[i]), events, () => {})
  }

  /** The property of the monitor at this index. */
  invariant(index: number): HistoryInvariant<MonitorStates> {
    const running = this.#monitors[index] as RunningMonitor
    return {
      property: running.monitor.property,
      broken: ({ conflicts }) => conflicts[index],
      examined: ({ states }) =>
        this.#withoutTime.has(running)
          ? { count: 0, text: "no time: it needs a world with clock: 'global'" }
          : running.examined(states[index]),
    }
  }

  #notify(
    monitor: RunningMonitor,
    state: unknown,
    { step, isRestart, requested, replies }: MonitoredStep,
    onMissingTime: () => void,
  ): Conflict | undefined {
    const { nodes, roles, byzantine, trueMicros } = this.#world
    // A clock that advances makes a search much slower, so derived worlds have one only if the time is read.
    const event = <T extends object>(fields: T): MonitorEvent & T => ({
      node: step.node,
      nodes,
      ...(roles && { roles }),
      byzantine,
      get nowMicros() {
        const clockMicros = step.clockMicros?.() ?? 0
        if (!trueMicros) onMissingTime()
        return trueMicros?.(step.node, clockMicros) ?? 0
      },
      ...fields,
    })
    return [
      step.isCrash && monitor.notify(state, 'crashed', event({})),
      isRestart && monitor.notify(state, 'restarted', event({})),
      requested && monitor.notify(state, 'requested', event(requested)),
      ...step.outputs.map((output) => monitor.notify(state, 'output', event({ output }))),
      ...replies.map(({ request, outcome }) =>
        monitor.notifyOfReply(state, event(request), outcome),
      ),
    ].find((conflict) => conflict) as Conflict | undefined
  }
}

/** The history of standard monitors. They need no record of the requests, and allow both reductions. */
export function standardMonitorHistory(
  running: readonly RunningMonitor[],
  world: MonitoredWorld,
): HistoryVariable<MonitorStates> {
  const monitors = new Monitors(running, world)
  // Many steps look the same to a standard monitor, such as all crashes of one node.
  const successors = new WeakMap<MonitorStates, Map<string, MonitorStates>>()
  return {
    initial: monitors.initial,
    observes: (step) => monitors.observes(step),
    after(history, step) {
      const { node, isCrash, invoked, command, outputs, replies } = step
      const events = {
        step,
        isRestart: false,
        requested: invoked && { ...invoked, command },
        replies: replies.map(({ request, outcome }) => ({
          request: { ...request, command: undefined },
          outcome,
        })),
      }
      const key = plainKey([node, isCrash, events.requested, outputs, replies])
      const known = successors.get(history) ?? new Map<string, MonitorStates>()
      successors.set(history, known)
      if (known.has(key)) monitors.countCalls(history, events)
      else known.set(key, monitors.after(history, events))
      return known.get(key) as MonitorStates
    },
    // A conflict counts only by its presence, so that fewer states differ.
    identity: identityByKey(({ conflicts, states }) => plainKey([conflicts.map(Boolean), states])),
    unordered: true,
    rename: ({ states, conflicts }, renaming) => ({
      states: running.map(({ monitor }, i) => monitor.rename?.(states[i], renaming) ?? states[i]),
      conflicts: conflicts.map(
        (one) => one && { ...one, nodes: one.nodes.map((node) => renaming[node] as NodeId) },
      ),
    }),
    always: running.map((_, i) => monitors.invariant(i)),
  }
}
