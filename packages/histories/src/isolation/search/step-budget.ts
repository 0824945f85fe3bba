/** Thrown by {@link StepBudget.spend}, so that a search stops wherever it is. */
export class BudgetExhausted extends Error {}

/** Storing an edge or a literal costs this many steps, so that the budget also limits memory. */
export const stepsPerAllocation = 20

/** Limits a search by its work rather than by time, so that its result is the same on every machine. */
export class StepBudget {
  private stepsLeft: number

  constructor(maxSteps: number) {
    this.stepsLeft = maxSteps
  }

  get isExhausted(): boolean {
    return this.stepsLeft <= 0
  }

  spend(steps: number): void {
    this.stepsLeft -= steps
    if (this.stepsLeft < 0) throw new BudgetExhausted()
  }
}
