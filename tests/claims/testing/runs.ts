// The runs that a claim includes, under the widest reading of its data.

import type { CheckReport } from 'quorate/engines'
import {
  afterCrash,
  afterInput,
  afterSync,
  type ClusterConfig,
  nodeAt,
  type State,
  stopped,
  withoutMessage,
} from './cluster.ts'
import type { Input, Table } from './table.ts'

export type Claim = CheckReport['claims'][number]

/** The claim has something that the naive checker does not model. */
export class NotModelled extends Error {}

type Move = readonly [event: string, next: State]

const modelledConditions = [
  'opening',
  'atMost',
  'only',
  'messagesSurviveSender',
  'idleTimers',
  'draws',
  'instantDisk',
  'neededNodes',
]

/** Counts an event against its bound. The result is empty if the bound is used up. */
function spend(state: State, event: string, bound: number | 'any'): State[] {
  if (bound === 'any') return [state]
  const count = state.used[event] ?? 0
  return count < bound ? [{ ...state, used: { ...state.used, [event]: count + 1 } }] : []
}

function requestedValue(request: Claim['requests'][number]): string {
  const value = request.propose ?? request.command?.value
  if (typeof value !== 'string') throw new NotModelled('a kind of request')
  return value
}

export class Runs {
  readonly #table: Table
  readonly #claim: Claim
  /** One configuration for each value that `random` may return. */
  readonly #configs: readonly ClusterConfig[]

  constructor(table: Table, claim: Claim) {
    const { conditions, parameters } = claim
    const unknown = Object.keys(conditions).find((key) => !modelledConditions.includes(key))
    if (unknown) throw new NotModelled(unknown)
    this.#table = table
    this.#claim = claim
    const durable = conditions.instantDisk ? 'after the step' : 'at any later time'
    const config = { table, parameter: parameters.mode ?? 0, durable } as const
    this.#configs = (conditions.draws ?? [0, 0.5, 0.99]).map((draw) => ({ ...config, draw }))
  }

  /** The state after the opening. During the opening, no record stays unsynced, and every draw has the first value. */
  initial(): State {
    const { nodes, requests, conditions } = this.#claim
    // The manual does not say whether an eager message is older than a message sent earlier in the same step. `settle`
    // takes it to be older, unless the disk is instant and the channels reorder.
    const durable =
      conditions.instantDisk && this.#table.channels.reorder ? 'at once' : 'after the step'
    const config: ClusterConfig = {
      draw: 0,
      parameter: 0,
      ...this.#configs[0],
      table: this.#table,
      durable,
    }
    let state = stopped(nodes)
    for (let id = 0; id < nodes; id++) state = afterInput(config, state, id, { kind: 'start' })
    // No table sends a message when it starts, so `started` and `settled` are the same.
    for (const event of typeof conditions.opening === 'object' ? conditions.opening : []) {
      if ('timeout' in event)
        state = afterInput(config, state, event.node, {
          kind: event.timeout === 'tick' ? 'tick' : 'tock',
        })
      else if ('crash' in event) state = afterCrash(state, event.crash)
      else if ('lose' in event) state = { ...state, network: [] }
      else if ('put' in event) {
        const request = requests[event.put]
        const id = event.node ?? request?.nodes[0]
        if (!request || id === undefined)
          throw new Error(`the opening sends request ${event.put}, which the claim lacks`)
        state = afterInput(config, state, id, { kind: 'request', value: requestedValue(request) })
        state = { ...state, used: { ...state.used, [`request ${event.put}`]: 1 } }
      } else if ('settle' in event && event.settle === 'all') {
        for (let [message] = state.network; message; [message] = state.network)
          state = afterInput(config, withoutMessage(state, 0), message.to, message)
      } else throw new NotModelled('an event of the opening')
    }
    return state
  }

  meetsConstraints({ nodes }: State): boolean {
    const { atMost = {}, only = [] } = this.#claim.conditions
    return nodes.every(
      (node, id) =>
        !node.up ||
        (Object.entries(atMost).every(([field, bound]) => Reflect.get(node, field) <= bound) &&
          only.every(
            (rule) =>
              rule.nodes?.includes(id) === false || rule.is.includes(Reflect.get(node, rule.field)),
          )),
    )
  }

  *moves(state: State): Generator<Move> {
    const { bounds } = this.#claim
    yield* this.#deliveries(state)
    for (const [id, node] of state.nodes.entries()) {
      if (!node.up) {
        yield* this.#inputs(spend(state, 'restarts', bounds.restarts), id, { kind: 'start' })
        continue
      }
      yield* this.#requests(state, id)
      yield* this.#timeouts(state, id)
      if (node.waiting) yield [`${id} syncs`, afterSync(state, id)]
      for (const next of spend(state, 'crashes', bounds.crashes))
        for (const cut of this.#cutShort(afterCrash(next, id), id)) yield [`${id} crashes`, cut]
    }
  }

  *#inputs(states: readonly State[], id: number, input: Input, remark = ''): Generator<Move> {
    const event = `${id}: ${input.kind}${'value' in input ? ` ${input.value}` : ''}${remark}`
    const settings = input.kind === this.#table.drawsOn ? this.#configs : this.#configs.slice(0, 1)
    for (const state of states)
      for (const config of settings) yield [event, afterInput(config, state, id, input)]
  }

  *#requests(state: State, id: number): Generator<Move> {
    for (const [index, request] of this.#claim.requests.entries()) {
      if (!request.nodes.includes(id)) continue
      const unsent = spend(
        state,
        request.toAll ? `request ${index} at ${id}` : `request ${index}`,
        1,
      )
      yield* this.#inputs(unsent, id, { kind: 'request', value: requestedValue(request) })
    }
    // A client may give up at any moment, so it never has to wait for a reply.
    for (const [index, { nodes, requests }] of this.#claim.clients.entries())
      for (const value of nodes.includes(id) ? ['a', 'b'] : [])
        yield* this.#inputs(spend(state, `client ${index}`, requests), id, {
          kind: 'request',
          value,
        })
  }

  *#timeouts(state: State, id: number): Generator<Move> {
    const { timeouts } = this.#claim.bounds
    for (const kind of nodeAt(state, id).timers) {
      if (this.#claim.conditions.idleTimers?.includes(kind)) continue
      const allowed =
        typeof timeouts === 'object'
          ? spend(state, kind, timeouts[kind] ?? 0)
          : spend(state, 'timeouts', timeouts)
      yield* this.#inputs(allowed, id, { kind })
    }
  }

  /** Messages are lost only on ordered channels. On other channels, no safety property can tell a loss from a delay. */
  *#deliveries(state: State): Generator<Move> {
    const { losses, duplications } = this.#claim.bounds
    const { reorder } = this.#table.channels
    for (const [index, message] of state.network.entries()) {
      const { from, to } = message
      if (
        !reorder &&
        state.network.findIndex((other) => other.from === from && other.to === to) < index
      )
        continue
      const rest = withoutMessage(state, index)
      const { up } = nodeAt(state, to)
      if (up) {
        yield* this.#inputs([rest], to, message)
        yield* this.#inputs(
          spend(state, 'duplications', duplications),
          to,
          message,
          ' (a copy stays in flight)',
        )
      }
      if (reorder) continue
      for (const next of up ? spend(rest, 'losses', losses) : [rest])
        yield [`${message.kind} to ${to} is lost`, next]
    }
  }

  /** A crash may lose the newest messages on each ordered channel from the crashed node. */
  #cutShort(state: State, id: number): State[] {
    const { channels, messagesSurviveSender } = this.#table
    if (channels.reorder || (this.#claim.conditions.messagesSurviveSender ?? messagesSurviveSender))
      return [state]
    const cuts = (whole: State, to: number): State[] => {
      const newest = whole.network.findLastIndex(
        (message) => message.from === id && message.to === to,
      )
      return newest < 0 ? [whole] : [whole, ...cuts(withoutMessage(whole, newest), to)]
    }
    return state.nodes.reduce((states, _, to) => states.flatMap((one) => cuts(one, to)), [state])
  }
}
