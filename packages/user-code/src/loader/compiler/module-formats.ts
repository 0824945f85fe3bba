/**
 * Decides which files of a program are ES modules, and which are CommonJS.
 *
 * The formats are those that the project's own tools would give, if all of the program's files can have them. A
 * program that would fail with them, for example for its top-level `await`, gets the formats that its syntax suggests.
 */
import type { ModuleFormat } from '../build-types.ts'
import { formatBySyntax, isInstalled, isSourceCode } from '../file-kinds.ts'
import type { Compiler } from './load-compiler.ts'
import { moduleSyntaxOf, parse } from './module-syntax.ts'
import { isNodeKind, type Project } from './projects.ts'
import { hasNoCompiler } from './runs-on-node.ts'
import type { Compilation, Source, Target } from './sources.ts'

/** Gives the format of a `.ts` file that has `import` or `export`. */
type Rule = (source: Source) => ModuleFormat

export interface Formats {
  readonly of: Rule
  /** Whether they are the formats that `tsc` emits. */
  readonly areOfTsconfig: boolean
}

export function formatsOf(compilation: Compilation, sources: ReadonlyMap<string, Source>): Formats {
  const { request } = compilation
  const byManifest: Rule = (source) => (source.isInModulePackage ? 'module' : 'commonjs')
  const bySyntax: Rule = () => 'module'
  const byTsconfig: Rule = (source) =>
    isAlwaysEsModule(compilation, source.project) ? 'module' : byManifest(source)
  // For tsx, `package.json` alone decides. So it does for ts-node, if there is no `tsconfig.json`.
  const hasTsconfig = sources.get(request.entry)?.project.tsconfig !== undefined
  const followsManifest = request.runner === 'tsx' || (request.runner && !hasTsconfig)
  const rules = followsManifest ? [byManifest] : [byTsconfig, byManifest]
  const rule = request.format
    ? undefined
    : rules.find((one) => canUseRule(compilation, sources, one))
  const formats = new Map(
    [...sources.values()].map((one) => [one, formatOf(compilation, one, rule ?? bySyntax)]),
  )
  return {
    of: (source) => formats.get(source) as ModuleFormat,
    areOfTsconfig: rule === byTsconfig,
  }
}

export function moduleKindOf(ts: Compiler, { options }: Project): number {
  const isEs5 = (options.target ?? ts.ScriptTarget.ESNext) < ts.ScriptTarget.ES2015
  return options.module ?? (isEs5 ? ts.ModuleKind.CommonJS : ts.ModuleKind.ESNext)
}

function isAlwaysEsModule(compilation: Compilation, project: Project): boolean {
  const { ts } = compilation
  // With `verbatimModuleSyntax`, `tsc` refuses to turn `import` and `export` into CommonJS.
  if (project.options.verbatimModuleSyntax || hasNoCompiler(compilation, project)) return true
  const kind = moduleKindOf(ts, project)
  return kind >= ts.ModuleKind.ES2015 && !isNodeKind(ts, kind)
}

/** The only format in which a file can run, if there is just one. */
function neededFormat(source: Source): ModuleFormat | undefined {
  if (source.hasTopLevelAwait || source.hasImportMeta) return 'module'
  if (source.redeclaresCommonJs && source.declarations === 'values') return 'module'
  const isModuleAnyway = source.isInModulePackage && source.declarations === 'values'
  return source.usesCommonJs && !isModuleAnyway ? 'commonjs' : undefined
}

function formatOf({ inputs, request }: Compilation, source: Source, rule: Rule): ModuleFormat {
  const { path, declarations, isInModulePackage } = source
  const needed = neededFormat(source)
  if (request.format) return needed ?? request.format
  if (/\.m[jt]s$/i.test(path)) return 'module'
  if (!source.isCompiled) return formatBySyntax(inputs.readFile(path) ?? '')
  if (needed) return needed
  if (/\.cts$/i.test(path)) return 'commonjs'
  if (declarations === 'none') return isInModulePackage ? 'module' : 'commonjs'
  return rule(source)
}

/** Whether every file of the program can run in the format that a rule gives it. */
function canUseRule(
  compilation: Compilation,
  sources: ReadonlyMap<string, Source>,
  rule: Rule,
): boolean {
  const all = [...sources.values()]
  const hasAwait = all.some((source) => source.hasTopLevelAwait)
  const importsOf = ({ targets }: Source) =>
    [...targets.values()].flatMap(({ realPath }) => sources.get(realPath) ?? [])
  const canBeRequired = (source: Source) =>
    !hasAwait || formatOf(compilation, source, rule) === 'commonjs'
  // An ES module copies the exports of CommonJS once. Handwritten JavaScript expects to see each new value.
  const missesUpdates = (importer: Source) => {
    const exporters = new Set(importsOf(importer))
    for (const one of exporters)
      if (one.hasExportList) for (const next of importsOf(one)) exporters.add(next)
    return [...exporters].some(
      (one) =>
        one.mayExportVariable && one.isCompiled && formatOf(compilation, one, rule) === 'commonjs',
    )
  }
  return all.every((source) => {
    if (!source.isCompiled && source.declarations === 'values') return !missesUpdates(source)
    const hasFixedFormat = !source.isCompiled || /\.[cm]ts$/i.test(source.path)
    if (hasFixedFormat || source.declarations === 'none') return true
    const format = rule(source)
    if (format !== (neededFormat(source) ?? format)) return false
    if (format === 'module') return true
    const refusesRequire = [...source.targets].some(
      ([specifier, target]) =>
        target.isOnlyForImport ||
        (!source.dynamicSpecifiers.has(specifier) && isAsyncPackage(compilation, target)),
    )
    return !refusesRequire && importsOf(source).every(canBeRequired)
  })
}

/** Whether the entry of an installed package has a top-level `await`. Parsing all its files would take too long. */
function isAsyncPackage({ ts, inputs }: Compilation, { realPath }: Target): boolean {
  const text = (isInstalled(realPath) && isSourceCode(realPath) && inputs.readFile(realPath)) || ''
  const mayAwait =
    /^(await|[^\s/*].*\bawait)\b/m.test(text) && /^(import|export)\b|;\s*export\b/m.test(text)
  return mayAwait && moduleSyntaxOf(ts, parse(ts, realPath, text)).hasTopLevelAwait
}
