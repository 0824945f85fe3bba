/** Rewrites docs/reference, and the generated tables of two other pages, from the sources. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { choosingPage, withMapTables } from './map-tables.ts'
import { protocolPage, withMemberTable } from './member-table.ts'
import { referenceFolder, referencePages } from './reference.ts'

const pages = await referencePages()
rmSync(referenceFolder, { recursive: true, force: true })
mkdirSync(referenceFolder)
for (const [name, text] of pages) writeFileSync(join(referenceFolder, name), text)
writeFileSync(choosingPage, withMapTables(readFileSync(choosingPage, 'utf8')))
writeFileSync(protocolPage, withMemberTable(readFileSync(protocolPage, 'utf8')))
process.stdout.write(`Wrote ${pages.size} pages to docs/reference.\n`)
