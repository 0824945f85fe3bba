import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'

/** A bundled version of the product. */
export interface Build {
  readonly name: string
  /** The path of the command `quorate`. */
  readonly command: string
  /** The URL of `quorate/cluster`. */
  readonly library: string
  /** Whether a cluster of one grows while its flags name only itself, as in Quorate 0.8. */
  readonly growsWithLoneFlags: boolean
}

const lastCommitWithLoneGrowth = 'a92075c5b'

const root = fileURLToPath(new URL('../../..', import.meta.url))

function buildIn(checkout: string, name: string, growsWithLoneFlags = false): Build {
  const bundle = join(checkout, 'packages/cli/bundle-under-test')
  return {
    name,
    command: join(bundle, 'main.js'),
    library: pathToFileURL(join(bundle, 'cluster.js')).href,
    growsWithLoneFlags,
  }
}

function bundle(checkout: string): void {
  execFileSync(process.execPath, ['scripts/bundle.js', '--tests'], {
    cwd: checkout,
    stdio: 'inherit',
  })
}

/** The bundle of this checkout. Vitest makes it before the tests, and other programs call `bundleCheckout`. */
export const checkoutBuild = buildIn(root, 'this checkout')

export function bundleCheckout(): Build {
  bundle(root)
  return checkoutBuild
}

/** Bundles a commit in an empty folder, with the commit's own script and this checkout's dependencies. */
export function bundleCommit(commit: string, folder: string): Build {
  const archive = execFileSync('git', ['archive', commit], {
    cwd: root,
    maxBuffer: 1 << 28,
  })
  execFileSync('tar', ['-x'], { cwd: folder, input: archive })
  mkdirSync(join(folder, 'node_modules/@quorate'), { recursive: true })
  const link = (path: string) => symlinkSync(join(root, path), join(folder, path))
  for (const name of readdirSync(join(root, 'node_modules')))
    if (!name.endsWith('quorate')) link(join('node_modules', name))
  for (const name of readdirSync(join(folder, 'packages'))) {
    const own = join(folder, 'packages', name)
    const manifest = JSON.parse(readFileSync(join(own, 'package.json'), 'utf8'))
    symlinkSync(own, join(folder, 'node_modules', manifest.name))
    // Up to 0.8, the package that needs TypeScript 6 was `engines`.
    const modules = join(root, 'packages', name === 'engines' ? 'user-code' : name, 'node_modules')
    if (existsSync(modules)) symlinkSync(modules, join(own, 'node_modules'))
  }
  bundle(folder)
  const isAncestor = ['merge-base', '--is-ancestor', commit, lastCommitWithLoneGrowth]
  return buildIn(folder, commit, spawnSync('git', isAncestor, { cwd: root }).status === 0)
}
