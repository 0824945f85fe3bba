import { execFileSync, spawnSync } from 'node:child_process'
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { refuse } from './refuse.ts'

const root = join(import.meta.dirname, '..')
/** Node.js runs no TypeScript below `node_modules`, so the checkouts cannot be in its cache. */
const checkouts = join(root, 'bench/dist/commits')

/** The hash of a commit; undefined if git does not know it. */
export function commitNamed(name: string): string | undefined {
  const words = ['rev-parse', '--verify', '--quiet', '--end-of-options', `${name}^{commit}`]
  const { status, stdout } = spawnSync('git', words, { cwd: root, encoding: 'utf8' })
  return status === 0 ? stdout.trim() : undefined
}

/** Whether a commit is from after the split of `core` and `engines` into the packages that the benchmarks import. */
function hasCurrentPackages(commit: string): boolean {
  const words = ['cat-file', '-e', `${commit}:packages/public-api/package.json`]
  return spawnSync('git', words, { cwd: root }).status === 0
}

/**
 * The folder with a commit's product, and with this checkout's benchmarks and third-party packages. So both
 * versions are measured by the same method.
 */
export function checkoutOf(commit: string): string {
  if (!hasCurrentPackages(commit))
    refuse(
      `commit ${commit.slice(0, 8)} is older than the packages that the benchmarks import: check it out in another folder, and run its own benchmark there`,
    )
  const folder = join(checkouts, commit)
  if (!existsSync(folder)) extract(commit, folder)
  rmSync(join(folder, 'bench'), { recursive: true, force: true })
  for (const name of readdirSync(import.meta.dirname).filter((name) => name !== 'dist'))
    cpSync(join(import.meta.dirname, name), join(folder, 'bench', name), {
      recursive: true,
      // The test runner would find the copies.
      filter: (path) => !path.endsWith('.test.ts'),
    })
  // Both versions read the outside data of this checkout.
  const locator = 'packages/primitives/src/testing/outside-data.ts'
  rmSync(join(folder, locator), { force: true })
  symlinkSync(join(root, locator), join(folder, locator))
  return folder
}

function extract(commit: string, folder: string): void {
  const partial = `${folder}.part`
  rmSync(partial, { recursive: true, force: true })
  mkdirSync(join(partial, 'node_modules/@quorate'), { recursive: true })
  // Another configuration of the linter inside this checkout would make it fail.
  const paths = ['.', ':!*.test.ts', ':!biome.json', ':!oxlint.config.ts']
  const archive = execFileSync('git', ['archive', commit, ...paths], {
    cwd: root,
    maxBuffer: 2 ** 28,
  })
  execFileSync('tar', ['-x'], { cwd: partial, input: archive })
  const linkToThisCheckout = (path: string) => symlinkSync(join(root, path), join(partial, path))
  for (const name of readdirSync(join(root, 'node_modules')))
    if (!/^(@?quorate$|\.)/.test(name)) linkToThisCheckout(join('node_modules', name))
  for (const path of globSync('packages/*/package.json', { cwd: partial }).map(dirname)) {
    const { name } = JSON.parse(readFileSync(join(partial, path, 'package.json'), 'utf8'))
    symlinkSync(join(folder, path), join(partial, 'node_modules', name))
    // A package can need another version than the root has, as `user-code` does of TypeScript.
    const ownModules = join(path, 'node_modules')
    if (existsSync(join(root, ownModules))) linkToThisCheckout(ownModules)
  }
  renameSync(partial, folder)
}
