import { toHex } from '@quorate/primitives/hex'
import type { Micros, RequestId } from '@quorate/protocol-api/contract/identity'
import type { Output, Reply } from '@quorate/protocol-api/contract/output'
import type { LocalEventKind } from './local-event.ts'

/** The effect of one step of one node, for one combination of random draws. */
export interface StepWay {
  /** The id of the local state after the step. */
  readonly next: number
  /** The ids of the envelopes sent, sorted by link. Without ordered links, that is ascending order. */
  readonly sent: readonly number[]
  readonly outputs: readonly Output[]
  readonly replies: readonly Reply[]
  /** The timers that the step set, by index. The delays are no part of the state, and only fair runs use them. */
  readonly timersSet: readonly (readonly [timer: number, delayMicros: Micros])[]
  /** @internal The ids of the records that the step appended to the write-ahead log. */
  readonly written?: readonly number[]
  /** The values that the step drew, if it had a choice. */
  readonly drawn: readonly number[]
  /** @internal Whether the step read the node's clock. */
  readonly readsClock?: boolean
  /** The error that the protocol threw, if any. The step then did not complete. */
  readonly thrown: string | undefined
}

export interface StepOutcome extends StepWay {
  /** Unique among all outcomes of an exploration, across nodes, states and events. */
  readonly number: number
  /** The client's request that the step handed to the node, if any. */
  readonly invoked: RequestId | undefined
  /** @internal That request's command. */
  readonly command?: unknown
  readonly isCrash?: boolean
  /** @internal Whether the step is a start or a restart. */
  readonly isStart?: boolean
}

/** Outcomes and local states are never freed and most of their lists are empty, so they share one empty list. */
const empty: readonly never[] = []
export const compact = <T>(list: readonly T[]): readonly T[] =>
  list.length === 0 ? empty : list.slice()

export function outcomeOf(
  way: StepWay,
  number: number,
  kind: LocalEventKind,
  asked?: { readonly request: RequestId; readonly command: unknown },
): StepOutcome {
  return {
    number,
    invoked: asked?.request,
    command: asked?.command,
    isCrash: kind === 'crash',
    isStart: kind === 'restart',
    next: way.next,
    sent: compact(way.sent),
    outputs: compact(way.outputs),
    replies: compact(way.replies),
    timersSet: compact(way.timersSet),
    written: compact(way.written ?? empty),
    drawn: compact(way.drawn),
    readsClock: way.readsClock === true,
    thrown: way.thrown,
  }
}

/** Whether two outcomes of a step are indistinguishable. */
export function sameEffect(left: StepWay, right: StepWay): boolean {
  return left.next === right.next && sameEmissions(left, right)
}

/** Whether two outcomes have the same messages, outputs, replies and error. */
export function sameEmissions(left: StepWay, right: StepWay): boolean {
  return (
    left.thrown === right.thrown &&
    left.sent.length === right.sent.length &&
    left.sent.every((envelope, i) => envelope === right.sent[i]) &&
    sameContents(left.outputs, right.outputs) &&
    sameContents(left.replies, right.replies)
  )
}

/** Whether two outcomes set the same timers to the same delays. */
export function sameDelays({ timersSet: left }: StepWay, { timersSet: right }: StepWay): boolean {
  return (
    left.length === right.length &&
    left.every(([timer, delay], i) => timer === right[i]?.[0] && delay === right[i][1])
  )
}

function sameContents<T>(left: readonly T[], right: readonly T[]): boolean {
  return (
    left.length === right.length &&
    left.every((one, i) => one === right[i] || JSON.stringify(one) === JSON.stringify(right[i]))
  )
}

/** Whether a step decides a value, commits a client's request or adopts a block. */
export function decides({ outputs }: StepWay): boolean {
  return outputs.some(
    (one) =>
      one.kind === 'decided' ||
      (one.kind === 'committed' && one.request) ||
      (one.kind === 'adopted' && one.height > 0),
  )
}

/** The values that a step decides and the requests that it commits, each as a text that identifies it. */
export function decidedValuesOf({ outputs }: StepWay): string[] {
  return outputs.flatMap((one) => {
    if (one.kind === 'decided') return toHex(one.value)
    const request = one.kind === 'committed' && one.request
    return request ? `${request.client}/${request.sequence}` : []
  })
}
