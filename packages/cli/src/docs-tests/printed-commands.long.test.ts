import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { brokenCommands } from '../testing/page-commands.ts'
import { expectedOf } from '../testing/printed-command-exceptions.ts'
import { printedCommands } from '../testing/printed-commands.ts'

const folder = mkdtempSync(join(tmpdir(), 'quorate-pages-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const commands = printedCommands(folder)

// Each command is a test of its own, so that CI can divide them among its slots.
for (const command of commands) {
  const line = command.words.join(' ')
  const { isLong, isElsewhere } = expectedOf(line)
  if (!isLong || isElsewhere) continue
  const creatingItsFile = commands.filter(
    ({ page, words: [verb, name] }) =>
      page === command.page && verb === 'new' && command.words.includes(`./${name}.ts`),
  )
  test(`${command.page}: quorate ${line} exits as documented`, async () => {
    expect(await brokenCommands([...creatingItsFile, command])).toEqual([])
  })
}
