import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { isCheckout } from '../library-name.ts'
import type { Inputs } from './inputs.ts'

/** The TypeScript of the project that has this `tsconfig.json`. */
export function installedTypeScript(
  tsconfig: string,
  inputs: Inputs,
): { readonly folder: string; readonly major: number } | undefined {
  const manifest = inputs.findUp(dirname(tsconfig), 'node_modules/typescript/package.json')
  if (manifest === undefined) return undefined
  const major = Number.parseInt(String(inputs.manifestAt(manifest).version), 10)
  return { folder: dirname(manifest), major }
}

/**
 * The project's own TypeScript, if it has the API that we use. Otherwise it is the one that comes with Quorate.
 * Version 7 is a native program, which emits the same code as version 6.
 */
export function compilerPath(tsconfig: string | undefined, inputs: Inputs): string {
  const own = tsconfig === undefined ? undefined : installedTypeScript(tsconfig, inputs)
  if (own?.major === 5 || own?.major === 6)
    return inputs.realpath(join(own.folder, 'lib/typescript.js'))
  return createRequire(import.meta.url).resolve(
    isCheckout ? 'typescript' : './typescript/typescript.cjs',
  )
}
