import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeAll } from 'vitest'
import { root } from './project.ts'
import { run } from './use-package.ts'

/** Runs `npm pack` once for the tests of a suite. The returned function gives the path of the packed file. */
export function packBeforeAll(): () => string {
  let packed = ''
  beforeAll(async () => {
    const folder = mkdtempSync(join(tmpdir(), 'quorate-packed-'))
    const { stdout } = await run('npm', ['pack', '--silent', '--pack-destination', folder], {
      cwd: root,
    })
    packed = join(folder, stdout.trim())
    return () => rmSync(folder, { recursive: true, force: true })
  })
  return () => packed
}
