/** Finds and reads the `tsconfig.json` of each file. */
import { dirname, join, relative, resolve } from 'node:path'
import type { CompilerOptions, ParsedCommandLine, TsConfigSourceFile } from 'typescript'
import type { BuildRequest, PathAliases } from '../build-types.ts'
import { isRelative } from '../complete-specifier.ts'
import { installedTypeScript } from './choose-compiler.ts'
import type { Inputs } from './inputs.ts'
import type { Compiler } from './load-compiler.ts'
import { withPlugAndPlay } from './plug-n-play.ts'

export interface Project {
  /** Absent for the files that have no `tsconfig.json`. */
  readonly tsconfig?: string
  readonly options: CompilerOptions
  /** Absent if it has neither `paths` nor `baseUrl`. */
  readonly aliases?: PathAliases | undefined
  /** The modules that it tells ts-node to load first, if ts-node runs it. */
  readonly preloads?: readonly string[]
  /** The paths of the `tsconfig.json` files that it refers to. */
  readonly references: readonly string[]
}

/** "Cannot read file" and "File not found", for the file that `extends` names, and "Circularity detected". */
const missingBaseCodes = [5083, 6053, 18000]

export function isNodeKind(ts: Compiler, kind: number): boolean {
  return kind >= ts.ModuleKind.Node16 && kind <= ts.ModuleKind.NodeNext
}

/** The defaults of TypeScript 5 and earlier that change what code does. */
function earlierDefaults(
  ts: Compiler,
  { module = 0, strict = false }: CompilerOptions,
): CompilerOptions {
  const isModern = isNodeKind(ts, module)
  const target = isModern ? ts.ScriptTarget.ESNext : ts.ScriptTarget.ES5
  return { target, esModuleInterop: isModern, strict, alwaysStrict: strict }
}

function aliasesOf(options: CompilerOptions): PathAliases | undefined {
  const baseUrl = Reflect.get(options, 'baseUrl') as string | undefined
  if (options.paths === undefined && baseUrl === undefined) return undefined
  const base = baseUrl ?? (options.pathsBasePath as string)
  // TypeScript only reports an entry that is not a list of paths.
  const paths = Object.entries(options.paths ?? {}).map(([pattern, locations]) => [
    pattern,
    [locations].flat().map((location) => resolve(base, String(location))),
  ])
  return { paths: Object.fromEntries(paths), baseUrl }
}

export class Projects {
  readonly warnings: string[] = []
  /** For the files that have no `tsconfig.json`. */
  readonly none: Project
  readonly #ts: Compiler
  readonly #inputs: Inputs
  readonly #request: BuildRequest
  readonly #byPath = new Map<string, Project>()
  readonly #files = new Map<Project, readonly string[]>()

  constructor(ts: Compiler, inputs: Inputs, request: BuildRequest) {
    const { options } = ts.convertCompilerOptionsFromJson(
      request.compilerOptions,
      dirname(request.entry),
    )
    // The default target of ts-node has no native class fields.
    const defaults = request.runner === 'ts-node' && { target: ts.ScriptTarget.ES2021 }
    this.none = { options: { ...defaults, ...options }, references: [] }
    this.#request = request
    this.#ts = ts
    this.#inputs = inputs
  }

  /**
   * The nearest project, or the one among its references that includes the file. As for ts-node, a file need not be
   * included: a system's file seldom is, and it imports the project's code.
   */
  of(path: string): Project | undefined {
    const tsconfig = this.#inputs.findUp(dirname(path), 'tsconfig.json')
    if (tsconfig === undefined) return undefined
    const nearest = this.at(tsconfig)
    if (nearest.references.length === 0) return nearest
    const candidates = new Set([nearest])
    for (const project of candidates) {
      if (this.filesOf(project).includes(path)) return project
      for (const reference of project.references) candidates.add(this.at(reference))
    }
    return nearest
  }

  at(tsconfig: string): Project {
    const project = this.#byPath.get(tsconfig) ?? this.#read(tsconfig)
    this.#byPath.set(tsconfig, project)
    return project
  }

  /** The files that a project includes. Finding them takes long in a large project, so it is done only when asked. */
  filesOf(project: Project): readonly string[] {
    const { tsconfig } = project
    if (tsconfig === undefined) return []
    const known = this.#files.get(project)
    if (known) return known
    const parsed = this.#parse(tsconfig, this.#ts.sys.readDirectory)
    const files = parsed?.fileNames.map((name) => resolve(name)) ?? []
    for (const path of [tsconfig, ...files]) this.#inputs.declarationsIn(dirname(path))
    this.#files.set(project, files)
    return files
  }

  #read(tsconfig: string): Project {
    const ts = this.#ts
    const parsed = this.#parse(tsconfig, () => [])
    // Other errors are about single options, which may come from a later version of TypeScript.
    const error =
      (parsed && ts.getConfigFileParsingDiagnostics(parsed).find(({ code }) => code < 2000)) ??
      parsed?.errors.find(({ code }) => missingBaseCodes.includes(code))
    if (error || !parsed) {
      const why = ts.flattenDiagnosticMessageText(error?.messageText, ' ') || 'It is not a file.'
      this.warnings.push(
        `${relative('.', tsconfig)} could not be read in full, so some of its options may not apply: ${why}`,
      )
    }
    const references = (parsed?.projectReferences ?? []).map(({ path }) =>
      resolve(path.endsWith('.json') ? path : join(path, 'tsconfig.json')),
    )
    const { runner, compilerOptions } = this.#request
    const folder = dirname(tsconfig)
    const section = runner === 'ts-node' ? this.#tsNodeSection(tsconfig, parsed) : {}
    const overrides = { ...section.compilerOptions, ...compilerOptions }
    const options: CompilerOptions = {
      ...parsed?.options,
      ...ts.convertCompilerOptionsFromJson(overrides, folder).options,
      // tsx knows no types, and so emits no metadata.
      ...(runner === 'tsx' && { emitDecoratorMetadata: false }),
    }
    const isEarlier = (installedTypeScript(tsconfig, this.#inputs)?.major ?? 6) < 6
    return {
      tsconfig,
      options: { ...(isEarlier && earlierDefaults(ts, options)), ...options },
      aliases: aliasesOf(options),
      preloads: section.require ?? [],
      references: references.filter(this.#inputs.fileExists),
    }
  }

  /** ts-node also takes its settings from the files that a `tsconfig.json` extends. */
  #tsNodeSection(
    tsconfig: string,
    parsed: ParsedCommandLine | undefined,
  ): { readonly compilerOptions?: object; readonly require?: readonly string[] } {
    const { extendedSourceFiles = [] } = Object(parsed?.options.configFile) as TsConfigSourceFile
    const sections = [tsconfig, ...extendedSourceFiles].map((path) => {
      const section = Object(
        this.#ts.readConfigFile(path, this.#inputs.readFile).config?.['ts-node'],
      )
      const rooted = (one: string) => (isRelative(one) ? resolve(dirname(path), one) : one)
      return {
        ...section,
        ...(section.require && { require: [section.require].flat().map(String).map(rooted) }),
      }
    })
    return Object.assign({}, ...sections.toReversed())
  }

  #parse(
    tsconfig: string,
    readDirectory: Compiler['sys']['readDirectory'],
  ): ParsedCommandLine | undefined {
    const { readFile, fileExists, directoryExists, realpath } = withPlugAndPlay(
      this.#inputs,
      tsconfig,
    )
    const host = { readFile, fileExists, directoryExists, realpath, readDirectory }
    return this.#ts.getParsedCommandLineOfConfigFile(tsconfig, undefined, {
      ...host,
      useCaseSensitiveFileNames: this.#ts.sys.useCaseSensitiveFileNames,
      getCurrentDirectory: () => dirname(tsconfig),
      onUnRecoverableConfigFileDiagnostic: () => undefined,
    })
  }
}
