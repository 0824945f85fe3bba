import { join } from 'node:path'
import type { JsonShape } from '@quorate/core/model/json-shape'
import { worldShape } from '@quorate/core/model/world-shape'
import { declarationTable } from '@quorate/core/user-protocols/declaration-table'
import { table, withTable } from './markdown-table.ts'

export const protocolPage = join(import.meta.dirname, '../../docs/protocol-reference.md')

/** The text of docs/protocol-reference.md, with its table of `defineProtocol` rewritten. */
export function withMemberTable(page: string): string {
  const rows = Object.entries(declarationTable).map(([member, [shape, meaning, byDefault]]) => {
    return [`\`${member}\``, valueText(shape), meaning, byDefault ?? '']
  })
  return withTable(page, table(['member', 'value', 'meaning', 'default'], rows))
}

function valueText({ enum: values, items, properties, type }: JsonShape): string {
  if (values) return values.map((value) => `\`${value}\``).join(', ')
  if (items) return `array of ${items === worldShape ? 'worlds' : valueText(items)}`
  return properties ? `\`{ ${Object.keys(properties).join(', ')} }\`` : String(type)
}
