import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { loadErrorPath } from '@quorate/lab'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import type { ServedFiles } from './lab-server.ts'
import { serveUserProtocol } from './user-protocols.ts'

test('the browser gets complete paths, and the attribute that an import of JSON needs', async () => {
  const folder = temporaryFolder()
  mkdirSync(join(folder, 'log'))
  writeFileSync(join(folder, 'log/index.ts'), 'export enum Kind { Entry }')
  writeFileSync(join(folder, 'a.json'), '1')
  writeFileSync(
    join(folder, 'mine.ts'),
    `import { Kind } from './log'
import a from "./a.json"
import b from './a.json' with { type: 'json' }
export default [Kind, a, b]`,
  )
  const files: ServedFiles = new Map()
  serveUserProtocol(files, join(folder, 'mine.ts'))
  const [protocol] = files.values()
  const served = typeof protocol === 'function' ? await protocol() : protocol
  expect(String(served).split(/; *\n?/, 4)).toEqual([
    expect.stringMatching(/^import \{ Kind \} from '\.\.\/own\/.*index\.ts'$/),
    expect.stringMatching(/^import a from "\.\.\/own\/.*a\.json" with \{ type: 'json' \}$/),
    expect.stringMatching(/^import b from '\.\.\/own\/.*a\.json' with \{ type: 'json' \}$/),
    'export default [Kind, a, b]',
  ])
})

test.for([
  ['few.ts', 'export const a = 1\nconst b = (', /few\.ts:2/],
  ['few.js', 'export const a = 1\nconst a = 2', /already been declared.*few\.js:2/],
  ['few.js', 'export const a = 1\nthrow new Error("too few")', /too few, at few\.js:2/],
  ['few.js', 'export const b = 1', /export named 'a', at mine\.ts:1/],
  ['few.ts', "import 'lodash'", /few\.ts imports lodash: in the browser/],
  ['few.ts', "import './mine.ts'\nexport const a = 1", /^$/],
] as const)(
  'the page can ask what is wrong with an imported %s: %j',
  async ([name, code, reason]) => {
    const folder = temporaryFolder()
    const file = join(folder, 'mine.ts')
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }')
    writeFileSync(file, `import { a } from './${name}'\nexport default () => a`)
    writeFileSync(join(folder, name), code)
    const files: ServedFiles = new Map()
    serveUserProtocol(files, file)
    const answer = files.get(decodeURIComponent(loadErrorPath(file))) as () => Promise<Uint8Array>
    expect(String(await answer())).toMatch(reason)
  },
)
