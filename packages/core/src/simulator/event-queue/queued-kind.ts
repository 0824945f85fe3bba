/** The kinds of events in a world's queue. */
export const queuedKind = {
  /** A parcel from the node `a`. */
  deliver: 0,
  /** A node that was busy may have time now for the first arrival that waits. */
  turn: 1,
  timeout: 2,
  sync: 3,
  request: 4,
  reply: 5,
  wake: 6,
  lottery: 7,
  action: 8,
} as const
