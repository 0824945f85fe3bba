import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { isCheckout } from '../library-name.ts'
import type { Inputs } from './inputs.ts'

/** TypeScript 7 is a native program without this API. It emits the same code as version 6. */
const usableVersion = /^[56]\./

/**
 * The TypeScript that a project has installed, since the defaults of `tsconfig.json` depend on its version. Otherwise
 * it is the one that comes with Quorate.
 * @param tsconfig the path of the project's `tsconfig.json`, if it has one
 */
export function compilerPath(tsconfig: string | undefined, inputs: Inputs): string {
  const manifest =
    tsconfig && inputs.findUp(dirname(tsconfig), 'node_modules/typescript/package.json')
  if (manifest && usableVersion.test(String(inputs.manifestAt(manifest).version)))
    return inputs.realpath(join(dirname(manifest), 'lib/typescript.js'))
  return createRequire(import.meta.url).resolve(
    isCheckout ? 'typescript' : './typescript/typescript.cjs',
  )
}
