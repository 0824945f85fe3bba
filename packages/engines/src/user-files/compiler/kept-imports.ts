/** `tsc` drops an import whose names are all unused or types. Node.js and `verbatimModuleSyntax` still run its module. */
import type {
  ExportDeclaration,
  ImportDeclaration,
  Node,
  SourceFile,
  TransformerFactory,
  TypeChecker,
} from 'typescript'
import { isRelative } from '../complete-specifier.ts'
import { isTypeScript } from '../file-kinds.ts'
import type { Compiler } from './load-compiler.ts'
import { isOnlyTypes } from './module-syntax.ts'
import type { Compilation, Source } from './sources.ts'

type Declaration = ImportDeclaration | ExportDeclaration

/** Makes a transformer that puts `import 'module'` before each import that has to run. */
export function keepImports(
  compilation: Compilation,
  source: Source,
  checker: TypeChecker,
): TransformerFactory<SourceFile> {
  const { ts } = compilation
  const isKept = (declaration: Declaration, specifier: string) =>
    !isOnlyTypes(ts, declaration) &&
    source.targets.has(specifier) &&
    !specifier.endsWith('.json') &&
    (source.project.options.verbatimModuleSyntax ||
      (isWrittenForNode(compilation, source, specifier) && !namesType(ts, declaration, checker)))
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

/** `tsc` cannot emit a program that imports `./log.ts` unless it rewrites the extension, so Node.js is its judge. */
function isWrittenForNode({ request }: Compilation, source: Source, specifier: string): boolean {
  const { tsconfig, options } = source.project
  if (!request.keepsUnusedImports || options.rewriteRelativeImportExtensions) return false
  if (!isRelative(specifier)) return tsconfig === undefined && source.isInModulePackage
  const isExact = source.targets.get(specifier)?.path.endsWith(specifier.replace(/.*\//, ''))
  return Boolean(isExact) && (isTypeScript(specifier) || tsconfig === undefined)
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
