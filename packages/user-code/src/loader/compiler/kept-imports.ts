/** `tsc` drops an import whose names are all unused or types. Node.js and `verbatimModuleSyntax` still run its module. */
import type {
  ExportDeclaration,
  ImportDeclaration,
  Node,
  SourceFile,
  TransformerFactory,
  TypeChecker,
} from 'typescript'
import type { UnusedImports } from '../build-types.ts'
import { isRelative } from '../complete-specifier.ts'
import { isTypeScript } from '../file-kinds.ts'
import type { Compiler } from './load-compiler.ts'
import { isOnlyTypes } from './module-syntax.ts'
import { runsOnNode } from './runs-on-node.ts'
import type { Compilation, Source } from './sources.ts'

type Declaration = ImportDeclaration | ExportDeclaration

/** Makes the function that says which rule applies to a file. */
export function unusedImportsOf(
  compilation: Compilation,
  sources: ReadonlyMap<string, Source>,
): (source: Source) => UnusedImports {
  const { request } = compilation
  if (request.unusedImports !== 'drop') {
    const rule =
      request.unusedImports === 'node' && runsOnNode(compilation, sources) ? 'node' : 'tsc'
    return () => rule
  }
  // What a system imports only later, in `start`, is the user's server and not part of the test.
  const paths = new Set([request.entry])
  for (const path of paths) {
    const source = sources.get(path)
    for (const [specifier, target] of source?.targets ?? [])
      if (!source?.dynamicSpecifiers.has(specifier)) paths.add(target.realPath)
  }
  return ({ path }) => (paths.has(path) ? 'drop' : 'tsc')
}

/** Makes a transformer that puts `import 'module'` before each import that has to run. */
export function keepImports(
  ts: Compiler,
  source: Source,
  checker: TypeChecker,
  rule: UnusedImports,
): TransformerFactory<SourceFile> {
  const isVerbatim = source.project.options.verbatimModuleSyntax && rule !== 'drop'
  const isKept = (declaration: Declaration, specifier: string) =>
    !isOnlyTypes(ts, declaration) &&
    source.targets.has(specifier) &&
    !source.targets.get(specifier)?.isMissing &&
    !specifier.endsWith('.json') &&
    (isVerbatim ||
      (rule === 'node' &&
        isWrittenForNode(source, specifier) &&
        !namesType(ts, declaration, checker)))
  return ({ factory }) =>
    (file) => {
      const statements = file.statements.flatMap((statement) => {
        if (!ts.isImportDeclaration(statement) && !ts.isExportDeclaration(statement))
          return statement
        const { moduleSpecifier: specifier } = statement
        if (!specifier || !ts.isStringLiteral(specifier) || !isKept(statement, specifier.text))
          return statement
        const literal = factory.createStringLiteral(specifier.text)
        const bare = factory.createImportDeclaration(undefined, undefined, literal)
        return [ts.setSourceMapRange(bare, statement), statement]
      })
      const isSame = statements.length === file.statements.length
      return isSame ? file : factory.updateSourceFile(file, statements)
    }
}

/** Whether an import is written for Node.js. `tsc` needs a `tsconfig.json`, and cannot emit an import of `./log.ts`. */
function isWrittenForNode({ project, isInModulePackage }: Source, specifier: string): boolean {
  if (!isRelative(specifier)) return project.tsconfig === undefined && isInModulePackage
  return isTypeScript(specifier) || project.tsconfig === undefined
}

/** Node.js refuses an import of a type that lacks the keyword `type`. */
function namesType(ts: Compiler, declaration: Declaration, checker: TypeChecker): boolean {
  const bindings = ts.isImportDeclaration(declaration)
    ? declaration.importClause?.namedBindings
    : declaration.exportClause
  const isType = (name: Node) => {
    const alias = checker.getSymbolAtLocation(name)
    const symbol = alias && checker.getAliasedSymbol(alias)
    return !symbol?.valueDeclaration
  }
  if (!bindings || !('elements' in bindings)) return false
  return bindings.elements.some(({ isTypeOnly, name }) => !isTypeOnly && isType(name))
}
