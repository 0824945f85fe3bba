import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryFolder } from '../testing/command.ts'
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
