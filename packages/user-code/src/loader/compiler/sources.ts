/** Finds the files of a program by following its imports. */
import { createRequire, isBuiltin } from 'node:module'
import { dirname, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { CompilerOptions, ResolutionMode, ResolvedModuleFull } from 'typescript'
import type { BuildRequest } from '../build-types.ts'
import { completeSpecifier, isRelative, pathOf } from '../complete-specifier.ts'
import { isInstalled, isSourceCode, isTypeScript } from '../file-kinds.ts'
import { isLibraryFile, libraryName } from '../library-name.ts'
import { aliasOf } from '../path-aliases.ts'
import type { Inputs } from './inputs.ts'
import type { Compiler } from './load-compiler.ts'
import { type ModuleSyntax, moduleSyntaxOf, parse } from './module-syntax.ts'
import type { Project, Projects } from './projects.ts'

/** What the steps of one build share. */
export interface Compilation {
  readonly ts: Compiler
  readonly inputs: Inputs
  readonly projects: Projects
  readonly request: BuildRequest
}

export interface Source extends ModuleSyntax {
  readonly path: string
  readonly project: Project
  /** False for JavaScript that runs as it is. */
  readonly isCompiled: boolean
  /** Whether the nearest `package.json` has `"type": "module"`. */
  readonly isInModulePackage: boolean
  /** By specifier. */
  readonly targets: ReadonlyMap<string, Target>
}

/** The file that an import leads to. */
interface Resolved {
  readonly path: string
  /** Whether Node.js would not find it by itself, so that the loader needs its path. */
  readonly isMapped?: boolean
  /** The file that `require` gets, if the conditions of a `package.json` make that another one. */
  readonly required?: string | undefined
  /** Whether it is in a package that refuses `require`. */
  readonly isOnlyForImport?: boolean
  /** Whether there is no such file. That is harmless if the import only takes types from a declaration file. */
  readonly isMissing?: boolean
}

export interface Target extends Resolved {
  /** The key of the file among the sources. */
  readonly realPath: string
}

/** The entry and all that it imports, by real path. The JavaScript of installed packages is left out. */
export function sourcesOf(compilation: Compilation): ReadonlyMap<string, Source> {
  const { projects, request } = compilation
  const given = request.tsconfig === undefined ? undefined : projects.at(request.tsconfig)
  const projectOf = (path: string, importer: Project) =>
    isInstalled(path) ? projects.none : (given ?? projects.of(path) ?? importer)
  const first = sourceAt(compilation, request.entry, projectOf(request.entry, projects.none))
  const sources = new Map([[first.path, first]])
  for (const source of sources.values()) {
    for (const target of source.targets.values()) {
      const path = target.realPath
      const isOwn = isTypeScript(path) || (isSourceCode(path) && !isInstalled(path))
      if (!isOwn || target.isMissing || sources.has(path) || isLibraryFile(pathToFileURL(path)))
        continue
      sources.set(path, sourceAt(compilation, path, projectOf(path, source.project), first.project))
    }
  }
  return sources
}

/** @param entryProject its `paths` also apply to a file of another project, as they do when `tsc` compiles the entry */
function sourceAt(
  compilation: Compilation,
  path: string,
  project: Project,
  entryProject = project,
): Source {
  const { ts, inputs, request } = compilation
  const syntax = moduleSyntaxOf(ts, parse(ts, path, inputs.readFile(path) ?? ''))
  const targets = new Map<string, Target>()
  for (const specifier of syntax.specifiers) {
    if (isBuiltin(specifier) || libraryName(specifier)) continue
    const target =
      targetOf(compilation, specifier, path, project) ??
      targetOf(compilation, specifier, path, entryProject) ??
      missingAlias(specifier, project)
    if (target) targets.set(specifier, { ...target, realPath: inputs.realpath(target.path) })
  }
  const manifest = inputs.manifestAt(inputs.findUp(dirname(path), 'package.json'))
  const mayCompileJavaScript = project.options.allowJs || request.format === 'commonjs'
  const isCompiled =
    isTypeScript(path) ||
    Boolean(mayCompileJavaScript && path.endsWith('.js') && syntax.declarations !== 'none')
  return {
    ...syntax,
    path,
    project,
    isCompiled,
    targets,
    isInModulePackage: manifest.type === 'module',
  }
}

function targetOf(
  compilation: Compilation,
  specifier: string,
  importer: string,
  project: Project,
): Resolved | undefined {
  // `tsc` takes `./log.js` for `log.ts` even if both exist, since the JavaScript may be its own outdated output.
  const prefersSource = project.tsconfig !== undefined && isTypeScript(importer)
  const beside = isRelative(specifier) ? fileBeside(compilation, specifier, importer) : undefined
  if (beside && !prefersSource) return beside
  const options = { ...project.options, noDtsResolution: true, allowJs: true }
  const resolveAs = (mode: 'import' | 'require') =>
    resolveAsAtRunTime(compilation, specifier, importer, options, mode)
  const resolved = resolveAs('import') ?? (isRelative(specifier) ? undefined : resolveAs('require'))
  const path = resolved && resolve(resolved.resolvedFileName)
  if (isRelative(specifier)) return path && isTypeScript(path) ? { path, isMapped: true } : beside
  const isAlias = path && !resolved.isExternalLibraryImport
  // JavaScript below `baseUrl` is often a tool's configuration, such as `newrelic.js`, which must not replace its package.
  const isChosen = isAlias && (isTypeScript(path) || aliasIn(project, specifier))
  if (isChosen && path !== importer) {
    const required = resolve(resolveAs('require')?.resolvedFileName ?? path)
    return { path, isMapped: true, required: required === path ? undefined : required }
  }
  try {
    return { path: createRequire(importer).resolve(specifier) }
  } catch (error) {
    const isOnlyForImport = Object(error).code === 'ERR_PACKAGE_PATH_NOT_EXPORTED'
    if (path && isOnlyForImport) return { path, isOnlyForImport }
  }
  return path ? { path, isMapped: Boolean(isAlias) || isTypeScript(path) } : undefined
}

/** The file that a mistyped alias stands for. The error then names that file, instead of a package to install. */
function missingAlias(specifier: string, project: Project): Resolved | undefined {
  const { pattern = '*', locations: [path] = [] } = aliasIn(project, specifier) ?? {}
  return pattern === '*' || path === undefined
    ? undefined
    : { path, isMapped: true, isMissing: true }
}

function aliasIn({ aliases }: Project, specifier: string) {
  return aliases && aliasOf(specifier, aliases)
}

function fileBeside(
  { inputs }: Compilation,
  specifier: string,
  importer: string,
): Resolved | undefined {
  const parent = pathToFileURL(importer).href
  const completed = completeSpecifier(specifier, parent, inputs.fileExists)
  const path = pathOf(completed, parent)
  return inputs.fileExists(path) ? { path } : undefined
}

/** Node.js does not know the `customConditions` of a project, so they count only if its own conditions lead to no file. */
function resolveAsAtRunTime(
  compilation: Compilation,
  specifier: string,
  importer: string,
  options: CompilerOptions,
  mode: 'import' | 'require',
): ResolvedModuleFull | undefined {
  const { ts, request } = compilation
  const kind = mode === 'import' ? ts.ModuleKind.ESNext : ts.ModuleKind.CommonJS
  const resolveWith = (customConditions: string[]) =>
    resolveAsTypeScript(compilation, specifier, importer, { ...options, customConditions }, kind)
  const given = [...(request.conditions ?? [])]
  const custom = options.customConditions
  return resolveWith(given) ?? (custom && resolveWith([...given, ...custom]))
}

/** Resolves with the rules for bundlers, which accept whatever the other values of `moduleResolution` do. */
export function resolveAsTypeScript(
  { ts, inputs }: Compilation,
  specifier: string,
  importer: string,
  options: CompilerOptions,
  mode?: ResolutionMode,
): ResolvedModuleFull | undefined {
  const lenient = {
    ...options,
    module: ts.ModuleKind.ESNext,
    moduleResolution: ts.ModuleResolutionKind.Bundler,
    customConditions: [...(options.customConditions ?? []), 'node', 'node-addons', 'module-sync'],
    resolveJsonModule: true,
  }
  return ts.resolveModuleName(specifier, importer, lenient, inputs, undefined, undefined, mode)
    .resolvedModule
}
