/**
 * Without `esModuleInterop`, `tsc` compiles `import * as x` to a plain `require`, so that `x` can be called. It also
 * makes a default import of CommonJS undefined, which no program wants, and which would break a system's file in such a
 * project. So we always compile with that option, and then undo what it does to `import * as x`.
 */
import type { Node, SourceFile, TransformerFactory } from 'typescript'
import type { Compiler } from './load-compiler.ts'

/** Makes a transformer that turns `const x = __importStar(require('x'))` into `const x = require('x')`. */
export function plainNamespaceImports(
  ts: Compiler,
  source: SourceFile,
): TransformerFactory<SourceFile> {
  const names = source.statements.flatMap((one) => {
    const clause = ts.isImportDeclaration(one) ? one.importClause : undefined
    const bindings = clause?.name ? undefined : clause?.namedBindings
    return bindings && ts.isNamespaceImport(bindings) ? bindings.name.text : []
  })
  return (context) => (file) => {
    const visit = (node: Node): Node => {
      if (ts.isVariableStatement(node) || ts.isVariableDeclarationList(node))
        return ts.visitEachChild(node, visit, context)
      if (!ts.isVariableDeclaration(node) || !ts.isIdentifier(node.name)) return node
      const { name, initializer } = node
      if (!names.includes(name.text) || !initializer || !ts.isCallExpression(initializer))
        return node
      const [required] = initializer.arguments
      return context.factory.updateVariableDeclaration(node, name, undefined, undefined, required)
    }
    return ts.visitEachChild(file, visit, context)
  }
}
