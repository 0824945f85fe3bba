import { execFileSync, spawnSync } from 'node:child_process'
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
} from 'node:fs'
import { join } from 'node:path'

const root = join(import.meta.dirname, '..')
/** Node.js runs no TypeScript below `node_modules`, so the checkouts cannot be in its cache. */
const checkouts = join(root, 'bench/dist/commits')

/** The hash of a commit; undefined if git does not know it. */
export function commitNamed(name: string): string | undefined {
  const words = ['rev-parse', '--verify', '--quiet', '--end-of-options', `${name}^{commit}`]
  const { status, stdout } = spawnSync('git', words, { cwd: root, encoding: 'utf8' })
  return status === 0 ? stdout.trim() : undefined
}

/**
 * The folder with a commit's product, and with this checkout's benchmarks and third-party packages. So both
 * versions are measured by the same method.
 */
export function checkoutOf(commit: string): string {
  const folder = join(checkouts, commit)
  if (!existsSync(folder)) extract(commit, folder)
  rmSync(join(folder, 'bench'), { recursive: true, force: true })
  for (const name of readdirSync(import.meta.dirname).filter((name) => name !== 'dist'))
    cpSync(join(import.meta.dirname, name), join(folder, 'bench', name), {
      recursive: true,
      // The test runner would find the copies.
      filter: (path) => !path.endsWith('.test.ts'),
    })
  cpSync(join(root, 'packages/primitives/src/quantity.ts'), join(folder, 'bench/quantity.ts'))
  // Both versions read the outside data of this checkout.
  const locator = 'packages/primitives/src/testing'
  rmSync(join(folder, locator), { recursive: true, force: true })
  symlinkSync(join(root, locator), join(folder, locator))
  return folder
}

function extract(commit: string, folder: string): void {
  const partial = `${folder}.part`
  rmSync(partial, { recursive: true, force: true })
  mkdirSync(join(partial, 'node_modules/@quorate'), { recursive: true })
  // Another configuration of the linter inside this checkout would make it fail.
  const paths = ['.', ':!*.test.ts', ':!biome.json', ':!.oxlintrc.json']
  const archive = execFileSync('git', ['archive', commit, ...paths], {
    cwd: root,
    maxBuffer: 2 ** 28,
  })
  execFileSync('tar', ['-x'], { cwd: partial, input: archive })
  for (const name of readdirSync(join(partial, 'packages')))
    symlinkSync(`../../packages/${name}`, join(partial, 'node_modules/@quorate', name))
  for (const name of readdirSync(join(root, 'node_modules')))
    if (name !== '@quorate' && !name.startsWith('.'))
      symlinkSync(join(root, 'node_modules', name), join(partial, 'node_modules', name))
  renameSync(partial, folder)
}
