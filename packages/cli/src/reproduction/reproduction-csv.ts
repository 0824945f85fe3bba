import { csvText } from '../output/csv.ts'
import type { Reproduced } from './reproduction-text.ts'

/** A row for each figure; `theirs` is empty if nothing was published. */
export function reproductionCsv(results: readonly Reproduced[]): string {
  return csvText(
    results.flatMap(({ reproduction, rows }) =>
      rows.map((row) => ({
        result: reproduction.name,
        figure: row.name,
        theirs: Number.isFinite(row.theirs) ? row.theirs : undefined,
        ours: row.ours,
        standardError: row.standardError,
        runs: row.runs,
        tolerance: row.tolerance,
        agrees: row.agrees,
        finding: row.finding,
      })),
    ),
  )
}
