import type { Micros, NodeId } from '@quorate/protocol-api'

/** The send time and the latency of a message, request or reply. */
interface Travels {
  readonly sentMicros: Micros
  readonly takesMicros: Micros
}

/**
 * One event of a run that follows a `Schedule`. A message or a reply is identified by its sender, its
 * receiver, and the time of the step that sent it. None of these depends on the other steps or on the
 * content.
 */
export type Step =
  /**
   * A client sends a request to a node. The workload interprets `command`, and `operation`, the client
   * operation that the request belongs to.
   */
  | (Travels & {
      readonly kind: 'ask'
      readonly client: number
      readonly operation: number
      readonly to: NodeId
      readonly command: string
    })
  /** A message arrives: the `nth` of its kind, from 1 on, that was sent on this link at that time. */
  | (Travels & {
      readonly kind: 'deliver'
      readonly from: NodeId
      readonly to: NodeId
      readonly message: string
      readonly nth: number
    })
  /** A node's reply reaches a client: the `nth` that was sent to it at that time. */
  | (Travels & {
      readonly kind: 'answer'
      readonly from: NodeId
      readonly client: number
      readonly nth: number
    })
  /** The random values that a node draws in its step at that time, in order. Any further draws return 0. */
  | {
      readonly kind: 'draw'
      readonly node: NodeId
      readonly values: readonly number[]
      readonly atMicros: Micros
    }
  /** A timer goes off: one that was due by then. */
  | {
      readonly kind: 'timeout'
      readonly node: NodeId
      readonly timer: string
      readonly atMicros: Micros
    }
