/** A node of the system: 0, 1, 2 and so on. Clients have their own numbers. */
export type NodeId = number

/** A whole number of microseconds. It is either an instant on some clock, or a duration. */
export type Micros = number

/** The number of microseconds in a millisecond. Timers take microseconds. */
export const microsPerMillisecond = 1_000
/** The number of microseconds in a second. Timers take microseconds. */
export const microsPerSecond = 1_000_000

/** Converts a parameter in milliseconds to a timer's delay, which must be an integer. */
export function micros(milliseconds: number): Micros {
  return Math.round(milliseconds * microsPerMillisecond)
}

/**
 * The id of a client request: the client's number and its sequence number. A retry has the same id, so that a
 * protocol with sessions can distinguish it from a new operation.
 */
export interface RequestId {
  readonly client: number
  readonly sequence: number
}

/** A position in a node's write-ahead log. It is the number of records that the node has persisted up to that point. */
export type LogPosition = number
