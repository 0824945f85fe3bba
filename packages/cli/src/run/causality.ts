import { formatInteger, percentText, pluralize } from '@quorate/primitives/quantity'
import { addAll } from '@quorate/protocol-api'
import type { CausalOrder, EventOrder, PairCount } from '@quorate/simulator/causality'
import type { SentMessage } from '@quorate/simulator/causality/causal-order'
import type { Experiment, Plan } from '@quorate/simulator/experiments'
import type { TraceEvent } from '@quorate/simulator/simulation'
import { eventLines, eventNamesOfPlan, eventText } from './event-text.ts'

/**
 * The text shows at most this many events, and as many messages: the last ones. The JSON has all of
 * them.
 */
const maxShown = 200

/** The causal past of one event, as printed by `quorate replay --past --json`. */
export interface PastDocument {
  readonly schema: 'quorate.past/1'
  readonly event: TraceEvent
  /** Events in the longest chain that ends with the event. */
  readonly causalDepth: number
  readonly longestChain: readonly number[]
  /** Messages in the chain to the event that contains the most of them. */
  readonly messageDelays: number
  readonly messages: readonly SentMessage[]
  /** The numbers of the events that happened before it. */
  readonly past: readonly number[]
}

/** The causal order of two events: what `quorate replay --order --json` prints. */
export interface OrderDocument {
  readonly schema: 'quorate.order/1'
  readonly events: readonly [TraceEvent, TraceEvent]
  /** Whether the first happened before the second, after it, or neither. */
  readonly order: EventOrder
  /** The shortest chain of messages from the earlier event to the later one. */
  readonly messages: readonly SentMessage[]
}

/** The counts of causally ordered step pairs, as printed by `quorate replay --concurrency --json`. */
export interface ConcurrencyDocument {
  readonly schema: 'quorate.concurrency/1'
  readonly nodes: number
  readonly clients: number
  readonly pairs: PairCount
}

export function pastOf(
  { world: simulator }: Experiment,
  order: CausalOrder,
  event: number,
): PastDocument {
  const { events, chain, messages } = order.past(event)
  return {
    schema: 'quorate.past/1',
    event: simulator.trace.at(event),
    causalDepth: chain.length,
    longestChain: chain,
    messageDelays: messages.length,
    messages,
    past: events,
  }
}

export function orderOf(
  { world: simulator }: Experiment,
  order: CausalOrder,
  [a, b]: readonly [number, number],
): OrderDocument {
  const messages = order.messagesBetween(a, b) ?? order.messagesBetween(b, a) ?? []
  return {
    schema: 'quorate.order/1',
    events: [simulator.trace.at(a), simulator.trace.at(b)],
    order: order.order(a, b),
    messages,
  }
}

export function concurrencyOf(
  { world: simulator }: Experiment,
  order: CausalOrder,
): ConcurrencyDocument {
  const { nodes, clients } = simulator.options
  return { schema: 'quorate.concurrency/1', nodes, clients, pairs: order.pairs() }
}

export function pastText(document: PastDocument, experiment: Experiment): string {
  const { event, past, causalDepth, messages } = document
  const { world: simulator, plan } = experiment
  const lines = [titled(event, plan)]
  if (past.length === 0) lines.push('Nothing happened before it.')
  else {
    const others = event.event - past.length
    const rest = others === 0 ? '' : `, and not the other ${formatInteger(others)}`
    addAll(lines, [
      `${formatInteger(past.length)} of the ${formatInteger(event.event)} events before it may have caused it${rest}.`,
      `The longest chain to it has ${pluralize(causalDepth, 'event')}, and ${pluralize(messages.length, 'message')} in a row lead to it${messages.length > 0 ? ':' : '.'}`,
      ...messageLines(messages, experiment),
      '',
      'What may have caused it:',
    ])
    const shown = past.slice(-maxShown)
    if (shown.length < past.length)
      lines.push(
        `  … ${formatInteger(past.length - shown.length)} earlier events (--json has them all)`,
      )
    const events = shown.map((number) => simulator.trace.at(number))
    addAll(
      lines,
      eventLines(events, eventNamesOfPlan(plan)).map((line) => `  ${line}`),
    )
  }
  return `${lines.join('\n')}\n`
}

export function orderText(document: OrderDocument, experiment: Experiment): string {
  const { events, order, messages } = document
  const [first, second] = events
  const titles = events.map((event) => titled(event, experiment.plan))
  const lead =
    messages.length === 0
      ? 'both are steps of one process.'
      : `${pluralize(messages.length, 'message')} ${messages.length === 1 ? 'leads' : 'lead'} from the one to the other:`
  const verdict = (): string => {
    switch (order) {
      case 'before':
        return `Event ${first.event} happened before event ${second.event}: ${lead}`
      case 'after':
        return `Event ${first.event} happened after event ${second.event}: ${lead}`
      case 'concurrent':
        return 'They are concurrent: whatever the times say, neither can have caused the other.'
      case 'same':
        return 'They are one event.'
    }
  }
  return `${[...titles, verdict(), ...messageLines(messages, experiment)].join('\n')}\n`
}

export function concurrencyText({ nodes, clients, pairs }: ConcurrencyDocument): string {
  const { steps, ordered, concurrent } = pairs
  const of = clients === 0 ? '' : ` and ${pluralize(clients, 'client')}`
  const share = (count: number) =>
    percentText(count / Math.max(1, ordered + concurrent), { decimals: 2 })
  const width = Math.max(formatInteger(ordered).length, formatInteger(concurrent).length)
  return `${[
    `${pluralize(steps, 'step')} of ${pluralize(nodes, 'node')}${of}: ${formatInteger(ordered + concurrent)} pairs`,
    `  ordered     ${formatInteger(ordered).padStart(width)}, ${share(ordered)}`,
    `  concurrent  ${formatInteger(concurrent).padStart(width)}, ${share(concurrent)}`,
  ].join('\n')}\n`
}

function titled(event: TraceEvent, plan: Plan): string {
  return `event ${event.event}: ${eventText(event, eventNamesOfPlan(plan))}`
}

/** Each message with the event that sent it and the event that received it. */
function messageLines(
  messages: readonly SentMessage[],
  { world: simulator, plan }: Experiment,
): readonly string[] {
  const width = String(messages.at(-1)?.receivedIn ?? '').length
  const shown = messages.slice(-maxShown)
  const left = messages.length - shown.length
  const lines = shown.map(({ sentIn, receivedIn }) => {
    const [from, to] = [sentIn, receivedIn].map((event) => String(event).padStart(width))
    return `  ${from} → ${to}  ${eventText(simulator.trace.at(receivedIn), eventNamesOfPlan(plan))}`
  })
  return left === 0
    ? lines
    : [`  … ${formatInteger(left)} earlier messages (--json has them all)`, ...lines]
}
