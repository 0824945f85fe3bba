import type { AnyNode, Checker, NodeId, Output, Protocol, Trigger } from '@quorate/protocol-api'
import type { Simulator } from '../simulator.ts'
import type { TriggerChain } from './chain-spec.ts'
import { receivedTrigger, stateTriggersOf, wroteTrigger } from './trigger-list.ts'

/**
 * A repeating chain that begins with a trigger waits this long between rounds, so that it cannot loop at one
 * instant.
 */
const restMicros = 1_000

interface Waiter {
  /** Undefined: any node. */
  readonly node: NodeId | undefined
  resume(node: NodeId): void
}

/**
 * Fires triggers as the nodes act, and runs the chains that wait for them. It observes the nodes
 * as a checker does, so Byzantine nodes fire no triggers.
 */
export class TriggerWatcher implements Checker {
  readonly property = 'triggers'
  readonly kind = 'safety'
  readonly violation = undefined
  /** Only the state triggers that the run uses, because they are evaluated after every step. */
  readonly #watched: readonly Trigger[]
  /** By node: its current incarnation, and the level of each watched trigger after its last step. */
  readonly #seen: ({ readonly node: AnyNode; readonly levels: number[] } | undefined)[] = []
  readonly #waiting = new Map<string, Waiter[]>()

  /** @param used the names of the triggers that the run waits for */
  constructor(protocol: Protocol, used: readonly string[]) {
    this.#watched = stateTriggersOf(protocol).filter(({ name }) => used.includes(name))
  }

  /** Connects the triggers for events that checkers do not see. Call it before the simulator starts. */
  attach(simulator: Simulator): void {
    const names = simulator.options.node.schema.message.kinds.map(receivedTrigger)
    simulator.deliveryListeners.push((to, _from, { kind }) => {
      if (!simulator.options.byzantine.has(to)) this.fire(names[kind] as string, to)
    })
  }

  /** Advances every chain that is waiting for this trigger. */
  fire(name: string, node: NodeId): void {
    const waiting = this.#waiting.get(name)
    if (!waiting?.length) return
    const isDue = (waiter: Waiter) => (waiter.node ?? node) === node
    this.#waiting.set(
      name,
      waiting.filter((waiter) => !isDue(waiter)),
    )
    for (const { resume } of waiting.filter(isDue)) resume(node)
  }

  /**
   * Calls `act` at the end of a chain, in a separate event.
   * @param act is given the node that fired the chain's last trigger; it returns false to end the
   * repetition
   */
  follow(
    simulator: Simulator,
    chain: TriggerChain,
    act: (it: NodeId | undefined) => boolean,
  ): void {
    const { waits, repeats } = chain
    const proceed = (index: number, it: NodeId | undefined): void => {
      const wait = waits[index]
      if (typeof wait === 'number') after(wait, () => proceed(index + 1, it))
      else if (wait) {
        const resume = (node: NodeId) => proceed(index + 1, node)
        const others = this.#waiting.get(wait.trigger) ?? []
        this.#waiting.set(wait.trigger, [
          ...others,
          { node: wait.isSameNode ? it : undefined, resume },
        ])
      } else if (typeof waits.at(-1) === 'number') end(it)
      else after(0, () => end(it))
    }
    const end = (it: NodeId | undefined): void => {
      if (!act(it) || !repeats) return
      // A leading time is a period, so that chains with the same period stay in step.
      const [period] = waits
      if (typeof period === 'number' && period > 0)
        after(period - (simulator.nowMicros % period), () => proceed(1, undefined))
      else after(restMicros, () => proceed(0, undefined))
    }
    // At least a microsecond passes. A fault that is written with that time, as in a shrunk run,
    // then also comes after the step that fired the trigger.
    const after = (micros: number, next: () => void) =>
      simulator.at(simulator.nowMicros + Math.max(1, micros), next)
    proceed(0, undefined)
  }

  stepped(id: NodeId, node: AnyNode): void {
    const seen = this.#seen[id]
    if (seen?.node !== node) {
      this.#seen[id] = { node, levels: this.#watched.map((one) => Number(one.level(node))) }
      return
    }
    for (let i = 0; i < this.#watched.length; i++) {
      const trigger = this.#watched[i] as Trigger
      const level = Number(trigger.level(node))
      if (level > (seen.levels[i] as number)) this.fire(trigger.name, id)
      seen.levels[i] = level
    }
  }

  recorded(id: NodeId, record: unknown): void {
    this.fire(wroteTrigger((record as { readonly kind: string }).kind), id)
  }

  output(id: NodeId, { kind }: Output): void {
    this.fire(kind === 'restored' ? 'snapshot-installed' : kind, id)
  }

  crashed(id: NodeId): void {
    this.fire('crashed', id)
  }

  restarted(id: NodeId): void {
    this.fire('restarted', id)
  }
}
