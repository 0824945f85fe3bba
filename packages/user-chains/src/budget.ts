// A user's rules may cost a microsecond or a millisecond per block. So the analyses count operations instead of blocks.
// Unlike a limit on time, a limit on operations gives the same result on every machine.
// Work that a rule does without reading blocks is not counted.

/** An operation is the read of one block. A call of a rule takes about as long as this many. */
export const operationsPerCall = 4
/** `receivedAtMs` is only a look-up. */
export const operationsPerArrivalTime = 1 / 4

/** Only differences matter. An analysis is synchronous, so it sees no operations but its own. */
const counter = new Float64Array(1)

export function countOperations(operations: number): void {
  counter[0] = (counter[0] as number) + operations
}

/** The operations that a task may use, counted from the moment at which the budget is made. */
export class Budget {
  readonly operations: number
  readonly #start = counter[0] as number

  constructor(operations = Number.POSITIVE_INFINITY) {
    this.operations = operations
  }

  get used(): number {
    return (counter[0] as number) - this.#start
  }

  get left(): number {
    return Math.max(0, this.operations - this.used)
  }

  get isSpent(): boolean {
    return this.used >= this.operations
  }

  /** A budget for a part of the task. What the part does not use remains for the later parts. */
  part(shareOfRest: number): Budget {
    return new Budget(shareOfRest === 0 ? 0 : shareOfRest * this.left)
  }
}

/** The default budgets. An operation takes 30 to 90 ns with the rules of real chains. */
export const budgets = {
  /** Honest miners with a constant hash power. `run` and `check` do this trial too. */
  steadyPace: 20e6,
  settling: 12e6,
  /** The steps in the hash power, and the hopping miner. */
  changingHashPower: 40e6,
  calibration: 12e6,
  paceAttacks: 140e6,
  cheating: 320e6,
  payments: 90e6,
  forkChoice: 30e6,
  /** Only if a branch with less work can win. */
  longRaces: 90e6,
  /** The simulated runs that confirm one kind of violation. */
  confirmation: 100e6,
} as const
