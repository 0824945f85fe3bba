import { minimize } from '@quorate/primitives/delta-debugging'
import { decisionMonitors, proposalsBy } from '@quorate/properties/specification/decision-monitors'
import { MonitorChecker } from '@quorate/properties/specification/monitor-checker'
import { plainValueWords } from '@quorate/properties/specification/request-text'
import { RunningMonitor } from '@quorate/properties/specification/running-monitor'
import { commandWords } from '@quorate/properties/value-text'
import type { CheckerContext, Output, Protocol } from '@quorate/protocol-api'
import { checkedName } from '@quorate/protocol-api/contract/checked-name'
import { nodeName } from '@quorate/protocol-api/contract/roles'
import {
  type Monitor,
  type MonitorEvent,
  type ObserverMethod,
  observerMethods,
  type RequestEvent,
} from '@quorate/protocol-api/contract/specification'
import { outputText } from '../words/output-words.ts'
import type { ExplainedEvent } from './explanation.ts'

/** A call of one of a monitor's methods. */
interface Call {
  readonly step: number
  readonly method: ObserverMethod
  readonly event: MonitorEvent & Partial<RequestEvent> & SpecificFields
}

interface SpecificFields {
  readonly result?: unknown
  readonly reason?: string
  readonly output?: Output
}

/** A longer list of the events that a monitor needs as context is minimized too. */
const maxContextCalls = 1_023
/** Each test feeds the monitor with a list of calls. This bounds their total length. */
const maxCallsFed = 2_000_000

/** The monitor of a property: the protocol's own, or a standard one of a single decision. */
export function monitorOf(protocol: Protocol, property: string): Monitor | undefined {
  const own = protocol.monitors?.find((monitor) => monitor.property === property)
  if (own || protocol.shape !== 'decision') return own
  return Object.values(decisionMonitors(proposalsBy(protocol))).find((one) =>
    [one.property, checkedName(protocol, one.property)].includes(property),
  )
}

/** Notes what a monitor sees in a run, and then finds the fewest of those events that make it fail. */
export class MonitorEvents {
  /** Tell it about the run, like any checker. */
  readonly observer: MonitorChecker
  readonly #monitor: Monitor
  readonly #protocol: Protocol
  readonly #calls: Call[] = []

  /** @param currentStep the number of the step that is running */
  constructor(
    monitor: Monitor,
    protocol: Protocol,
    members: Pick<CheckerContext, 'nodes' | 'byzantine'>,
    currentStep: () => number,
  ) {
    this.#monitor = monitor
    this.#protocol = protocol
    const methods = observerMethods
      .filter((method) => monitor[method])
      .map((method) => [
        method,
        (_state: unknown, event: Call['event']) =>
          void this.#calls.push({ step: currentStep(), method, event }),
      ])
    const recorder = { ...monitor, initial: {}, ...Object.fromEntries(methods) }
    this.observer = new MonitorChecker(recorder, protocol, members)
  }

  /**
   * The fewest events after which the monitor reports the same violation, and no earlier one. The oldest events are
   * removed first, so that a lock which was released long ago is not blamed.
   * @param hasTime whether the events' times mean anything
   * @returns none if the monitor does not fail on the events that were noted
   */
  fewest(hasTime: boolean): ExplainedEvent[] {
    const failure = this.#failureOn(this.#calls)
    if (!failure) return []
    const last = this.#calls[failure.index] as Call
    let fed = 0
    const failsAlike = (reversed: readonly Call[]) => {
      fed += reversed.length
      const found = this.#failureOn([...reversed.toReversed(), last])
      return found?.index === reversed.length && found.message === failure.message
    }
    const earlier = this.#calls.slice(0, failure.index).reverse()
    // The monitor may reject an event merely because the earlier events are missing. A monitor of consecutive tickets
    // rejects ticket 5 alone, but also ticket 3 alone. The evidence then needs the tickets before them.
    const missesContext = earlier.length > 0 && failsAlike([]) && !failsAlike(earlier.slice(0, 1))
    const isEvidence = (reversed: readonly Call[]) =>
      (reversed.length > 0 || !missesContext) && failsAlike(reversed)
    let length = 0
    while (!isEvidence(earlier.slice(0, length)) && length < earlier.length) length = 2 * length + 1
    if (missesContext && length <= maxContextCalls)
      return described([...earlier.slice(0, length).reverse(), last], hasTime)
    const { kept } = minimize(earlier.slice(0, length), isEvidence, {
      exhausted: () => fed > maxCallsFed,
    })
    return described([...kept.toReversed(), last], hasTime)
  }

  #failureOn(calls: readonly Call[]): { index: number; message: string } | undefined {
    const running = new RunningMonitor(this.#monitor, this.#protocol)
    const state = running.initialState()
    try {
      for (const [index, { method, event }] of calls.entries()) {
        const conflict = running.notify(state, method, { ...event })
        if (conflict) return { index, message: conflict.message }
      }
    } catch {
      // A monitor may rely on an event that was removed, such as the request before a reply.
    }
    return undefined
  }
}

function described(calls: readonly Call[], hasTime: boolean): ExplainedEvent[] {
  return calls.map(({ step, method, event }) => ({
    step,
    ...(hasTime && { timeMicros: event.nowMicros }),
    text: callText(method, event, event.client !== undefined && isAmbiguous(event, calls)),
  }))
}

/** Without the events that send them, two equal commands of one client would read like one request. */
function isAmbiguous(
  { client, sequence, command }: Call['event'],
  calls: readonly Call[],
): boolean {
  const alike = calls.filter(
    ({ event }) =>
      event.client === client && plainValueWords(event.command) === plainValueWords(command),
  )
  return (
    alike.some(({ event }) => event.sequence !== sequence) &&
    alike.every(({ method }) => method !== 'requested')
  )
}

function callText(method: ObserverMethod, event: Call['event'], showsSequence: boolean): string {
  const node = nodeName(event.roles, event.node)
  const request = () =>
    plainValueWords(event.command) + (showsSequence ? ` (request ${event.sequence})` : '')
  switch (method) {
    case 'requested':
      return `client ${event.client} sends ${request()} to ${node}`
    case 'replied':
      return `${node} replies to client ${event.client}'s ${request()}: ${plainValueWords(event.result)}`
    case 'refused':
      return `${node} refuses client ${event.client}'s ${request()}: ${event.reason}`
    case 'output':
      return `${node} ${outputText(event.output as Output, commandWords)}`
    case 'crashed':
      return `${node} crashes`
    case 'restarted':
      return `${node} restarts`
  }
}
