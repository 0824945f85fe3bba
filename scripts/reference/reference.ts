import { join } from 'node:path'
import { commandPage } from './command-reference.ts'
import { mapPage } from './map-tables.ts'
import { declarationPage } from './member-table.ts'

export const referenceFolder = join(import.meta.dirname, '../../docs/reference')

/** The generated pages of docs/reference as the sources give them, by file name. */
export async function referencePages(): Promise<Map<string, string>> {
  return new Map([
    ['commands.md', await commandPage()],
    ['define-protocol.md', declarationPage()],
    ['map.md', mapPage()],
  ])
}
