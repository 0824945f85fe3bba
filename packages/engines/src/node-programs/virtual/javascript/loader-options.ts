import { readFileSync, statSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { programPreload } from '../../../user-files/library-name.ts'
import type { ScriptLaunch } from '../launch/launch.ts'

/**
 * The options of Node.js that load a program like any other file of the user's. There are none if the program brings
 * its own loader, or needs none: ours adds 10 ms to each start of a node, and 60 ms on Node.js 20.
 */
export function loaderOptions({ options, script }: ScriptLaunch): string[] {
  const hasLoader = options.some((option) => /^--(import|(experimental-)?loader)(=|$)/.test(option))
  return hasLoader || loadsAsItIs(script) ? [] : ['--import', programPreload]
}

/** Whether the script, and every file that a relative path in it may import, has an extension that says its format. */
function loadsAsItIs(script: string): boolean {
  const paths = new Set([script])
  for (const path of paths) {
    if (!/\.([cm]js|json)$/.test(path) || !statSync(path, { throwIfNoEntry: false })?.isFile())
      return false
    if (path.endsWith('.json')) continue
    for (const [relative] of readFileSync(path, 'utf8').matchAll(/(?<=['"`])\.\.?\/[^'"`\n]*/g))
      paths.add(resolve(dirname(path), relative))
  }
  return true
}
