import { join } from 'node:path'
import type { JsonShape } from '@quorate/primitives/json-shape'
import { type StandardProperty, standardProperties } from '@quorate/properties/standard-properties'
import { worldShape } from '@quorate/protocol-api/worlds/world-shape'
import { declarationTable } from '@quorate/protocols/define-protocol/declaration-table'
import { table, withTable } from './markdown-table.ts'

export const protocolPage = join(import.meta.dirname, '../../docs/reference/protocol-definition.md')

/** The members of a declaration, from the table that validates them. Its links are relative to `docs/reference`. */
export function declarationPage(): string {
  const rows = Object.entries(declarationTable).map(([member, [shape, meaning, byDefault]]) => {
    return [`\`${member}\``, valueText(shape), meaning, byDefault ?? '']
  })
  const members = table(['member', 'value', 'meaning', 'default'], rows).join('\n')
  return `# defineProtocol: its members

The first four members are required. [\`Protocol\`](api.md "api:quorate.declarations#protocol") has the signatures of the functions.

${members}
`
}

/** The text of docs/reference/protocol-definition.md, with its table of properties rewritten. */
export function withPropertyTable(page: string): string {
  const rows = standardProperties.map(
    ({ shape, name, kind, what, family, request, model, simulatedOnly }: StandardProperty) => {
      const needs = [
        family && `the family \`${family}\``,
        request === 'read' && '`requests.write`',
        request && `\`requests.${request}\``,
        model && 'a `model`',
        simulatedOnly && 'simulations',
      ]
      return [
        shape === 'any' ? shape : `\`${shape}\``,
        name,
        kind,
        what,
        needs.filter(Boolean).join(' and '),
      ]
    },
  )
  return withTable(page, table(['`shape`', 'property', 'kind', 'meaning', 'only with'], rows))
}

function valueText({ enum: values, items, properties, type }: JsonShape): string {
  if (values) return values.map((value) => `\`${value}\``).join(', ')
  if (items) return `array of ${items === worldShape ? 'worlds' : valueText(items)}`
  return properties ? `\`{ ${Object.keys(properties).join(', ')} }\`` : [type].flat().join(' or ')
}
