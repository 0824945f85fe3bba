import { styleText } from 'node:util'
import type { CheckReport } from '@quorate/engines/check/check-report'
import type { CheckedParameter } from '@quorate/engines/check/varied-parameters'
import { labelled } from '@quorate/engines/output/text-layout'

const labels = [
  ['declared', 'varied as declared'],
  ['guessed', 'varied by a guess'],
  ['protocol', 'set by the protocol'],
  [undefined, 'not varied'],
] as const
const labelColumns = 21
const maxListedValues = 6

/** Which parameters the searches of a check have varied, and which they have not. */
export function parameterLines({ parameters = [] }: CheckReport, columns: number): string[] {
  const rows = labels.flatMap(([source, label]) => {
    const items = parameters.filter(({ varied }) => varied === source).map(valuesText)
    return items.length === 0 ? [] : [labelled(label, labelColumns, items.join('; '), columns)]
  })
  return rows.length === 0 ? [] : [styleText('bold', 'Parameters'), ...rows]
}

function valuesText({ name, values }: CheckedParameter): string {
  if (values.length === 0) return name
  return values.length > maxListedValues
    ? `${name} (${values.length} values from ${values[0]} to ${values.at(-1)})`
    : `${name} (${values.join(', ')})`
}
