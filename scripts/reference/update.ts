/** Rewrites docs/reference from the sources. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { referenceFolder, referencePages } from './reference.ts'

const pages = await referencePages()
rmSync(referenceFolder, { recursive: true, force: true })
mkdirSync(referenceFolder)
for (const [name, text] of pages) writeFileSync(join(referenceFolder, name), text)
process.stdout.write(`Wrote ${pages.size} pages to docs/reference.\n`)
