import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { referenceFolder, referencePages } from './reference.ts'

test('docs/reference is up to date: npm run reference regenerates it', async () => {
  const pages = await referencePages()
  for (const [name, text] of pages) {
    expect(readFileSync(join(referenceFolder, name), 'utf8'), name).toBe(text)
  }
})
