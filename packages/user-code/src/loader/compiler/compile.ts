/** Compiles a user's program with TypeScript, and with the options of the user's project. */
import { isBuiltin } from 'node:module'
import { dirname } from 'node:path'
import { UsageError } from '@quorate/primitives/usage-error'
import type { Build, BuildRequest, CompiledFile } from '../build-types.ts'
import { isInstalled, isTypeScript } from '../file-kinds.ts'
import { compilerPath } from './choose-compiler.ts'
import { emitterOf } from './emit.ts'
import { exportNamesOf } from './export-names.ts'
import type { Inputs } from './inputs.ts'
import { loadCompiler } from './load-compiler.ts'
import { type Formats, formatsOf, moduleKindOf } from './module-formats.ts'
import { isNodeKind, Projects } from './projects.ts'
import { type Compilation, type Source, sourcesOf } from './sources.ts'

/** @throws UsageError if one of the user's files is not text */
export function compile(request: BuildRequest, inputs: Inputs): Build {
  const tsconfig = request.tsconfig ?? inputs.findUp(dirname(request.entry), 'tsconfig.json')
  const { ts, saveCodeCache } = loadCompiler(compilerPath(tsconfig, inputs))
  const compilation = { ts, inputs, request, projects: new Projects(ts, inputs, request) }
  const sources = sourcesOf(compilation)
  refuseUndecodable(inputs)
  const formats = formatsOf(compilation, sources)
  const emit = emitterOf(compilation, sources, formats)
  const compiled = [...sources.values()].filter((one) => one.isCompiled)
  const emitted = new Map(compiled.map((one) => [one, emit(one)]))
  const codes = new Map([...emitted].map(([{ path }, { code }]) => [path, code]))
  const imported = importedByNode(compilation, sources, formats)
  const files = [...sources.values()].map((source): [string, CompiledFile] => {
    const { path, targets } = source
    const mapped = [...targets].filter(([, { isMapped }]) => isMapped)
    const imports = Object.fromEntries(
      mapped.map(([specifier, target]) => [specifier, target.path]),
    )
    const requires = Object.fromEntries(
      mapped.flatMap(([specifier, { required }]) => (required ? [[specifier, required]] : [])),
    )
    const aliases = source.computesSpecifier ? source.project.aliases : undefined
    const file = { format: formats.of(source), ...emitted.get(source), imports, requires, aliases }
    if (file.format === 'module')
      return [path, { ...file, importsOnlyPackages: importsOnlyPackages(source) }]
    if (!codes.has(path)) return [path, file]
    const exportNames = exportNamesOf(compilation, sources, codes, path)
    return [path, { ...file, exportNames, defaultIsExports: imported.has(path) }]
  })
  // The emitter reads further files, such as declarations.
  refuseUndecodable(inputs)
  saveCodeCache()
  const { preloads } = (sources.get(request.entry) as Source).project
  return { files: Object.fromEntries(files), warnings: compilation.projects.warnings, preloads }
}

function refuseUndecodable({ encodingErrors: [first] }: Inputs): void {
  if (first) throw new UsageError(first.message)
}

function importsOnlyPackages({ specifiers, targets }: Source): boolean {
  return [...specifiers].every((specifier) => {
    const { path = '', isMapped } = targets.get(specifier) ?? {}
    const isPackage = /^(@[^/]+\/)?[^/]+$/.test(specifier) && isInstalled(path)
    return isBuiltin(specifier) || (isPackage && !isMapped && !isTypeScript(path))
  })
}

/** The files that `tsc`'s output loads with a real `import`. For CommonJS, its default is all of `module.exports`. */
function importedByNode(
  { ts }: Compilation,
  sources: ReadonlyMap<string, Source>,
  formats: Formats,
): Set<string> {
  const importsOf = (source: Source) => {
    const { project, specifiers, dynamicSpecifiers } = source
    if (!formats.areOfTsconfig || !project.tsconfig || !source.isCompiled) return []
    if (formats.of(source) === 'module') return specifiers
    return isNodeKind(ts, moduleKindOf(ts, project)) ? dynamicSpecifiers : []
  }
  const targets = [...sources.values()].flatMap((source) =>
    [...importsOf(source)].flatMap((specifier) => source.targets.get(specifier) ?? []),
  )
  return new Set(targets.map(({ realPath }) => realPath))
}
