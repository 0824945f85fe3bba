/** An amount of work, in unique states and in runs of the protocol's code. It is the same on every machine. */
export interface Work {
  readonly states: number
  readonly runs: number
}

/** All capped worlds of a check share this much work. */
export const totalBudget: Work = { states: 5_500_000, runs: 200_000 }

/** A world that needs no more work than this is small: its search takes a few seconds at most. */
export const smallWork: Work = { states: 500_000, runs: 40_000 }

/** Computes the states and the runs in the same way. */
export function workOf(amount: (unit: keyof Work) => number): Work {
  return { states: amount('states'), runs: amount('runs') }
}

export function isLess(work: Work, limit: Work): boolean {
  return work.states < limit.states && work.runs < limit.runs
}
