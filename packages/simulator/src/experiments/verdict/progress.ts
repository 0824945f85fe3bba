import { timeSpan } from '@quorate/primitives/quantity'
import type { LastRequest } from '@quorate/properties/waits'
import type { Micros, NodeId } from '@quorate/protocol-api'
import { type NodeRoles, nodeName } from '@quorate/protocol-api/contract/roles'
import type { Examined } from '@quorate/protocol-api/contract/verdict'
import { formatDuration } from '@quorate/protocol-api/text/units'
import type { PropertyReport } from '../report.ts'

/** The disruption that must end before progress is required, as messages name it. */
export type Disruption = 'the start' | 'the last fault' | 'the network became timely'

/** The time within which a protocol must serve every client again, unless its timeouts need longer. */
export const defaultProgressBoundMicros = 60_000_000

/** The longest wait for what a liveness property demands, if it is long enough to be in doubt. */
export interface Stall {
  /** What did not happen: `2 of 3 clients had no answer`. */
  readonly symptom: string
  /** How long it has lasted after the faults, or lasted until it ended. */
  readonly micros: Micros
  /** When it began, if it still lasts. */
  readonly sinceMicros?: Micros
  /** The node that is stuck, if a single one is. */
  readonly node?: NodeId
  /** Of the clients that still wait, the one that has waited longest. */
  readonly waiting?: WaitingClient
}

interface WaitingClient {
  readonly client: number
  readonly sinceMicros: Micros
  /** Undefined if its workload does not tell. */
  readonly last: LastRequest | undefined
  readonly roles: NodeRoles
}

/** The state of a liveness property in a run. */
export interface Liveness {
  readonly examined: Examined
  readonly stall?: Stall | undefined
}

/**
 * The liveness check of a run: from the end of the faults until the run ends, no wait reaches a bound. It applies
 * only if enough nodes are up and the network is timely.
 */
export class Progress {
  /** When the faults are over; progress counts from then. */
  sinceMicros: Micros
  private markedAtMicros: Micros | undefined
  private disruption: Disruption
  readonly boundMicros: Micros

  constructor(
    sinceMicros: Micros,
    disruption: Disruption,
    boundMicros = defaultProgressBoundMicros,
  ) {
    this.sinceMicros = sinceMicros
    this.boundMicros = boundMicros
    this.disruption = disruption
  }

  /** Adds a fault that ends at this time. Returns false if others end no earlier. */
  postpone(untilMicros: Micros): boolean {
    if (untilMicros <= this.sinceMicros) return false
    this.sinceMicros = untilMicros
    this.disruption = 'the last fault'
    this.markedAtMicros = undefined
    return true
  }

  get marked(): boolean {
    return this.markedAtMicros !== undefined
  }

  mark(nowMicros: Micros): void {
    this.markedAtMicros = nowMicros
  }

  /** A stall that has lasted from this time until now. The time before the end of the faults does not count. */
  stall(symptom: string, sinceMicros: Micros, nowMicros: Micros): Stall {
    const micros = nowMicros - Math.max(sinceMicros, this.markedAtMicros ?? nowMicros)
    return { symptom, micros, sinceMicros }
  }

  /** @param obstacle why progress cannot be required, if it cannot */
  report(
    name: string,
    { examined, stall }: Liveness,
    obstacle: string | undefined,
  ): PropertyReport {
    const property = { name, kind: 'liveness', held: stall === undefined, examined } as const
    if (!stall) return property
    if (obstacle !== undefined) return { ...property, undecided: obstacle }
    if (!this.marked) return { ...property, undecided: `the run ended before ${this.disruption}` }
    const { symptom, micros, sinceMicros } = stall
    const isLate = sinceMicros === undefined || sinceMicros > this.sinceMicros
    const bound = formatDuration(this.boundMicros)
    const since = sinceMicros === undefined ? '' : ` from ${timeSpan(sinceMicros)} on`
    const late = `${symptom} for ${timeSpan(micros)}${since}`
    if (micros >= this.boundMicros) {
      const message = isLate
        ? `${late}, and the bound is ${bound}`
        : `${symptom} within ${bound} after ${this.disruption}`
      return { ...property, witness: witnessOf(message, stall) }
    }
    const seconds = Math.ceil(
      (Math.max(sinceMicros ?? 0, this.sinceMicros) + this.boundMicros) / 1_000_000,
    )
    const what = isLate
      ? `${late}, when the run ended`
      : `the run ended too soon after ${this.disruption}: ${symptom}`
    return { ...property, undecided: what + longerRunAdvice(seconds), neededSeconds: seconds }
  }
}

/** The advice that a report appends to its reason if the run was too short to decide a property. */
export function longerRunAdvice(seconds: number): string {
  return `; run it with --for ${seconds}s to decide`
}

function witnessOf(message: string, { node, waiting }: Stall) {
  const witness = { message, nodes: node === undefined ? [] : [node], events: [] }
  if (!waiting) return witness
  const { client, sinceMicros } = waiting
  return {
    ...witness,
    message: `${message}; ${waitText(waiting)}`,
    stalled: { client, sinceMicros },
  }
}

/** A witness's message without the part about the client that waits. */
export function messageWithoutWait({
  message,
  stalled,
}: NonNullable<PropertyReport['witness']>): string {
  if (!stalled) return message
  const wait = `; ${sinceText(stalled.client, stalled.sinceMicros)}`
  // oxlint-disable-next-line error-text/no-matching -- `witnessOf` has added this part, with the same function
  return message.split(wait)[0] as string
}

function sinceText(client: number, sinceMicros: number): string {
  return `client ${client} has waited since ${formatDuration(sinceMicros)}`
}

function waitText({ client, sinceMicros, last, roles }: WaitingClient): string {
  const since = sinceText(client, sinceMicros)
  if (!last) return since
  const { request, command, calledMicros, node } = last
  const id = request.client === client ? '' : ` of id ${request.client}`
  const to = node === undefined ? 'all nodes' : nodeName(roles, node)
  const what = `request ${request.sequence}${id} (${command}) to ${to} at ${formatDuration(calledMicros)}`
  return calledMicros > sinceMicros
    ? `${since}, got no result for an earlier request, and then sent ${what}`
    : `client ${client} sent ${what}`
}
