import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { brokenCommands } from './testing/page-commands.ts'
import { expectedOf } from './testing/printed-command-exceptions.ts'
import { printedCommands } from './testing/printed-commands.ts'

const folder = mkdtempSync(join(tmpdir(), 'quorate-pages-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const commands = printedCommands(folder)

/** A command that several pages print runs only once. */
const distinct = new Map(commands.map((command) => [command.words.join(' '), command]))

for (const [line, command] of distinct) {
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
