/**
 * Without `esModuleInterop`, `tsc` compiles `import * as x` to a plain `require`, so that `x` can be called. It also
 * makes a default import of CommonJS undefined, which no program wants, and which would break a system's file in such a
 * project. So we always compile with that option, and then undo what it does to `import * as x` and to
 * `import()`.
 */
import type { Expression, Node, SourceFile, TransformerFactory } from 'typescript'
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
  // Only a file that reads the member `default` can need the namespace that `import()` gives with the option.
  const hasPlainCalls =
    /\bimport\s*\(/.test(source.text) && !/\.default\b|[{,]\s*default\s*:/.test(source.text)
  return (context) => (file) => {
    const visitCalls = (node: Node): Node => {
      const required = ts.isArrowFunction(node) && wrappedRequire(ts, node.body)
      if (!required) return ts.visitEachChild(node, visitCalls, context)
      const { modifiers, parameters, equalsGreaterThanToken: arrow } = node
      return context.factory.updateArrowFunction(
        node,
        modifiers,
        undefined,
        parameters,
        undefined,
        arrow,
        required,
      )
    }
    const visit = (node: Node): Node => {
      if (ts.isVariableStatement(node) || ts.isVariableDeclarationList(node))
        return ts.visitEachChild(node, visit, context)
      if (!ts.isVariableDeclaration(node) || !ts.isIdentifier(node.name)) return node
      const { name, initializer } = node
      const required = names.includes(name.text) && initializer && wrappedRequire(ts, initializer)
      if (!required) return node
      return context.factory.updateVariableDeclaration(node, name, undefined, undefined, required)
    }
    const declared = ts.visitEachChild(file, visit, context)
    return hasPlainCalls ? ts.visitEachChild(declared, visitCalls, context) : declared
  }
}

/** The argument of a call of `__importStar`. */
function wrappedRequire(ts: Compiler, node: Node): Expression | undefined {
  if (!ts.isCallExpression(node) || !ts.isIdentifier(node.expression)) return undefined
  return node.expression.text === '__importStar' ? node.arguments[0] : undefined
}
