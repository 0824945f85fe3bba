import { execFileSync } from 'node:child_process'
import { cpSync } from 'node:fs'
import { join } from 'node:path'

const root = join(import.meta.dirname, '..')

/** Puts a new bundle and a copy of the launcher into a folder, as in the package. Returns the launcher's path. */
export function bundleCommand(folder: string): string {
  // Under the test runner the bundle is there already, and other tests are using it.
  if (process.env.VITEST === undefined)
    execFileSync(process.execPath, [join(root, 'scripts/bundle.js'), '--tests'])
  cpSync(join(root, 'packages/cli/bundle-under-test'), join(folder, 'bundle'), { recursive: true })
  for (const file of ['bin/quorate.js', 'package.json'])
    cpSync(join(root, 'packages/cli', file), join(folder, file))
  return join(folder, 'bin/quorate.js')
}
