import { readFileSync, statSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { UsageError } from '../../../usage-error.ts'
import { compile, isSourceCode, isTypeScript } from '../../../user-files/compile.ts'
import { completeSpecifier } from '../../../user-files/complete-specifier.ts'
import { isCheckout, programPreload } from '../../../user-files/library-name.ts'
import type { ScriptLaunch } from '../launch/launch.ts'

/**
 * The options of Node.js that load a program like any other file of the user's. There are none if the program brings
 * its own loader, or needs none: ours adds 10 ms to each start of a node, and 60 ms on Node.js 20.
 * @param importsSystem whether the process imports a system's file, whose `quorate/system` the loader resolves
 * @throws UsageError if the program's TypeScript does not compile
 */
export function loaderOptions({ options, script }: ScriptLaunch, importsSystem = false): string[] {
  if (options.some((option) => /^--(import|(experimental-)?loader)(=|$)/.test(option))) return []
  const paths = filesNamedBy(script)
  for (const path of paths.filter((one) => isTypeScript(one) && isFile(one))) {
    try {
      compile(path, readFileSync(path, 'utf8'))
    } catch (error) {
      throw new UsageError(`${script} could not be compiled: ${(error as Error).message}`)
    }
  }
  if (!importsSystem && paths.every((path) => /\.[cm]js$/.test(path))) return []
  return [...(isCheckout ? ['--conditions=quorate-source'] : []), '--import', programPreload]
}

/** The script, and every file that it may import by a relative path, directly or not. */
function filesNamedBy(script: string): string[] {
  const paths = new Set([script])
  for (const path of paths) {
    if (!isSourceCode(path) || !isFile(path)) continue
    const text = readFileSync(path, 'utf8')
    for (const [, specifier = ''] of text.matchAll(relativeImport))
      paths.add(resolve(dirname(path), completeSpecifier(specifier, pathToFileURL(path).href)))
  }
  return [...paths]
}

const relativeImport = /\b(?:from|import|require)[\s(]*['"`](\.[^'"`\n]*)/g

function isFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() ?? false
}
