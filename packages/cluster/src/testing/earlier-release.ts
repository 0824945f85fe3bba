import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

/** The top folder of this checkout. */
export const root = fileURLToPath(new URL('../../../..', import.meta.url))

/** A shallow clone lacks the commits of earlier releases. */
export function hasCommit(commit: string): boolean {
  return spawnSync('git', ['cat-file', '-e', commit], { cwd: root }).status === 0
}

/** Puts a commit's core and cluster packages into an empty folder, so that their sources run as they do in `root`. */
export function extractRelease(commit: string, folder: string): void {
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
