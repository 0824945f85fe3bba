import type { Context, ESTree, Visitor } from '@oxlint/plugins'

/**
 * Reports the imports of a package's source file that break a rule.
 * @param violation gets the package's folder, the file's path within it, and what the file imports
 */
export function checkImports(
  context: Context,
  violation: (root: string, file: string, source: string) => string | undefined,
): Visitor {
  const [, root, file] =
    /^(.*packages\/[^/]+)\/(src\/.+)$/.exec(context.filename.replaceAll('\\', '/')) ?? []
  if (root === undefined || file === undefined) return {}
  const check = (source: ESTree.Node | null) => {
    if (source?.type !== 'Literal' || typeof source.value !== 'string') return
    const message = violation(root, file, source.value)
    if (message !== undefined) context.report({ node: source, message })
  }
  return {
    ImportDeclaration: ({ source }) => check(source),
    ExportNamedDeclaration: ({ source }) => check(source),
    ExportAllDeclaration: ({ source }) => check(source),
    ImportExpression: ({ source }) => check(source),
    TSImportType: ({ source }) => check(source),
  }
}
