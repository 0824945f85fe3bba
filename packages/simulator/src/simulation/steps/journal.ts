import type { NodeId, RequestId } from '@quorate/protocol-api'

/** A message, or a reply to a client, as it left its sender. */
export interface JournalMessage {
  /** The event in which it was sent. */
  readonly sentIn: number
  /** The kind of message, or −1 for a reply. */
  readonly kind: number
  readonly from: NodeId
  /** A node, or a client. */
  readonly to: number
  /** The hash of its content; 0 for a reply. */
  readonly hash: number
}

/** A request as its client sent it. */
export interface JournalRequest {
  readonly sentMicros: number
  readonly client: number
  readonly to: NodeId
  readonly command: unknown
  readonly request: RequestId
}

/** A random number that a node drew. */
export interface JournalDraw {
  readonly node: NodeId
  readonly timeMicros: number
  readonly value: number
}

/**
 * Everything that was sent and drawn in a run, in order. Together with the trace and its causes, it yields
 * the run's list of steps.
 */
export class Journal {
  readonly sendings: JournalMessage[] = []
  readonly askings: JournalRequest[] = []
  readonly drawings: JournalDraw[] = []
}
