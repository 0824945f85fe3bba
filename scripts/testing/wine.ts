import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { copyFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { temporaryFolder } from '../../packages/operating-system/src/testing/temporary-folder.ts'
import { type Project, root } from './project.ts'

/** `.ci/install-tools` puts it there. */
const windowsNode = join(root, 'node_modules/.cache/windows/node.exe')

export const hasWindowsNode =
  existsSync(windowsNode) && spawnSync('wine', ['--version']).status === 0

/**
 * Runs `use-on-any-system.mjs` in a project that has the package, with Node.js for Windows under Wine.
 * @returns the program's line for each thing that it tried
 */
export async function useUnderWine({ folder: project, run }: Project): Promise<string[]> {
  const prefix = temporaryFolder()
  writeFileSync(join(project, 'package.json'), '{ "private": true, "type": "module" }')
  copyFileSync(new URL('use-on-any-system.mjs', import.meta.url), join(project, 'use.mjs'))
  const scenario = ['run', 'raft', '--chaos', '--seed', '7', '--for', '3s', '--json']
  const onLinux = await run('quorate', scenario)
  // Wine would offer to download .NET and a browser engine.
  const env = {
    PATH: process.env.PATH,
    WINEPREFIX: prefix,
    WINEDEBUG: '-all',
    WINEDLLOVERRIDES: 'mscoree=;mshtml=',
  }
  onTestFinished(() => void spawnSync('wineserver', ['--kill'], { env }))
  // Node.js for Windows cannot write to a Unix pipe, so the program reports in a file.
  const wine = (...words: string[]) =>
    once(spawn('wine', words, { cwd: project, env, stdio: 'ignore' }), 'exit')
  await wine('winecfg', '-v', 'win10')
  await wine(windowsNode, 'use.mjs', JSON.parse(onLinux.stdout).traceHash, ...scenario)
  return readFileSync(join(project, 'results.txt'), 'utf8').trimEnd().split('\n')
}
