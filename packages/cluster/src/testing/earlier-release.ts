import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { build } from 'rolldown'

/** The top folder of this checkout. */
const root = fileURLToPath(new URL('../../../..', import.meta.url))

/** The commit of 0.8.0, the only release whose nodes can be in one cluster with those of this version. */
export const previousRelease = 'd4c929ce'

/** A shallow clone lacks the commits of earlier releases. */
export function hasCommit(commit: string): boolean {
  return spawnSync('git', ['cat-file', '-e', commit], { cwd: root }).status === 0
}

/** Puts a commit's core and cluster packages into an empty folder, so that their sources run as they do in `root`. */
function extractRelease(commit: string, folder: string): void {
  const archive = execFileSync('git', ['archive', commit, 'packages/core', 'packages/cluster'], {
    cwd: root,
    maxBuffer: 1 << 28,
  })
  execFileSync('tar', ['-x'], { cwd: folder, input: archive })
  mkdirSync(join(folder, 'node_modules/@quorate'), { recursive: true })
  symlinkSync(join(folder, 'packages/core'), join(folder, 'node_modules/@quorate/core'))
  for (const name of ['pino', 'devalue', 'bcryptjs'])
    symlinkSync(join(root, 'node_modules', name), join(folder, 'node_modules', name))
}

/**
 * Bundles a module of a commit's cluster package in an empty folder. A process starts several times as fast from the
 * bundle as from the sources, whose types Node.js would first have to strip.
 * @param file relative to `packages/cluster/src`
 */
export async function bundleRelease(commit: string, file: string, folder: string): Promise<URL> {
  extractRelease(commit, folder)
  const bundle = join(folder, 'release.mjs')
  await build({
    input: join(folder, 'packages/cluster/src', file),
    platform: 'node',
    tsconfig: false,
    resolve: { conditionNames: ['quorate-source', 'node', 'import', 'default'] },
    output: { file: bundle, codeSplitting: false },
    logLevel: 'warn',
  })
  return pathToFileURL(bundle)
}
