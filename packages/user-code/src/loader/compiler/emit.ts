/** Runs TypeScript on the files of one project. It checks no types, but some of its output depends on them. */
import { isBuiltin } from 'node:module'
import { basename, dirname, join, resolve } from 'node:path'
import type { CompilerHost, CompilerOptions, Program } from 'typescript'
import type { CompiledFile, UnusedImports } from '../build-types.ts'
import { isTypeScript } from '../file-kinds.ts'
import { libraryName } from '../library-name.ts'
import { keepImports, unusedImportsOf } from './kept-imports.ts'
import type { Compiler } from './load-compiler.ts'
import { type Formats, moduleKindOf } from './module-formats.ts'
import { plainNamespaceImports } from './namespace-imports.ts'
import { isNodeKind, type Project } from './projects.ts'
import { retainLines } from './retain-lines.ts'
import { hasNoCompiler, runsOnNode } from './runs-on-node.ts'
import { type Compilation, resolveAsTypeScript, type Source } from './sources.ts'

export type Emitted = Pick<CompiledFile, 'code' | 'hasSourceMap' | 'error'>

/** The options of a project that change what its code does. The others are about checks, and about where files go. */
const optionsWithEffect = [
  'alwaysStrict',
  'configFilePath',
  'emitDecoratorMetadata',
  'experimentalDecorators',
  'jsxFactory',
  'jsxFragmentFactory',
  'jsxImportSource',
  'strict',
  'strictNullChecks',
]

/** Makes the function that compiles each file of a program. */
export function emitterOf(
  compilation: Compilation,
  sources: ReadonlyMap<string, Source>,
  formats: Formats,
): (source: Source) => Emitted {
  const { ts, projects, request } = compilation
  const { CommonJS, NodeNext } = ts.ModuleKind
  // With `NodeNext`, the host tells the format of each file, and CommonJS keeps `import()`.
  const kindOf = (source: Source) =>
    formats.of(source) === 'commonjs' &&
    formats.areOfTsconfig &&
    moduleKindOf(ts, source.project) === CommonJS
      ? CommonJS
      : NodeNext
  const unusedImportsIn = unusedImportsOf(compilation, sources)
  const mayRunOnNode = request.unusedImports !== 'tsc' && runsOnNode(compilation, sources)
  const programs = new Map<string, Program>()
  const programOf = (source: Source): Program => {
    const { project } = source
    const isErased = mayRunOnNode && hasNoCompiler(compilation, project)
    const options = optionsOf(
      compilation,
      isErased ? asOnNode(ts, project) : project,
      kindOf(source),
    )
    const rootNames = [...sources.values()]
      .filter((one) => one.project === project && one.isCompiled)
      .map(({ path }) => path)
    const globals = readsDeclarations(project)
      ? projects.filesOf(project).filter(isDeclaration)
      : []
    const host = hostOf(compilation, project, sources, formats)
    return ts.createProgram({ rootNames: [...rootNames, ...globals], options, host })
  }
  return (source) => {
    const key = `${source.project.tsconfig} ${kindOf(source)}`
    const program = programs.get(key) ?? programOf(source)
    programs.set(key, program)
    return emit(compilation, program, source, unusedImportsIn(source))
  }
}

/** Node.js has native class fields, whatever `tsconfig.json` says. */
function asOnNode(ts: Compiler, project: Project): Project {
  const native = { target: ts.ScriptTarget.ESNext, useDefineForClassFields: true }
  return { ...project, options: { ...project.options, ...native } }
}

function isDeclaration(path: string): boolean {
  return /\.d\.[cm]?ts$/.test(path)
}

/** Whether the output may depend on the declarations of packages, which take long to read. */
function readsDeclarations({ tsconfig, options }: Project): boolean {
  const isIsolated = options.isolatedModules || options.verbatimModuleSyntax
  return tsconfig !== undefined && (!isIsolated || Boolean(options.emitDecoratorMetadata))
}

function optionsOf({ ts }: Compilation, project: Project, module: number): CompilerOptions {
  const { options } = project
  const { React, ReactJSX, ReactJSXDev } = ts.JsxEmit
  const hasProject = project.tsconfig !== undefined
  const hasNativeFields = (options.target ?? ts.ScriptTarget.ESNext) >= ts.ScriptTarget.ES2022
  const isNodeProject = isNodeKind(ts, moduleKindOf(ts, project))
  const { Force, Auto } = ts.ModuleDetectionKind
  return {
    ...(hasProject ? {} : { strict: false, alwaysStrict: false }),
    ...Object.fromEntries(
      Object.entries(options).filter(([name]) => optionsWithEffect.includes(name)),
    ),
    // Every supported Node.js runs ES2022, which lacks `using` and decorators. Of the older targets, only the order in
    // which they initialize class fields matters.
    target: hasNativeFields ? ts.ScriptTarget.ES2022 : ts.ScriptTarget.ES2021,
    useDefineForClassFields: options.useDefineForClassFields ?? hasNativeFields,
    module,
    esModuleInterop: true,
    moduleDetection: options.moduleDetection ?? (isNodeProject ? Force : Auto),
    jsx: options.jsx === ReactJSX || options.jsx === ReactJSXDev ? options.jsx : React,
    isolatedModules: !readsDeclarations(project),
    // A file that is compiled later, or for another project, may need the object.
    preserveConstEnums: true,
    // Only metadata depends on global types, such as `Array`.
    ...(options.emitDecoratorMetadata ? { lib: ['lib.esnext.d.ts'] } : { noLib: true }),
    types: [],
    allowJs: true,
    noCheck: true,
    suppressOutputPathCheck: true,
    sourceMap: true,
    removeComments: true,
    newLine: ts.NewLineKind.LineFeed,
  }
}

function hostOf(
  compilation: Compilation,
  project: Project,
  sources: ReadonlyMap<string, Source>,
  formats: Formats,
): CompilerHost {
  const { ts, inputs, request } = compilation
  const { readFile, fileExists, directoryExists, realpath } = inputs
  const resolveImport = (specifier: string, importer: string) => {
    const isPackage = isBuiltin(specifier) || libraryName(specifier) !== undefined
    if (isPackage && !readsDeclarations(project)) return undefined
    const { options } = sources.get(resolve(importer))?.project ?? project
    const found = resolveAsTypeScript(compilation, specifier, importer, options)
    if (!found || !isTypeScript(found.resolvedFileName)) return undefined
    const path = realpath(found.resolvedFileName)
    const isWanted =
      !found.isExternalLibraryImport || sources.has(path) || readsDeclarations(project)
    // `isExternalLibraryImport` is left out, or the compiler would not emit a package of the workspace.
    const { extension } = found
    return isWanted ? { resolvedFileName: path.replaceAll('\\', '/'), extension } : undefined
  }
  return {
    readFile,
    fileExists,
    directoryExists,
    realpath,
    getSourceFile(path, given) {
      const source = sources.get(resolve(path))
      const isModule = source && formats.of(source) === 'module'
      const impliedNodeFormat = isModule ? ts.ModuleKind.ESNext : ts.ModuleKind.CommonJS
      const options = typeof given === 'object' ? given : { languageVersion: given }
      const text = readFile(path)?.replace(/^#!.*/, '')
      return text === undefined
        ? undefined
        : ts.createSourceFile(path, text, { ...options, impliedNodeFormat })
    },
    resolveModuleNameLiterals: (literals, importer) =>
      literals.map(({ text }) => ({ resolvedModule: resolveImport(text, importer) })),
    getDefaultLibFileName: () => join(dirname(ts.getDefaultLibFilePath({})), 'lib.esnext.d.ts'),
    getCurrentDirectory: () => dirname(request.entry),
    getCanonicalFileName: (path) => path,
    useCaseSensitiveFileNames: () => true,
    getNewLine: () => '\n',
    writeFile: () => undefined,
    // Comments make up most of a declaration file. Versions before 5.3 always parse them.
    jsDocParsingMode: ts.JSDocParsingMode?.ParseNone,
  }
}

function emit(
  compilation: Compilation,
  program: Program,
  source: Source,
  unusedImports: UnusedImports,
): Emitted {
  const { ts } = compilation
  const name = basename(source.path)
  const file = program.getSourceFile(source.path)
  if (!file) return { error: `${name} cannot be read` }
  if (file.isDeclarationFile) return { code: '' }
  const [mistake] = program.getSyntacticDiagnostics(file)
  if (mistake) {
    const reason = ts.flattenDiagnosticMessageText(mistake.messageText, ' ').replace(/\.$/, '')
    const { line } = file.getLineAndCharacterOfPosition(mistake.start)
    return { error: `${reason}, at ${name}:${line + 1}` }
  }
  const written = { code: '', map: '' }
  const write = (path: string, text: string) => {
    written[path.endsWith('.map') ? 'map' : 'code'] = text
  }
  const before = [keepImports(ts, source, program.getTypeChecker(), unusedImports)]
  const { esModuleInterop = true } = source.project.options
  const isPlain = !esModuleInterop && program.getCompilerOptions().module === ts.ModuleKind.CommonJS
  const after = isPlain ? [plainNamespaceImports(ts, file)] : []
  program.emit(file, write, undefined, false, { before, after })
  const output = written.code.replace(/\/\/# sourceMappingURL=.*$/, '')
  const { code, mappings } = retainLines(ts, output, JSON.parse(written.map).mappings)
  if (mappings === undefined) return { code }
  const map = JSON.stringify({
    version: 3,
    sources: [encodeURIComponent(name)],
    names: [],
    mappings,
  })
  const url = `data:application/json;base64,${Buffer.from(map).toString('base64')}`
  return { code: `${code}\n//# sourceMappingURL=${url}`, hasSourceMap: true }
}
