import type { Estimate } from '@quorate/primitives/intervals'
import { type Cell, csvText } from '@quorate/reports/output/csv'
import { fieldName, type SweepReport, valueText } from '../sweep-rows/index.ts'
import { allColumns } from './sweep-columns.ts'

type Cells = { readonly [column: string]: Cell }

/**
 * A row for each point: its settings, its number of runs, the share that held, and the figures with their
 * intervals. The columns do not depend on the results, so a figure that no run has is empty.
 */
export function sweepCsv(report: SweepReport): string {
  return csvText(
    report.points.map(({ settings, runs, verdicts, measures }) => ({
      ...Object.assign({}, ...Object.entries(settings).map(settingCells)),
      runs,
      ...estimateCells('held', verdicts?.held),
      ...Object.assign(
        {},
        ...allColumns.map(({ name, by }) => estimateCells(name, measures[name]?.[by])),
      ),
    })),
  )
}

/** Each of several numbers has a column, so that one of them can be an axis: `hashPower0`. */
function settingCells([field, value]: [string, unknown]): Cells {
  const name = fieldName(field)
  if (Array.isArray(value) && value.every((each) => typeof each === 'number'))
    return Object.fromEntries(value.map((each, index) => [`${name}${index}`, each]))
  return { [name]: typeof value === 'number' ? value : valueText(value) }
}

function estimateCells(name: string, estimate: Estimate | undefined): Cells {
  return {
    [name]: estimate?.value,
    [`${name}Low`]: estimate?.low,
    [`${name}High`]: estimate?.high,
  }
}
