import { minimize } from '@quorate/primitives/delta-debugging'
import { outcomes } from '../storage/transaction-table.ts'
import type { Question } from './execution-graph.ts'
import { type RefutedCase, searchExecution } from './execution-search.ts'
import { StepBudget } from './step-budget.ts'

/** Transactions that violate a level by themselves. */
export interface Counterexample {
  readonly transactions: readonly number[]
  readonly cases: readonly RefutedCase[]
  /** Whether each of them is known to be needed. */
  readonly isMinimal: boolean
}

const maxShrinkingSteps = 5_000_000

/** Shrinks the transactions that a refutation mentions, by delta debugging. */
export function counterexampleOf(whole: Question, refuted: readonly RefutedCase[]): Counterexample {
  const { transactions, assumed } = mentionedBy(whole, refuted)
  const question = { ...whole, assumed }
  const budget = new StepBudget(maxShrinkingSteps)
  let cases = refuted
  const isRefuted = (part: readonly number[]) => {
    const result = searchExecution(question, part, budget)
    if (result.kind === 'refuted') cases = result.cases
    return result.kind === 'refuted'
  }
  const { kept } = minimize(transactions, isRefuted, { exhausted: () => budget.isExhausted })
  return { transactions: kept, cases, isMinimal: !budget.isExhausted }
}

/** The transactions on the cycles, and those that show that the edges exist. */
function mentionedBy(
  { analysis, assumed }: Question,
  cases: readonly RefutedCase[],
): { transactions: number[]; assumed: number[] } {
  const { table } = analysis
  const mentioned = new Set<number>()
  const add = (operation: number) => {
    if (operation >= 0) mentioned.add(table.transaction.get(operation))
  }
  const writeOf = (operation: number) =>
    table.writes.get(table.key.get(operation), table.value.get(operation))
  for (const { source, target } of cases.flatMap(({ cycle }) => cycle)) {
    for (const operation of [source, target].filter((one) => one >= 0)) {
      add(operation)
      const list = table.firstList.get(table.key.get(operation))
      if (table.model === 'rw-register') add(writeOf(operation))
      else if (list >= 0) add(table.wholeRead.get(list))
    }
  }
  const relevant: number[] = []
  for (let i = 0; i < assumed.length; i += 2) {
    const pair = [assumed[i] as number, assumed[i + 1] as number]
    if (!pair.every((one) => mentioned.has(table.transaction.get(writeOf(one))))) continue
    for (const operation of pair) relevant.push(operation)
  }
  for (const operation of relevant) add(operation)
  for (const transaction of mentioned) {
    if (table.outcome.get(transaction) !== outcomes.ok) add(analysis.observerOf(transaction))
  }
  return { transactions: [...mentioned].sort((a, b) => a - b), assumed: relevant }
}
