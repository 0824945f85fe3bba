/** The loader's hooks in the form that older versions of Node.js need. They run in a thread of their own. */
import type { InitializeHook, LoadHook, ResolveHook } from 'node:module'
import { receiveMessageOnPort } from 'node:worker_threads'
import { type Loader, load as loadUserFile, resolution, type Scope } from './module-hooks.ts'

let loader: Loader
let receiveCopies = (): void => {}

export const initialize: InitializeHook<Scope> = async (scope) => {
  if (scope.kind === 'program') {
    const { programFiles } = await import('./program-files.ts')
    loader = { scope, files: programFiles(scope) }
    return
  }
  const { beginCopy, jobFiles, queryOfCommonJs } = await import('./job-files.ts')
  loader = { scope, files: jobFiles, queryOfCommonJs }
  receiveCopies = () => {
    const take = () => receiveMessageOnPort(scope.port)
    for (let next = take(); next; next = take()) beginCopy(next.message)
  }
}

export const resolve: ResolveHook = async (specifier, context, next) => {
  receiveCopies()
  const asked = resolution(loader, specifier, context)
  return asked.finish(await next(asked.specifier, asked.context))
}

export const load: LoadHook = async (url, context, next) => {
  const loaded = loadUserFile(loader, url)
  if (loaded?.shortCircuit) return loaded
  return await next(url, { ...context, ...loaded })
}
