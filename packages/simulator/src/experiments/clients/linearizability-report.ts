import type { PropertyReport } from '../report.ts'

/** The fields that every report on linearizability has. */
export const linearizability = { name: 'linearizability', kind: 'safety' } as const

export function undecided(why: string): PropertyReport {
  return { ...linearizability, held: false, undecided: why }
}
