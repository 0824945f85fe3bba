import type { NodeId, Outcome, Protocol, RequestId } from '@quorate/protocol-api'
import type { Renaming } from '@quorate/protocol-api/contract/schema/rename'
import {
  type Monitor,
  type MonitorEvent,
  type ObserverMethod,
  observerMethods,
  type Unchecked,
} from '@quorate/protocol-api/contract/specification'
import { type Examined, examined } from '@quorate/protocol-api/contract/verdict'
import { exactKey } from '@quorate/protocol-api/plain-data/exact-key'
import {
  copyPlainParts,
  copyWithoutAliases,
  plainKey,
} from '@quorate/protocol-api/plain-data/plain-content'
import { decodedResult, kindOfCommand } from './own-commands.ts'
import { resultWords } from './request-text.ts'

/** A monitor of a standard property. It sees results as bytes, and its result does not depend on the order of events. */
export interface StandardMonitor<State = Unchecked> extends Monitor<State> {
  readonly isStandard: true
  examined?(state: State): Examined
  /** The state after the nodes are renumbered, if it names any. */
  rename?(state: State, renaming: Renaming): State
}

/** Why a property is violated. */
export interface Conflict {
  readonly message: string
  readonly nodes: readonly NodeId[]
}

/** Faults need not happen in every run, so a monitor counts as exercised without them. */
const requiredMethods: readonly ObserverMethod[] = ['requested', 'replied', 'output']
const nouns = {
  requested: ['request'],
  replied: ['reply', 'replies'],
  refused: ['refusal'],
  output: ['output'],
  crashed: ['crash', 'crashes'],
  restarted: ['restart'],
} as const satisfies Record<ObserverMethod, readonly [string, string?]>

/** The fields of an event whose data belongs to a node or a client. */
const dataFields = ['command', 'result', 'output'] as const

/** A monitor may keep an event's data in its state. Neither the monitor nor the node may change the other's data. */
function copyData(
  event: MonitorEvent & { [field in (typeof dataFields)[number]]?: unknown },
): void {
  for (const field of dataFields) if (field in event) event[field] = copyPlainParts(event[field])
}

/** Calls the methods of a monitor, or of a goal, and notes what it has examined. The caller keeps the state. */
export class RunningMonitor {
  readonly monitor: Monitor & Partial<StandardMonitor>
  readonly #protocol: Pick<Protocol, 'result'>
  readonly #calls = new Map<ObserverMethod, number>()
  /** The key of the initial state, until a method has changed the state. Undefined if there is no state. */
  #unchangedKey: string | undefined

  constructor(monitor: Monitor & Partial<StandardMonitor>, protocol: Pick<Protocol, 'result'>) {
    this.monitor = monitor
    this.#protocol = monitor.isStandard ? {} : protocol
    const initial = this.initialState()
    const isEmpty = plainKey(initial) === plainKey({})
    this.#unchangedKey = isEmpty || monitor.isStandard ? undefined : exactKey(initial)
  }

  initialState(): unknown {
    return copyWithoutAliases(this.monitor.initial ?? {})
  }

  /** @param event is changed: its data is replaced by a copy */
  notify(state: unknown, method: ObserverMethod, event: MonitorEvent): Conflict | undefined {
    if (!this.monitor[method]) return undefined
    this.#calls.set(method, (this.#calls.get(method) ?? 0) + 1)
    if (!this.monitor.isStandard) copyData(event)
    const verdict = this.monitor[method](state, event as never)
    if (this.#unchangedKey !== undefined && exactKey(state) !== this.#unchangedKey)
      this.#unchangedKey = undefined
    if (!verdict) return undefined
    return typeof verdict === 'string' ? { message: verdict, nodes: [event.node] } : verdict
  }

  /** @param event is completed and passed on, so that the time is read only if the monitor reads it */
  notifyOfReply(
    state: unknown,
    event: MonitorEvent & RequestId & { readonly command: unknown },
    outcome: Outcome,
  ): Conflict | undefined {
    if (outcome.kind === 'refused')
      return this.notify(state, 'refused', Object.assign(event, { reason: outcome.reason }))
    if (!this.monitor.replied) return undefined
    const result = decodedResult(this.#protocol, outcome.result)
    if (result) return this.notify(state, 'replied', Object.assign(event, { result: result.value }))
    const words = resultWords(this.#protocol, outcome.result)
    const message = `node ${event.node} answers ${kindOfCommand(event.command)} with ${words}`
    return { message, nodes: [event.node] }
  }

  examined(state: unknown): Examined {
    if (this.monitor.examined) return this.monitor.examined(state)
    const declared = observerMethods.filter((method) => this.monitor[method])
    const required = declared.filter((method) => requiredMethods.includes(method))
    const counts = (required.length > 0 ? required : declared).map((method) =>
      examined(this.#calls.get(method) ?? 0, ...(nouns[method] as readonly [string, string])),
    )
    const missing = counts.find(({ count }) => count === 0)
    if (missing) return missing
    if (this.#unchangedKey !== undefined) return examined(0, '', 'change of its state')
    return {
      count: counts.reduce((sum, { count }) => sum + count, 0),
      text: counts.map(({ text }) => text).join(' and '),
    }
  }
}
