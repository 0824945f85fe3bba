// Synchronous rounds, built from timers. Δ is the network's bound on the delay of a message.

export const roundParameters = {
  roundMs: { what: 'length of a round', unit: 'ms', initial: 1_000, minimum: 1, maximum: 600_000 },
} as const

/** A round lasts 3Δ, so a message and the answer to it both arrive within the round. */
export const roundsOfThreeDelays = (_nodes: number, boundMicros: number) => ({
  roundMs: Math.ceil((3 * boundMicros) / 1_000),
})
