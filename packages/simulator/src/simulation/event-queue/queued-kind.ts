/** The kinds of events in a simulator's queue. */
export const queuedKind = {
  /** A packet from the node `a`. */
  deliver: 0,
  /** A busy node may now be free to handle the head of its inbox. */
  turn: 1,
  timeout: 2,
  sync: 3,
  request: 4,
  reply: 5,
  wake: 6,
  lottery: 7,
  action: 8,
} as const
