/**
 * The loader of users' files: the hooks that make Node.js resolve and compile them in the same way on every version.
 * A job uses it for its protocol, workload or model, and a node of `quorate test` for its whole program.
 */
import { readFileSync } from 'node:fs'
import module, {
  createRequire,
  type LoadFnOutput,
  type ResolveFnOutput,
  type ResolveHookContext,
} from 'node:module'
import { extname } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import type { MessagePort } from 'node:worker_threads'
import { compile, compileToCommonJs, needsCompiling } from './compile.ts'
import { completeSpecifier } from './complete-specifier.ts'
import { isCheckout, isLibraryFile, libraryName } from './library-name.ts'
import { copyOf, copyQuery } from './module-copies.ts'

/**
 * Which files the hooks apply to. A job leaves the other modules of its process alone, and reports each import of
 * its copies to the port.
 */
export type Scope =
  | { readonly kind: 'job'; readonly imports: MessagePort }
  | { readonly kind: 'program' }

/** How to resolve an import: what to ask of Node.js, and what to make of its answer. */
interface Resolution {
  readonly specifier: string
  readonly context: ResolveHookContext
  finish(resolved: ResolveFnOutput): ResolveFnOutput
}

/** @param isUserFile whether the hooks for `require` apply to the file at this path */
export function addModuleHooks(scope: Scope, isUserFile: (path: string) => boolean): void {
  hookRequire(scope, isUserFile)
  if (!hasSynchronousHooks()) {
    const transferList = scope.kind === 'job' ? [scope.imports] : []
    const hooks = `./hooks-thread${extname(import.meta.url)}`
    module.register(hooks, import.meta.url, { data: scope, transferList })
    return
  }
  // Unlike the hooks in a thread, these also see `require`, which is left to `hookRequire`.
  const isRequire = ({ conditions }: { conditions: Iterable<string> }) =>
    [...conditions].includes('require')
  module.registerHooks({
    resolve(specifier, context, next) {
      // Completing a specifier calls `require.resolve`, which newer versions of Node.js also bring here.
      if (isRequire(context)) {
        const url = libraryIn(scope, specifier) ?? specifier
        return url.startsWith('file:') ? { url, shortCircuit: true } : next(specifier, context)
      }
      const asked = resolution(scope, specifier, context)
      return asked.finish(next(asked.specifier, asked.context))
    },
    load(url, context, next) {
      const loaded = isRequire(context) ? undefined : load(scope, url)
      if (loaded?.format === 'module') return loaded
      return next(url, loaded ? { ...context, format: loaded.format } : context)
    },
  })
}

/**
 * Node.js 20 lacks `registerHooks`. In the versions before these, a `load` hook breaks every CommonJS module that is
 * imported: its `require` has no `cache` or `extensions`. The hooks in a thread are deprecated from Node.js 26 on.
 */
function hasSynchronousHooks(): boolean {
  const [major = 0, minor = 0, patch = 0] = process.versions.node.split('.').map(Number)
  const isAtLeast = (firstMinor: number, firstPatch: number) =>
    minor > firstMinor || (minor === firstMinor && patch >= firstPatch)
  if (major === 22) return isAtLeast(22, 3)
  if (major === 24) return isAtLeast(11, 1)
  return major === 25 ? isAtLeast(1, 0) : major > 25
}

export function resolution(
  scope: Scope,
  specifier: string,
  context: ResolveHookContext,
): Resolution {
  const unchanged: Resolution = { specifier, context, finish: (resolved) => resolved }
  const library = libraryIn(scope, specifier)
  if (library !== undefined)
    return { ...unchanged, specifier: library, context: { ...context, parentURL: import.meta.url } }
  const parent = context.parentURL
  if (parent === undefined || !isInScope(scope, parent)) return unchanged
  const completed = completeSpecifier(specifier, parent)
  const finish = (resolved: ResolveFnOutput) => {
    // TypeScript projects import JSON without the attribute that Node.js requires.
    const isJson = /\.json(\?|$)/.test(resolved.url)
    const typed = isJson ? { ...resolved, importAttributes: { type: 'json' } } : resolved
    if (scope.kind === 'program') return typed
    return copyOf(typed, completed, parent, (found) => scope.imports.postMessage(found))
  }
  return { specifier: completed, context, finish }
}

/** Undefined for a file that Node.js loads by itself. CommonJS gets no source, so that it goes through `hookRequire`. */
export function load(scope: Scope, url: string): LoadFnOutput | undefined {
  if (!isInScope(scope, url)) return undefined
  const path = fileURLToPath(url)
  if (!needsCompiling(path)) return undefined
  const { format, code } = compile(path, readFileSync(path, 'utf8'))
  return { format, ...(format === 'module' && { source: code }), shortCircuit: true }
}

/** A tested program keeps the library that it has installed. Only a system's file needs none, and a checkout has none. */
function libraryIn({ kind }: Scope, specifier: string): string | undefined {
  const isRedirected = kind === 'job' || isCheckout || specifier === 'quorate/system'
  return isRedirected ? libraryName(specifier) : undefined
}

function isInScope(scope: Scope, url: string): boolean {
  if (!url.startsWith('file:')) return false
  return scope.kind === 'job' ? copyQuery(url) !== undefined : !isLibraryFile(new URL(url))
}

type CommonJsModule = NodeJS.Module & { _compile(code: string, path: string): void }

function hookRequire(scope: Scope, isUserFile: (path: string) => boolean): void {
  module.prototype.require = new Proxy(Reflect.get(module.prototype, 'require'), {
    apply(original, caller: NodeJS.Module, [specifier]: [string]) {
      const isUsers = typeof caller?.filename === 'string' && isUserFile(caller.filename)
      return original.call(caller, isUsers ? required(scope, specifier, caller) : specifier)
    },
  })
  // The handler of `.js` also gets every extension that has no handler of its own.
  const { extensions } = createRequire(import.meta.url)
  for (const extension of ['.js', '.ts', '.cts', '.mts']) {
    const original = extensions[extension]
    if (original === undefined) continue
    extensions[extension] = (loaded, path) => {
      const isOurs = isUserFile(path) && needsCompiling(path)
      const code = isOurs ? compileToCommonJs(path, readFileSync(path, 'utf8')) : undefined
      if (code === undefined) return original(loaded, path)
      return (loaded as CommonJsModule)._compile(code, path)
    }
  }
}

/** What Node.js can resolve keeps its meaning, such as a folder with a package.json. */
export function required(
  scope: Scope,
  specifier: string,
  { filename }: { filename: string },
): string {
  const library = libraryIn(scope, specifier)
  if (library !== undefined) return library.startsWith('file:') ? fileURLToPath(library) : library
  const completed = completeSpecifier(specifier, pathToFileURL(filename).href)
  if (completed === specifier) return specifier
  try {
    createRequire(filename).resolve(specifier)
    return specifier
  } catch {
    return completed
  }
}
