import type { PropertyReport } from '../experiments/index.ts'
import { noEvent } from '../simulation/causes.ts'
import type { Simulator } from '../simulation/simulator.ts'
import type { TraceEvent } from '../simulation/trace.ts'

/** The events of the requests that a violation is about. */
export interface RequestEvents {
  /** The events in which those requests reach a node. */
  readonly arrivals: ReadonlySet<number>
  /** The events that lead from a request to its reply or, in a stall, the events that the request causes. */
  readonly steps: ReadonlySet<number>
}

/** A request is followed through at most this many events. */
const maxSteps = 12

/**
 * Follows the requests that a violation is about: those whose replies it names, or those of a client that waits.
 * @param simulator must have recorded its trace and causes
 */
export function requestEventsOf(
  simulator: Simulator,
  witness: PropertyReport['witness'],
): RequestEvents {
  if (witness?.stalled) {
    const { client, sinceMicros } = witness.stalled
    const attempts = attemptsOf(simulator, client).filter((one) => one.timeMicros >= sinceMicros)
    const arrivals = typicalAttempts(attempts)
    const steps = arrivals.flatMap((arrival) => effectsOf(simulator, arrival))
    return { arrivals: new Set(arrivals), steps: new Set(steps) }
  }
  const arrivals = new Set<number>()
  const steps = new Set<number>()
  for (const event of witness?.events ?? []) {
    const reply = simulator.trace.at(event)
    if (reply.kind !== 'reply') continue
    const attempts = attemptsOf(simulator, reply.peer).filter((one) => one.event < event)
    const arrival = attempts.findLast(({ node }) => node === reply.node) ?? attempts.at(-1)
    if (!arrival) continue
    arrivals.add(arrival.event)
    for (const step of causesOf(simulator, reply, arrival.event)) steps.add(step)
  }
  return { arrivals, steps }
}

/** The events in which a client's requests reach a node. */
function attemptsOf({ trace, options }: Simulator, client: number): TraceEvent[] {
  const attempts: TraceEvent[] = []
  for (let event = 0; event < trace.length; event += 1) {
    const one = trace.at(event)
    // A client uses another id for its reads, and for each later session.
    if (one.kind === 'propose' && one.peer % options.clients === client) attempts.push(one)
  }
  return attempts
}

/** Of a client's many attempts: the first of all, the first of its last request, and a late one at each node. */
function typicalAttempts(attempts: readonly TraceEvent[]): number[] {
  const last = attempts.at(-1)
  const first = attempts.find((one) => one.peer === last?.peer && one.payload === last.payload)
  // The run may have ended before the very last attempt had any effect.
  const byNode = new Map(attempts.slice(0, -1).map((one) => [one.node, one]))
  return [attempts[0], first, ...byNode.values()].flatMap((one) => one?.event ?? [])
}

/** The deliveries and losses of the messages and replies that follow from an event, and the syncs that they wait for. */
function effectsOf({ trace, causes }: Simulator, start: number): number[] {
  const found = new Set([start])
  /** The nodes whose latest step is among the effects. */
  const active = new Set([trace.at(start).node])
  for (let event = start + 1; event < trace.length && found.size <= maxSteps; event += 1) {
    const { kind, node } = trace.at(event)
    const isCaused = kind !== 'propose' && found.has(causes?.of(event) ?? noEvent)
    const isEffect = kind === 'durable' ? active.has(node) : isCaused
    if (isEffect) found.add(event)
    if (kind === 'deliver' && isEffect) active.add(node)
    else if (kind !== 'lost' && kind !== 'reply' && kind !== 'fault') active.delete(node)
  }
  return [...found]
}

/**
 * The chain of messages that ends in a reply, and the last messages that the replying node received before it. The
 * chain alone has only the message that completed a quorum.
 */
function causesOf({ trace, causes }: Simulator, reply: TraceEvent, arrival: number): number[] {
  const causeOf = (event: number) => causes?.of(event) ?? noEvent
  const chain: number[] = []
  for (let event = causeOf(reply.event); event > arrival; event = causeOf(event)) chain.push(event)
  const received: number[] = []
  for (let event = causeOf(reply.event); event > arrival; event -= 1) {
    const { kind, node } = trace.at(event)
    if (kind === 'deliver' && node === reply.node) received.push(event)
  }
  return [...chain.slice(0, maxSteps), ...received.slice(0, maxSteps)]
}
