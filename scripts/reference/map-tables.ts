import { join } from 'node:path'
import { type DesignAxes, designAxes } from '@quorate/core/model'
import { catalogue, realSystems } from '@quorate/core/protocols'
import { table, withTable } from './markdown-table.ts'

export const choosingPage = join(import.meta.dirname, '../../docs/choosing.md')

const axes = Object.keys(designAxes) as (keyof DesignAxes)[]

/** The text of docs/choosing.md, with its two tables of the map rewritten from the declarations. */
export function withMapTables(page: string): string {
  return [protocolTable(), systemTable()].reduce(withTable, page)
}

function protocolTable(): string[] {
  return table(
    ['protocol', ...axes.map((axis) => designAxes[axis].question)],
    catalogue.flatMap(({ name, axes: own }) =>
      own ? [[`\`${name}\``, ...axes.map((axis) => own[axis])]] : [],
    ),
  )
}

function systemTable(): string[] {
  return table(
    ['system', 'nearest protocol', 'other answers', 'what differs'],
    realSystems.map(({ name, nearest, axes: own = {}, differences, source }) => [
      `[${name}](${source})`,
      `\`${nearest}\``,
      Object.values(own).join(', '),
      differences,
    ]),
  )
}
