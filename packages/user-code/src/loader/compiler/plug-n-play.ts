/** With Yarn's Plug'n'Play, a project has no `node_modules`, where TypeScript looks for the target of `extends`. */
import module from 'node:module'
import { dirname, join } from 'node:path'
import type { Inputs } from './inputs.ts'

interface PnpApi {
  resolveToUnqualified(request: string, issuer: string): string | null
}

/** The same questions about files, with each path in `node_modules` replaced by the place where Yarn keeps it. */
export function withPlugAndPlay(
  inputs: Inputs,
  tsconfig: string,
): Pick<Inputs, 'readFile' | 'fileExists' | 'directoryExists' | 'realpath'> {
  const api: PnpApi | null | undefined = Reflect.get(module, 'findPnpApi')?.(tsconfig)
  if (!api) return inputs
  // Another version of a package is in another place, so the build depends on the lockfile.
  const lockfile = inputs.findUp(dirname(tsconfig), 'yarn.lock')
  if (lockfile !== undefined) inputs.readFile(lockfile)
  const located = (path: string): string => {
    const [, folder, request] = /^(.*)\/node_modules\/(.+)$/.exec(path) ?? []
    if (folder === undefined || request === undefined) return path
    if (inputs.directoryExists(join(folder, 'node_modules', request.split('/')[0] ?? '')))
      return path
    try {
      return api.resolveToUnqualified(request, `${folder}/`) ?? path
    } catch {
      return path
    }
  }
  return {
    readFile: (path) => inputs.readFile(located(path)),
    fileExists: (path) => inputs.fileExists(located(path)),
    // TypeScript asks about a folder only to spare itself the questions about its files.
    directoryExists: () => true,
    realpath: (path) => inputs.realpath(located(path)),
  }
}
