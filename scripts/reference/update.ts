/** Rewrites the generated pages of docs/reference, and the table of standard properties, from the sources. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { protocolPage, withPropertyTable } from './member-table.ts'
import { referenceFolder, referencePages } from './reference.ts'

const pages = await referencePages()
for (const [name, text] of pages) writeFileSync(join(referenceFolder, name), text)
writeFileSync(protocolPage, withPropertyTable(readFileSync(protocolPage, 'utf8')))
process.stdout.write(`Wrote ${pages.size} pages to docs/reference.\n`)
