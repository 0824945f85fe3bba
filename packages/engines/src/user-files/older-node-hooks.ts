import { readFile } from 'node:fs/promises'
import type { InitializeHook, LoadHook, ResolveHook } from 'node:module'
import { fileURLToPath } from 'node:url'
import type { MessagePort } from 'node:worker_threads'
import { libraryName } from './library-name.ts'
import { copyOf } from './module-copies.ts'
import { withoutTypes } from './without-types.ts'

// The hooks that let Node.js 20 import a user's file; they run in a separate thread. Later versions run
// TypeScript themselves, and have simpler hooks.

let imports: MessagePort

export const initialize: InitializeHook<MessagePort> = (port) => {
  imports = port
}

export const resolve: ResolveHook = async (specifier, context, next) => {
  const own = libraryName(specifier)
  if (own !== undefined) return next(own, { ...context, parentURL: import.meta.url })
  const resolved = await next(specifier, context)
  return copyOf(resolved, specifier, context.parentURL, (found) => imports.postMessage(found))
}

export const load: LoadHook = async (url, context, next) => {
  if (!/\.m?ts$/.test(new URL(url).pathname)) return await next(url, context)
  const source = await readFile(fileURLToPath(url), 'utf8')
  return { format: 'module', source: withoutTypes(source), shortCircuit: true }
}
