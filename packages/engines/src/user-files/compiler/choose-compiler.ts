import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import type TypeScript from 'typescript'
import { isCheckout } from '../library-name.ts'
import type { Inputs } from './inputs.ts'

export type Compiler = typeof TypeScript

const require = createRequire(import.meta.url)

/** TypeScript 7 is a native program without this API. It emits the same code as version 6. */
const usableVersion = /^[56]\./

/**
 * The TypeScript that a project has installed, since the defaults of `tsconfig.json` depend on its version. Otherwise
 * it is the one that comes with Quorate.
 * @param tsconfig the path of the project's `tsconfig.json`, if it has one
 */
export function compilerFor(tsconfig: string | undefined, inputs: Inputs): Compiler {
  const manifest =
    tsconfig && inputs.findUp(dirname(tsconfig), 'node_modules/typescript/package.json')
  if (manifest && usableVersion.test(String(inputs.manifestAt(manifest).version)))
    return require(join(dirname(manifest), 'lib/typescript.js'))
  return require(isCheckout ? 'typescript' : './typescript/typescript.cjs')
}
