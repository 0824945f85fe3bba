/** The loader's hooks in the form that older versions of Node.js need. They run in a thread of their own. */
import type { InitializeHook, LoadHook, ResolveHook } from 'node:module'
import { load as loadUserFile, resolution, type Scope } from './module-hooks.ts'

let scope: Scope

export const initialize: InitializeHook<Scope> = (given) => {
  scope = given
}

export const resolve: ResolveHook = async (specifier, context, next) => {
  const asked = resolution(scope, specifier, context)
  return asked.finish(await next(asked.specifier, asked.context))
}

export const load: LoadHook = async (url, context, next) =>
  loadUserFile(scope, url) ?? (await next(url, context))
