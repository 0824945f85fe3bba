import { formatInteger } from '@quorate/primitives/quantity'
import { statusOf } from '@quorate/protocol-api/contract/verdict'
import type { DetailRow, DetailSection } from '@quorate/reports/output/details'
import { propertyFinding } from '../history/properties.ts'
import { kindsIn, type RoleFaults, struckFaultWords } from './fault-tally.ts'
import {
  type Finding,
  faultsOf,
  figureRows,
  propertiesOf,
  propertyRow,
  totalRows,
  warnings,
} from './test-finding.ts'
import { outageTexts } from './test-summary.ts'

const rowOf = ([name, text]: readonly [string, string]): DetailRow => ({ name, lines: [text] })

/** Everything that the summary of a test leaves out. Only the last section is about a single run. */
export function testDetails(finding: Finding): DetailSection[] {
  const { run, report } = finding.shown
  const properties = propertiesOf(finding).map((property): DetailRow => {
    const [name, , why] = propertyRow(property, run)
    const status = statusOf(propertyFinding(property))
    return { status, name, lines: [status === 'not exercised' ? `${status}: ${why}` : why] }
  })
  return [
    { title: 'Properties', rows: properties },
    { title: 'Warnings', rows: warnings(finding).map((sentence) => rowOf(['', sentence])) },
    {
      title: 'Faults that struck',
      rows: faultsOf(finding).map((one) => rowOf([one.role, countsText(one)])),
    },
    { title: 'All runs', rows: totalRows(finding).map(rowOf) },
    { title: `The run of seed ${report.seed}`, rows: figureRows(finding).map(rowOf) },
  ]
}

function countsText(faults: RoleFaults): string {
  const counts = kindsIn([faults]).map(
    (kind) => `${struckFaultWords[kind]} ${formatInteger(faults.struck[kind] ?? 0)}`,
  )
  return [counts.join(', ') || 'none', ...outageTexts(faults)].join('; ')
}
