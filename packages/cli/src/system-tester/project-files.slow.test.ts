// What a host of `quorate test` sees of its project's files.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'
import { oneRun, setAnswer, systemWith, withoutFaults } from './testing/small-programs.ts'

test('a test warns of the project’s files that a server looks for, unless it creates them', async () => {
  const folder = systemWith(['main.ts'], {
    '.env': 'A=1',
    'src/a.entity.ts': '',
    'data/log': '',
    'main.ts': `import './server'; import fs from 'node:fs'; ${setAnswer}
      for (const name of ['.env', 'absent', 'package.json']) fs.readFile(name, () => {})
      fs.readdir(process.cwd() + '/src/entities', () => {})
      if (!fs.existsSync('data')) setTimeout(() => fs.mkdirSync('data'), 1_000)`,
  })
  const { stdout } = await quorateIn(folder, ...withoutFaults, '--json')
  expect(JSON.parse(stdout)).toMatchObject({
    verdict: 'held',
    warnings: [
      expect.stringMatching(/looked for '\.env' .* add it to the role's files/),
      expect.stringMatching(/looked for 'src' /),
    ],
  })
})

describe('the files of a role', () => {
  const files = (main: string) => ({
    'config/answer': '42',
    '.env': '',
    'main.ts': `import './server'; import fs from 'node:fs'\n${main}`,
  })

  test('are in its working directory, also after a power loss', async () => {
    const main = `fs.readFileSync('.env'); fs.writeFileSync('log', 'never synced')
      globalThis.answer = fs.readFileSync('config/' + fs.readdirSync('config')[0])`
    const folder = systemWith(['main.ts'], files(main), '', "files: ['config', './.env']")
    const { stdout } = await quorateIn(
      folder,
      ...oneRun,
      '--json',
      '--fault',
      'power-loss:0@0.5s+0.1s',
    )
    expect(JSON.parse(stdout)).toMatchObject({
      verdict: 'held',
      warnings: [],
      lostWrites: [expect.anything()],
    })
    expect(readFileSync(join(folder, 'app/config/answer'), 'utf8')).toBe('42')
  })

  test.for<[string, string, RegExp]>([
    [
      'config',
      "fs.writeFileSync('config/answer', '')",
      /was about to change .*app\/config\/answer/,
    ],
    ['config', "fs.unlinkSync('config/answer')", /was about to change .*app\/config\/answer/],
    [
      '.env',
      "fs.writeFileSync('new', ''); fs.renameSync('new', '.env')",
      /change \.env, which is one of its role's files/,
    ],
    ['absent', '', /files of server: there is no 'absent'/],
    ['config/answer', '', /name a folder such as 'config' as a whole/],
    ['.', '', /not at the top of your project/],
  ])('%s with %j is refused', async ([name, main, message]) => {
    const folder = systemWith(['main.ts'], files(main), '', `files: ['${name}']`)
    expect(await quorateIn(folder, ...withoutFaults)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringMatching(message),
    })
    expect(readFileSync(join(folder, 'app/config/answer'), 'utf8')).toBe('42')
  })
})
