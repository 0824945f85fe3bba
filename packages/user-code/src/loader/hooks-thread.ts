/** The loader's hooks in the form that older versions of Node.js need. They run in a thread of their own. */
import type { InitializeHook, LoadHook, ResolveHook } from 'node:module'
import { receiveMessageOnPort } from 'node:worker_threads'
import { beginCopy, jobFiles, queryOfCommonJs } from './job-files.ts'
import { type Loader, load as loadUserFile, resolution, type Scope } from './module-hooks.ts'
import { programFiles } from './program-files.ts'

let loader: Loader

export const initialize: InitializeHook<Scope> = (scope) => {
  loader =
    scope.kind === 'job'
      ? { scope, files: jobFiles, queryOfCommonJs }
      : { scope, files: programFiles(scope) }
}

export const resolve: ResolveHook = async (specifier, context, next) => {
  if (loader.scope.kind === 'job') receiveCopies(loader.scope)
  const asked = resolution(loader, specifier, context)
  return asked.finish(await next(asked.specifier, asked.context))
}

export const load: LoadHook = async (url, context, next) => {
  const loaded = loadUserFile(loader, url)
  if (loaded?.shortCircuit) return loaded
  return await next(url, { ...context, ...loaded })
}

function receiveCopies({ port }: Scope & { kind: 'job' }): void {
  for (let next = receiveMessageOnPort(port); next; next = receiveMessageOnPort(port))
    beginCopy(next.message)
}
