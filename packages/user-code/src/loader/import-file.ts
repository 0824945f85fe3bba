import { AsyncLocalStorage } from 'node:async_hooks'
import { createHash } from 'node:crypto'
import { existsSync, realpathSync } from 'node:fs'
import module, { createRequire } from 'node:module'
import { dirname, isAbsolute, join, relative, resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { isModuleNamespaceObject } from 'node:util/types'
import { MessageChannel, receiveMessageOnPort } from 'node:worker_threads'
import { expectUsersCode, stoppable } from '../watchdog/watchdog.ts'
import { type UnusedImports, useSourceMapsOf } from './build-types.ts'
import { buildOf, type CachedBuild } from './cached-build.ts'
import { changedInput } from './compiler/inputs.ts'
import { ownConditions } from './conditions.ts'
import { isInstalled, isSourceCode } from './file-kinds.ts'
import { beginCopy, jobFiles, queryOfCommonJs } from './job-files.ts'
import { isLibraryFile, libraryName } from './library-name.ts'
import { fileHash, type Import } from './module-copies.ts'
import { addModuleHooks, hasSynchronousHooks } from './module-hooks.ts'
import { needsCompiler } from './needs-compiler.ts'
import { locatedError } from './syntax-error.ts'

export type Exports = { readonly [name: string]: unknown }

/** One version of a user's file and of all that it imports. */
export interface LoadedFile {
  readonly exports: Exports
  /** What the user should know about how it was compiled. */
  readonly warnings: readonly string[]
  /** The relative paths and the hashes of the files, which are the same on every machine. */
  readonly version: string
  /** The real paths of the file, and of the source files that it imports from outside installed packages. */
  readonly ownFiles: readonly string[]
  /** Loads the user's own files once more, as a further copy with this query. */
  copy(query: string): Promise<Exports>
}

interface Sources {
  readonly build: CachedBuild | undefined
  readonly query: string
  /** By real path. */
  readonly hashes: Map<string, string>
  /** The paths in `cachedForGood` that these files depend on. */
  readonly fixed: Set<string>
  readonly requiredEsModules: string[]
}

const { cache: commonJsCache } = createRequire(import.meta.url)
const latest = new Map<string, LoadedFile & Sources>()
/** Node.js reads a symlink, a package.json and a required ES module only once. Each has a test for a change. */
const cachedForGood = new Map<string, () => boolean>()
/** The real paths of all files that a copy has imported or required. */
const userFiles = new Set<string>()
const imports = new MessageChannel()
/** A file may await a job on another file while it loads, so such loads have a queue of their own. */
const turns = new AsyncLocalStorage<{ path: string; query: string; queue: Promise<unknown> }>()
const outermost = { queue: Promise.resolve<unknown>(undefined) }
let copies = 0
/** By query. */
const loading = new Map<string, Sources>()

/** The exports of a file of the user's, in JavaScript or TypeScript, which may import `quorate`. */
export async function importFile(path: string): Promise<Exports> {
  // The path must match module URLs and keys of `require.cache`, so it is resolved as Node.js's loader resolves it.
  // The native realpath may spell it differently on Windows and macOS.
  return (await loadFile(realpathSync(path), 'drop')).exports
}

/** Whether this thread has begun to load a user's file, even one that failed to load. */
export function hasLoadedUserCode(): boolean {
  return copies > 0
}

/** Loads the current version of a file. Loads take turns, because they share the cache of CommonJS. */
export function loadFile(
  realPath: string,
  unusedImports: UnusedImports = 'node',
): Promise<LoadedFile> {
  const inner = turns.getStore()
  const turn = inner && inner.path !== realPath && loading.has(inner.query) ? inner : outermost
  const watched = expectUsersCode()
  const loaded = turn.queue.then(async () => {
    const known = latest.get(realPath)
    const isCurrent = known && !changedIn(known) && !changedInput(known.build?.inputs ?? [])
    const file = isCurrent ? known : await loadCopy(realPath, unusedImports)
    await watched
    const changed = file !== known && changedIn(file)
    if (changed) throw new Error(`${changed} changed after Node.js read it: restart the program`)
    latest.set(realPath, file)
    return file
  })
  turn.queue = loaded.catch(() => {})
  return loaded
}

function changedIn({ build, hashes, fixed }: Sources): string | undefined {
  const edited = [...hashes.keys()].find((path) => fileHash(path) !== hashes.get(path))
  const replaced = [...fixed].find((path) => cachedForGood.get(path)?.())
  // The compiler's other inputs include the lists of folders, which a job may change by storing its results.
  const read = build?.inputs.filter(([question]) => question === 'readFile') ?? []
  return edited ?? replaced ?? changedInput(read)
}

async function loadCopy(path: string, unusedImports: UnusedImports): Promise<LoadedFile & Sources> {
  if (copies++ === 0) addHooks()
  userFiles.add(path)
  const hashes = new Map([[path, fileHash(path)]])
  const query = `quorate=${copies}`
  const build = compileCopy(query, path, unusedImports)
  const sources: Sources = { build, query, hashes, fixed: new Set(), requiredEsModules: [] }
  const url = `${pathToFileURL(path).href}?${query}`
  await expectUsersCode()
  const cached = { ...commonJsCache }
  loading.set(query, sources)
  const imported = turns.run({ path, query, queue: Promise.resolve() }, () =>
    stoppable(() => import(url)),
  )
  await imported.catch(() => {})
  receiveImports()
  loading.delete(query)
  // While it is enabled, it slows down all promises on Node.js 20.
  if (loading.size === 0) turns.disable()
  // CommonJS ignores the query, so a module that was in its cache may be out of date.
  const stale = [...hashes.keys()].filter((one) => cached[one] && !one.endsWith('.node'))
  for (const one of stale.length > 0 ? hashes.keys() : []) forget(one)
  if (stale.length > 0) return loadCopy(path, unusedImports)
  // No hook sees what a required ES module imports, so a copy of it is loaded to find out.
  for (const required of new Set(sources.requiredEsModules)) {
    for (const [one, hash] of (await loadCopy(required, unusedImports)).hashes) {
      hashes.set(one, hash)
      dependOn(sources, one, fileHash, `the module ${one}`)
    }
  }
  const exports = await imported.catch((error) => {
    throw withLocation(error, [...hashes.keys()])
  })
  const copy = (further: string) => {
    for (const one of hashes.keys()) if (!isInstalled(one)) forget(one)
    return import(url + further)
  }
  const version = versionOf(path, sources)
  const ownFiles = [...hashes.keys()].filter(
    (one) => one === path || (isSourceCode(one) && !isInstalled(one)),
  )
  return { ...sources, exports, version, ownFiles, warnings: build?.warnings ?? [], copy }
}

function compileCopy(query: string, entry: string, unusedImports: UnusedImports) {
  const build = needsCompiler(entry)
    ? buildOf({ entry, unusedImports, conditions: ownConditions })
    : undefined
  if (build) useSourceMapsOf(build)
  beginCopy({ query, build })
  if (!hasSynchronousHooks()) imports.port1.postMessage({ query, build })
  return build
}

/** The compiled code counts too, since it depends on `tsconfig.json`, and on files that are never imported. */
function versionOf(path: string, { hashes, build }: Sources): string {
  const lines = [...hashes].map(([one, hash]) => {
    const code = build?.files[one]?.code
    const compiled = code === undefined ? '' : createHash('sha256').update(code).digest('hex')
    return `${relative(path, one).replaceAll('\\', '/')} ${hash}${compiled}`
  })
  return lines.sort().join('\n')
}

/** Adds the file and the line to a syntax error that lacks them. */
function withLocation(error: unknown, paths: readonly string[]): unknown {
  if (!(error instanceof SyntaxError) || /^.*:\d+(\n|$)/.test(error.stack ?? '')) return error
  for (const path of paths.filter((one) => isSourceCode(one) && !isInstalled(one))) {
    const located = locatedError(path, error.message)
    if (located) return located
  }
  return error
}

function forget(path: string): void {
  // A native addon cannot be loaded twice.
  if (!path.endsWith('.node')) delete commonJsCache[path]
}

function receiveImports(): void {
  const take = () => receiveMessageOnPort(imports.port1)
  for (let next = take(); next; next = take()) record(next.message)
}

function record({ query, parent, specifier, path, hash }: Import): void {
  userFiles.add(path)
  const sources = loading.get(query)
  if (!sources) return
  if (!sources.hashes.has(path)) sources.hashes.set(path, hash)
  if (specifier.startsWith('.') || isAbsolute(specifier)) {
    dependOn(sources, resolve(dirname(fileURLToPath(parent)), specifier), targetOf)
    return
  }
  // A subpath import is defined in the importer's own package.
  const [name = '..'] = specifier.match(/^(@[^/]+\/)?[^#/]+/) ?? []
  const folders = createRequire(parent).resolve.paths(specifier) ?? []
  const manifest = folders.map((folder) => join(folder, name, 'package.json')).find(existsSync)
  if (manifest) dependOn(sources, manifest, (one) => targetOf(one) + fileHash(one))
}

function targetOf(path: string): string {
  return existsSync(path) ? realpathSync(path) : ''
}

function dependOn(
  sources: Sources,
  path: string,
  read: (path: string) => string,
  key = path,
): void {
  const first = read(path)
  if (!cachedForGood.has(key)) cachedForGood.set(key, () => read(path) !== first)
  sources.fixed.add(key)
}

function addHooks(): void {
  recordRequires()
  const scope = { kind: 'job', port: imports.port2 } as const
  addModuleHooks({ scope, files: jobFiles, queryOfCommonJs }, (path) => {
    receiveImports()
    return userFiles.has(path)
  })
}

/** No copy's query reaches `require`, so the hooks do not report what a copy requires. */
function recordRequires(): void {
  module.prototype.require = new Proxy(Reflect.get(module.prototype, 'require'), {
    apply(original, caller: NodeJS.Module, [specifier]: [string]) {
      receiveImports()
      const sources = [...loading.values()].findLast(({ hashes }) => hashes.has(caller?.filename))
      const load = () => original.call(caller, specifier)
      if (!userFiles.has(caller?.filename)) return load()
      if (module.isBuiltin(specifier) || libraryName(specifier)) return load()
      const parent = pathToFileURL(caller.filename).href
      const path = createRequire(parent).resolve(specifier)
      if (isLibraryFile(pathToFileURL(path))) return load()
      userFiles.add(path)
      if (!sources) return load()
      if (!sources.hashes.has(path)) forget(path)
      record({ query: sources.query, parent, specifier, path, hash: fileHash(path) })
      const exported = load()
      if (isModuleNamespaceObject(exported)) sources.requiredEsModules.push(path)
      return exported
    },
  })
}
