import { type Estimate, fieldName, type SweepReport, valueText } from '@quorate/core/experiments'
import { type Cell, csvText } from '../output/csv.ts'
import { columnsOfSweep } from './sweep-columns.ts'

type Cells = { readonly [column: string]: Cell }

/** A row a point, as in the table: its settings, how many runs, the share that held, and the figures, with intervals. */
export function sweepCsv(report: SweepReport): string {
  const figures = columnsOfSweep(report)
  return csvText(
    report.points.map(({ settings, runs, verdicts, measures }) => ({
      ...Object.assign({}, ...Object.entries(settings).map(settingCells)),
      runs,
      ...estimateCells('held', verdicts?.held),
      ...Object.assign(
        {},
        ...figures.map(({ name, by }) => estimateCells(name, measures[name]?.[by])),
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
