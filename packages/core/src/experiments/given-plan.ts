import type { Plan } from './plan.ts'

/** The fields that were added to `Plan` after its first release, with the values that change nothing. */
const laterFields = { timedInterventions: [] } as const satisfies Partial<Plan>

type LaterField = keyof typeof laterFields

/** A plan as a program may have built it by hand, for this version or an earlier one. */
export type GivenPlan = Omit<Plan, LaterField> & Partial<Pick<Plan, LaterField>>

export function completePlan(given: GivenPlan): Plan {
  const isComplete = Object.keys(laterFields).every((field) => field in given)
  return isComplete ? (given as Plan) : { ...laterFields, ...given }
}
