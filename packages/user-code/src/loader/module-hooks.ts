/**
 * The loader of users' files: the hooks that make Node.js find them, and run their compiled code, in the same way on
 * every version. A job uses it for its protocol, workload or model, and a node of `quorate test` for its whole program.
 */
import { readFileSync } from 'node:fs'
import module, {
  createRequire,
  type LoadFnOutput,
  type ResolveFnOutput,
  type ResolveHookContext,
} from 'node:module'
import { dirname, isAbsolute, relative, sep } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import type { MessagePort } from 'node:worker_threads'
import { type CompiledFile, type CompiledFiles, codeOf } from './build-types.ts'
import { completeSpecifier, isRelative } from './complete-specifier.ts'
import { formatBySyntax, hasFormatBySyntax, isTypeScript } from './file-kinds.ts'
import { isCheckout, isLibraryFile, libraryName } from './library-name.ts'
import { copyOf, copyQuery } from './module-copies.ts'
import { aliasedFile } from './path-aliases.ts'
import type { ProgramScope } from './program-files.ts'

/**
 * Which files the hooks apply to. A job leaves the other modules of its process alone. It reports each import of its
 * copies to the port, and hooks in a thread receive the builds there.
 */
export type Scope = { readonly kind: 'job'; readonly port: MessagePort } | ProgramScope

export interface Loader {
  readonly scope: Scope
  readonly files: CompiledFiles
  /** For a job: the query of the copy that a compiled CommonJS file belongs to. */
  queryOfCommonJs?(path: string): string | undefined
}

/** How to resolve an import: what to ask of Node.js, and what to make of its answer. */
interface Resolution {
  readonly specifier: string
  readonly context: ResolveHookContext
  finish(resolved: ResolveFnOutput): ResolveFnOutput
}

/** The URL of a program's script, once it has been resolved. */
let mainUrl: string | undefined
let requiredCopies = 0

/** @param isUserFile whether the hooks for `require` apply to the file at this path */
export function addModuleHooks(loader: Loader, isUserFile: (path: string) => boolean): void {
  const { scope } = loader
  hookRequire(loader, isUserFile)
  if (!hasSynchronousHooks()) {
    const transferList = scope.kind === 'job' ? [scope.port] : []
    const hooks = new URL(`hooks-thread.${isCheckout ? 'ts' : 'js'}`, import.meta.url)
    module.register(hooks, { data: scope, transferList })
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
      const asked = resolution(loader, specifier, context)
      return asked.finish(next(asked.specifier, asked.context))
    },
    load(url, context, next) {
      const loaded = isRequire(context) ? undefined : load(loader, url)
      if (loaded?.source !== undefined) return loaded
      return next(url, loaded ? { ...context, format: loaded.format } : context)
    },
  })
}

/**
 * Node.js 20 lacks `registerHooks`. In the versions before these, a `load` hook breaks every CommonJS module that is
 * imported: its `require` has no `cache` or `extensions`. The hooks in a thread are deprecated from Node.js 26 on.
 */
export function hasSynchronousHooks(): boolean {
  const [major = 0, minor = 0, patch = 0] = process.versions.node.split('.').map(Number)
  const isAtLeast = (firstMinor: number, firstPatch: number) =>
    minor > firstMinor || (minor === firstMinor && patch >= firstPatch)
  if (major === 22) return isAtLeast(22, 3)
  if (major === 24) return isAtLeast(11, 1)
  return major === 25 ? isAtLeast(1, 0) : major > 25
}

export function resolution(
  loader: Loader,
  specifier: string,
  context: ResolveHookContext,
): Resolution {
  const { scope } = loader
  const unchanged: Resolution = { specifier, context, finish: (resolved) => resolved }
  const library = libraryIn(scope, specifier)
  if (library !== undefined) return { ...unchanged, specifier: library }
  if (context.parentURL === undefined) return { ...unchanged, finish: rememberMain }
  const parent = importerOf(loader, context.parentURL)
  if (!isInScope(scope, parent)) return unchanged
  const completed = completeImport(loader.files.find(fileURLToPath(parent)), specifier, parent)
  const finish = (resolved: ResolveFnOutput) => {
    // TypeScript projects import JSON without the attribute that Node.js requires.
    const isJson = /\.json(\?|$)/.test(resolved.url)
    const typed = isJson ? { ...resolved, importAttributes: { type: 'json' } } : resolved
    if (scope.kind === 'program') return typed
    return copyOf(typed, completed, parent, (found) => scope.port.postMessage(found))
  }
  return { specifier: completed, context: { ...context, parentURL: parent }, finish }
}

function rememberMain(resolved: ResolveFnOutput): ResolveFnOutput {
  mainUrl = resolved.url
  return resolved
}

function importerOf({ scope, queryOfCommonJs }: Loader, parent: string): string {
  // Node.js resolves `--import` from the working directory, which for a node is an empty folder.
  if (scope.kind === 'program') return parent.endsWith('/') ? scope.project : parent
  if (!parent.startsWith('file:') || parent.includes('?')) return parent
  const query = queryOfCommonJs?.(fileURLToPath(parent))
  return query ? `${parent}?${query}` : parent
}

/** The specifier by which Node.js finds the file that TypeScript means. */
export function completeImport(
  importer: CompiledFile | undefined,
  specifier: string,
  parent: string,
): string {
  const mapped = mappedImport(importer, specifier)
  if (mapped === undefined) return completeSpecifier(specifier, parent)
  const path = relative(dirname(fileURLToPath(parent)), mapped)
  if (isAbsolute(path)) return pathToFileURL(mapped).href
  return `./${path.replaceAll(sep, '/').replace(/[%#?]/g, encodeURIComponent)}`
}

function mappedImport(importer: CompiledFile | undefined, specifier: string): string | undefined {
  const { imports, aliases } = importer ?? {}
  return pathIn(imports, specifier) ?? (aliases && aliasedFile(specifier, aliases))
}

function pathIn(paths: CompiledFile['imports'] | undefined, specifier: string): string | undefined {
  return paths && Object.hasOwn(paths, specifier) ? paths[specifier] : undefined
}

/**
 * Undefined for a file that Node.js loads by itself. A result without `shortCircuit` only tells the next loader the
 * format. A program's CommonJS script gets no source, so that it goes through `hookRequire` as the main module.
 */
export function load({ scope, files }: Loader, url: string): LoadFnOutput | undefined {
  if (!isInScope(scope, url)) return undefined
  const path = fileURLToPath(url)
  if (scope.kind === 'program' && scope.request.runner === 'tsx' && path.endsWith('.json')) {
    const exportNames = Object.keys(Object(createRequire(url)(path))).filter(
      (name) => name !== 'default',
    )
    // tsx lets a program import the members of a JSON file by name.
    const source = esModuleFor(path, { exportNames, defaultIsExports: true })
    return { format: 'module', source, shortCircuit: true }
  }
  const file = fileAt(files, path)
  const code = file && codeOf(file)
  if (file === undefined || code === undefined) return file && { format: file.format }
  if (file.format === 'commonjs' && url === mainUrl)
    return { format: 'commonjs', shortCircuit: true }
  const source = file.format === 'module' ? code : esModuleFor(path, file)
  return { format: 'module', source, shortCircuit: true }
}

/** Undefined for a file that Node.js loads by itself. */
function fileAt(files: CompiledFiles, path: string): CompiledFile | undefined {
  if (isTypeScript(path)) return files.get(path)
  if (!hasFormatBySyntax(path)) return undefined
  return files.find(path) ?? { format: formatBySyntax(readFileSync(path, 'utf8')), imports: {} }
}

/** An ES module with the exports of a compiled CommonJS file. Node.js would look for their names in the source. */
function esModuleFor(
  path: string,
  { exportNames = [], defaultIsExports }: Pick<CompiledFile, 'exportNames' | 'defaultIsExports'>,
): string {
  const hasDefault = defaultIsExports ? 'false' : "all?.__esModule && 'default' in all"
  const names = exportNames.map((name) => JSON.stringify(name))
  return [
    "import { createRequire } from 'node:module'",
    `const all = createRequire(import.meta.url)(${JSON.stringify(path)})`,
    `export default ${hasDefault} ? all.default : all`,
    ...names.map((name, i) => `const value${i} = all?.[${name}]; export { value${i} as ${name} }`),
  ].join('\n')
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

type CommonJsModule = NodeJS.Module & {
  _compile(code: string, path: string, format: CompiledFile['format']): void
}

function hookRequire(loader: Loader, isUserFile: (path: string) => boolean): void {
  // `require` and `require.resolve` both call this function.
  const resolveFilename = Reflect.get(module, '_resolveFilename')
  Reflect.set(
    module,
    '_resolveFilename',
    (specifier: string, caller?: NodeJS.Module, ...rest: unknown[]) => {
      const resolve = (name: string): string => resolveFilename.call(module, name, caller, ...rest)
      const path = caller?.filename
      return path && isUserFile(path)
        ? required(loader, specifier, path, resolve)
        : resolve(specifier)
    },
  )
  // The handler of `.js` also gets every extension that has no handler of its own.
  const { extensions } = createRequire(import.meta.url)
  for (const extension of ['.js', '.ts', '.cts', '.mts', '.tsx']) {
    const original = extensions[extension]
    if (original === undefined) continue
    extensions[extension] = (loaded, path) => {
      const file = isUserFile(path) ? requiredFile(loader, path) : undefined
      if (file === undefined) return original(loaded, path)
      // V8 reuses the script of the same text, which has no counters if it was compiled before coverage began.
      const copy = loader.scope.kind === 'job' ? `\n// copy ${++requiredCopies}` : ''
      const code = (codeOf(file) ?? readFileSync(path, 'utf8')) + copy
      return (loaded as CommonJsModule)._compile(code, path, file.format)
    }
  }
}

function requiredFile({ scope, files }: Loader, path: string): CompiledFile | undefined {
  const file = fileAt(files, path)
  // The imports of a required ES module bypass the hooks in a thread, and get no query of a job's copy.
  const canRequireEsModule =
    scope.kind === 'program' && (hasSynchronousHooks() || file?.importsOnlyPackages)
  return file?.format !== 'module' || canRequireEsModule ? file : files.get(path, 'commonjs')
}

/** What Node.js can resolve keeps its meaning, such as a folder with a package.json. */
function required(
  { scope, files }: Loader,
  specifier: string,
  importer: string,
  resolve: (specifier: string) => string,
): string {
  const library = libraryIn(scope, specifier)
  if (library !== undefined) return fileURLToPath(library)
  // `"module": "commonjs"` turns `import(url)` into `require(url)`.
  if (specifier.startsWith('file:')) return resolve(fileURLToPath(specifier))
  try {
    const file = files.find(importer)
    return resolve(pathIn(file?.requires, specifier) ?? mappedImport(file, specifier) ?? specifier)
  } catch (error) {
    if (!isRelative(specifier) && !isAbsolute(specifier)) throw error
    return resolve(completePath(specifier, importer))
  }
}

/** A program that computes a path may leave out the extension of an absolute one too. */
function completePath(path: string, importer: string): string {
  const folder = dirname(importer)
  const specifier = isAbsolute(path) ? `./${relative(folder, path).replaceAll(sep, '/')}` : path
  const completed = completeSpecifier(specifier, pathToFileURL(importer).href)
  return completed === specifier ? path : completed
}
