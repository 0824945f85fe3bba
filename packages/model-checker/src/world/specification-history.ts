import { toHex } from '@quorate/primitives/hex'
import {
  type CommandOperation,
  type CompiledModel,
  compiledModelOf,
} from '@quorate/properties/specification/command-model'
import { goalsOf } from '@quorate/properties/specification/goals'
import { type Conflict, RunningMonitor } from '@quorate/properties/specification/running-monitor'
import type { NodeId, Protocol, Reply, RequestId } from '@quorate/protocol-api'
import { observerMethods } from '@quorate/protocol-api/contract/specification'
import { examined } from '@quorate/protocol-api/contract/verdict'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import type { HistoryInvariant, HistoryVariable, Observation } from './history.ts'
import { sameRequest } from './linearizability.ts'
import {
  type MonitoredStep,
  type MonitoredWorld,
  type MonitorStates,
  Monitors,
} from './monitor-history.ts'
import { specificationIdentity } from './specification-identity.ts'

/** A request that a client has sent. */
export interface SentRequest extends RequestId {
  readonly command: unknown
  /** How often it was sent. */
  readonly attempts: number
  /** Whether it has reached a correct node. */
  readonly isSeen: boolean
  /** How many of its attempts were refused. */
  readonly refusals: number
  /** Its distinct results, in hexadecimal. The client takes the first. */
  readonly results: readonly string[]
  /**
   * With a model: its place in real time. The numbers count only the changes from replies to calls, so runs with the
   * same order of requests have the same numbers.
   */
  readonly call: number
  readonly return: number | undefined
}

/** What the protocol's own specification knows about a run. */
export interface SpecificationState extends MonitorStates {
  /** By client and sequence number. */
  readonly requests: readonly SentRequest[]
  /** The nodes that have crashed and not restarted, if a monitor observes restarts. */
  readonly down: readonly NodeId[]
}

/** The part of a world's history that belongs to the specification. It comes first in every pair of histories. */
export function specificationStateIn(history: unknown): SpecificationState {
  return Array.isArray(history) ? specificationStateIn(history[0]) : (history as SpecificationState)
}

const observesAnything = (goal: object) => observerMethods.some((method) => method in goal)

/** Whether a protocol has monitors, or goals with a state. */
export function hasObservers(protocol: Protocol): boolean {
  return Boolean(protocol.monitors?.length) || goalsOf(protocol).some(observesAnything)
}

/** The history variable of a protocol's own specification: the requests, the model, monitors, and the states of goals. */
export class SpecificationHistory implements HistoryVariable<SpecificationState> {
  readonly initial: SpecificationState
  readonly identity = specificationIdentity<SpecificationState>()
  readonly always: readonly HistoryInvariant<SpecificationState>[]
  readonly #running: readonly RunningMonitor[]
  readonly #monitors: Monitors
  readonly #model: CompiledModel | undefined
  readonly #byzantine: readonly NodeId[]
  readonly #tracksRequests: boolean
  readonly #waits = new Map<string, boolean>()

  constructor(
    protocol: Protocol,
    world: MonitoredWorld,
    { hasClients, checksModel }: { readonly hasClients: boolean; readonly checksModel: boolean },
  ) {
    const { monitors = [] } = protocol
    const observers = [...monitors, ...goalsOf(protocol).filter(observesAnything)]
    this.#running = observers.map((one) => new RunningMonitor(one, protocol))
    const roles = rolesOfNodes(protocol, world.nodes.length)
    this.#monitors = new Monitors(this.#running, { ...world, roles })
    this.#model = checksModel ? compiledModelOf(protocol) : undefined
    this.#byzantine = world.byzantine
    this.#tracksRequests =
      hasClients ||
      checksModel ||
      observers.some((one) => one.requested ?? one.replied ?? one.refused)
    this.initial = { ...this.#monitors.initial, requests: [], down: [] }
    this.always = [
      ...monitors.map((_, i) => this.#monitors.invariant(i)),
      ...(this.#model ? [this.#linearizability(this.#model)] : []),
    ]
  }

  /** The index of a goal's state among the states of a history; −1 if the goal has no methods. */
  indexOf(goal: string): number {
    return this.#running.findLastIndex(({ monitor }) => monitor.property === goal)
  }

  /** Whether the model's results are checked, so that `mustWait` can answer. */
  get hasModel(): boolean {
    return this.#model !== undefined
  }

  /** Whether the model makes a request wait after this history. */
  mustWait({ client, command }: SentRequest, { requests }: SpecificationState): boolean {
    const model = this.#model as CompiledModel
    const history = operationsOf(requests, model)
    const key = JSON.stringify([client, model.commandKey(command), history])
    if (!this.#waits.has(key)) this.#waits.set(key, model.makesWait(command, client, history))
    return this.#waits.get(key) as boolean
  }

  /** A guess at `mustWait`, which is much faster, and which may only miss that a request must wait. */
  seemsToWait(request: SentRequest, history: SpecificationState): boolean {
    const model = this.#model as CompiledModel
    const answered = history.requests.filter(({ results }) => results.length > 0)
    return (
      model.seemsToWait(request.command, request.client, operationsOf(answered, model)) &&
      this.mustWait(request, history)
    )
  }

  readonly observes = (step: Observation): boolean =>
    (this.#tracksRequests && (step.invoked !== undefined || step.replies.length > 0)) ||
    this.#monitors.observes(step)

  readonly after = (before: SpecificationState, step: Observation): SpecificationState => {
    const { node, isCrash, isStart } = step
    const requests = [...before.requests]
    const isCorrect = !this.#byzantine.includes(node)
    const requested = this.#tracksRequests ? this.#noteCall(requests, step, isCorrect) : undefined
    const replies = isCorrect ? step.replies.flatMap((one) => this.#noteReply(requests, one)) : []
    const isRestart = Boolean(isStart) && before.down.includes(node)
    const isNoted = isCrash && this.#running.some(({ monitor }) => monitor.restarted)
    const others = before.down.filter((one) => one !== node)
    return {
      ...this.#monitors.after(before, { step, isRestart, requested, replies }),
      requests,
      down: isNoted ? [...others, node].sort((left, right) => left - right) : others,
    }
  }

  /** Returns the request if monitors are to see it. */
  #noteCall(
    requests: SentRequest[],
    { invoked, command }: Observation,
    isCorrect: boolean,
  ): MonitoredStep['requested'] {
    if (!invoked) return undefined
    const at = requests.findIndex((one) => sameRequest(one, invoked))
    const known = requests[at]
    if (known)
      requests[at] = { ...known, attempts: known.attempts + 1, isSeen: known.isSeen || isCorrect }
    else {
      const latest = latestCall(requests)
      const call = requests.some((one) => (one.return ?? 0) > latest) ? latest + 2 : latest
      const progress = { attempts: 1, isSeen: isCorrect, refusals: 0, results: [] }
      requests.push({ ...invoked, command, ...progress, call, return: undefined })
      requests.sort((left, right) => left.client - right.client || left.sequence - right.sequence)
    }
    return isCorrect && !known?.isSeen ? { ...invoked, command } : undefined
  }

  /** Returns the reply if monitors are to see it. */
  #noteReply(requests: SentRequest[], { request, outcome }: Reply): MonitoredStep['replies'] {
    const at = requests.findIndex((one) => sameRequest(one, request))
    const sent = requests[at]
    if (!sent) return []
    if (outcome.kind === 'refused')
      requests[at] = { ...sent, refusals: Math.min(sent.refusals + 1, sent.attempts) }
    else {
      const result = toHex(outcome.result)
      if (sent.results.includes(result)) return []
      const returned = this.#model && (sent.return ?? latestCall(requests) + 1)
      requests[at] = { ...sent, results: [...sent.results, result], return: returned }
    }
    return sent.isSeen ? [{ request: { ...request, command: sent.command }, outcome }] : []
  }

  #linearizability(model: CompiledModel): HistoryInvariant<SpecificationState> {
    const known = new Map<string, Conflict | undefined>()
    return {
      property: 'linearizability',
      examined: ({ requests }) =>
        examined(requests.filter(({ results }) => results.length > 0).length, 'result'),
      broken({ requests }) {
        const history = operationsOf(requests, model)
        const key = JSON.stringify(history)
        if (!known.has(key)) {
          const found = model.verdictOn(history)
          const isViolated = found.verdict === 'violated'
          known.set(
            key,
            isViolated ? { message: model.violationText(found), nodes: [] } : undefined,
          )
        }
        return known.get(key)
      },
    }
  }
}

function latestCall(requests: readonly SentRequest[]): number {
  return requests.reduce((latest, { call }) => Math.max(latest, call), 0)
}

/** A request that was refused every time had no effect. */
function operationsOf(requests: readonly SentRequest[], model: CompiledModel): CommandOperation[] {
  return requests
    .filter(({ results, refusals, attempts }) => results.length > 0 || refusals < attempts)
    .map(({ client, call, return: returned, command, results }) => ({
      client,
      call,
      return: returned,
      command: model.commandKey(command),
      result: results[0],
    }))
}
