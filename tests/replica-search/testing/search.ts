// `npm run replica-search -- FLAGS` runs `quorate test` on the replicas' system with those flags.
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { bundleSystem } from './bundle-system.ts'
import { searchFlags } from './search-flags.ts'

const root = join(import.meta.dirname, '../../..')
// The bundle stays, since the commands in a report name it.
const folder = join(root, 'tests/dist/replica-search')
const flags = process.argv.slice(2)
// A stored plan has its own settings.
const settings = flags.some((flag) => flag.startsWith('--plan')) ? [] : searchFlags
const words = ['test', await bundleSystem(folder), `--store=${join(folder, 'store')}`]
const { status } = spawnSync(
  process.execPath,
  [join(root, 'packages/cli/bin/quorate.js'), ...words, ...settings, ...flags],
  { stdio: 'inherit' },
)
process.exitCode = status ?? 1
