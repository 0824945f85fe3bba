/** Reads from a file's syntax what it imports, and which module formats it can have. */
import type { Identifier, Node, SourceFile } from 'typescript'
import type { Compiler } from './load-compiler.ts'

export interface ModuleSyntax {
  /** Without those of `import type` and `export type`. */
  readonly specifiers: ReadonlySet<string>
  /** Those of them that are in a call of `import()`. */
  readonly dynamicSpecifiers: ReadonlySet<string>
  /** Whether it imports or resolves something that is not among them. */
  readonly computesSpecifier: boolean
  /** Whether it has `import` or `export` declarations, and whether any of them is about a value. */
  readonly declarations: 'none' | 'types' | 'values'
  readonly hasTopLevelAwait: boolean
  readonly hasImportMeta: boolean
  /** Whether it needs a variable such as `require` or `__dirname`, or has `export =` or `import x = require()`. */
  readonly usesCommonJs: boolean
  /** Whether it has a top-level `const` or `let` with the name of such a variable, which CommonJS does not allow. */
  readonly redeclaresCommonJs: boolean
  /** Whether it may export a `let` or a `var` of its own, whose importers see each new value. */
  readonly mayExportVariable: boolean
  /** Whether it has `export {` or `export *`, with which it can pass on what it imports. */
  readonly hasExportList: boolean
  /** Whether it runs once its types are erased, which is all that Node.js does with TypeScript. */
  readonly isErasable: boolean
}

const commonJsVariables = ['require', 'module', 'exports', '__dirname', '__filename']

export function parse(ts: Compiler, path: string, text: string): SourceFile {
  return ts.createSourceFile(path, text, {
    languageVersion: ts.ScriptTarget.Latest,
    // `await (x)` at the top level is a call in a script.
    setExternalModuleIndicator: (parsed) => Reflect.set(parsed, 'externalModuleIndicator', true),
  })
}

export function moduleSyntaxOf(ts: Compiler, file: SourceFile): ModuleSyntax {
  const specifiers = new Set<string>()
  const dynamicSpecifiers = new Set<string>()
  const uses = { used: new Set<string>(), caught: new Set<string>(), notNeeded: new Set<string>() }
  const found = {
    computesSpecifier: false,
    hasTopLevelAwait: false,
    hasImportMeta: false,
    usesCommonJs: false,
    isErasable: true,
  }
  const tryBlocks: Node[] = []
  const isCaught = ({ pos }: Node) => tryBlocks.some((one) => one.pos <= pos && pos < one.end)
  const visit = (node: Node, parent: Node, isTopLevel: boolean): void => {
    if (isOnlyTypes(ts, node)) return
    if (ts.isTryStatement(node) && node.catchClause) tryBlocks.push(node.tryBlock)
    const specifier = specifierOf(ts, node)
    if (specifier && ts.isStringLiteralLike(specifier)) {
      specifiers.add(specifier.text)
      if (isImportCall(ts, node)) dynamicSpecifiers.add(specifier.text)
    } else found.computesSpecifier ||= specifier !== undefined || isResolver(ts, node)
    found.hasTopLevelAwait ||= isTopLevel && awaits(ts, node)
    found.hasImportMeta ||= ts.isMetaProperty(node) && node.name.text === 'meta'
    found.usesCommonJs ||= isCommonJsDeclaration(ts, node)
    found.isErasable &&= !needsTransform(ts, node, parent)
    if (ts.isIdentifier(node)) {
      const use = commonJsUse(ts, node, parent)
      if (use) uses[use === 'used' && isCaught(node) ? 'caught' : use].add(node.text)
    }
    ts.forEachChild(node, (child) => visit(child, node, isTopLevel && !ts.isFunctionLike(node)))
  }
  for (const statement of file.statements) visit(statement, file, true)
  const declared = file.statements.filter((one) => isModuleDeclaration(ts, one))
  const hasExportList = declared.some((one) => ts.isExportDeclaration(one))
  const hasValues = declared.some((one) => !isOnlyTypes(ts, one))
  // An ES module may try an optional `require`, and catch the error.
  const used = [...uses.used, ...(hasValues ? [] : uses.caught)]
  return {
    ...found,
    specifiers,
    dynamicSpecifiers,
    hasExportList,
    redeclaresCommonJs: file.statements.some((one) => redeclaresCommonJs(ts, one)),
    mayExportVariable: (hasExportList ? [...file.statements] : declared).some((one) =>
      isVariable(ts, one),
    ),
    declarations: declared.length === 0 ? 'none' : hasValues ? 'values' : 'types',
    usesCommonJs: found.usesCommonJs || used.some((name) => !uses.notNeeded.has(name)),
  }
}

function hasModifier(ts: Compiler, node: Node, kind: Node['kind']): boolean {
  return ts.canHaveModifiers(node) && (node.modifiers?.some((one) => one.kind === kind) ?? false)
}

export function isOnlyTypes(ts: Compiler, node: Node): boolean {
  if (ts.isImportDeclaration(node)) return node.importClause?.isTypeOnly ?? false
  if (ts.isExportDeclaration(node) || ts.isImportEqualsDeclaration(node)) return node.isTypeOnly
  return (
    (ts.isTypeNode(node) && !ts.isExpressionWithTypeArguments(node)) ||
    ts.isInterfaceDeclaration(node) ||
    ts.isTypeAliasDeclaration(node) ||
    hasModifier(ts, node, ts.SyntaxKind.DeclareKeyword)
  )
}

function isModuleDeclaration(ts: Compiler, node: Node): boolean {
  if (ts.isExportAssignment(node)) return !node.isExportEquals
  return (
    ts.isImportDeclaration(node) ||
    ts.isExportDeclaration(node) ||
    hasModifier(ts, node, ts.SyntaxKind.ExportKeyword)
  )
}

function isCommonJsDeclaration(ts: Compiler, node: Node): boolean {
  return (
    ts.isExternalModuleReference(node) || (ts.isExportAssignment(node) && !!node.isExportEquals)
  )
}

function redeclaresCommonJs(ts: Compiler, node: Node): boolean {
  if (!ts.isVariableStatement(node) || isOnlyTypes(ts, node)) return false
  // `tsc` turns an exported variable into a member of `exports`.
  if (hasModifier(ts, node, ts.SyntaxKind.ExportKeyword)) return false
  const { flags, declarations } = node.declarationList
  const names = declarations.flatMap(({ name }) => (ts.isIdentifier(name) ? name.text : []))
  return (
    Boolean(flags & ts.NodeFlags.BlockScoped) &&
    names.some((name) => commonJsVariables.includes(name))
  )
}

function isVariable(ts: Compiler, node: Node): boolean {
  return ts.isVariableStatement(node) && !(node.declarationList.flags & ts.NodeFlags.Const)
}

function needsTransform(ts: Compiler, node: Node, parent: Node): boolean {
  if (ts.isModuleBlock(node)) return !node.statements.every((one) => isOnlyTypes(ts, one))
  return (
    ts.isEnumDeclaration(node) ||
    ts.isDecorator(node) ||
    ts.isImportEqualsDeclaration(node) ||
    ts.isParameterPropertyDeclaration(node, parent)
  )
}

function specifierOf(ts: Compiler, node: Node): Node | undefined {
  if (ts.isImportDeclaration(node) || ts.isExportDeclaration(node)) return node.moduleSpecifier
  if (ts.isExternalModuleReference(node)) return node.expression
  if (!ts.isCallExpression(node)) return undefined
  const callee = node.expression
  const isRequire = ts.isIdentifier(callee) && callee.text === 'require'
  return isRequire || isImportCall(ts, node) ? node.arguments[0] : undefined
}

function isImportCall(ts: Compiler, node: Node): boolean {
  return ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword
}

/** Whether this is `require.resolve` or `import.meta.resolve`. */
function isResolver(ts: Compiler, node: Node): boolean {
  if (!ts.isPropertyAccessExpression(node) || node.name.text !== 'resolve') return false
  const owner = node.expression
  return ts.isMetaProperty(owner) || (ts.isIdentifier(owner) && owner.text === 'require')
}

function awaits(ts: Compiler, node: Node): boolean {
  if (ts.isForOfStatement(node)) return node.awaitModifier !== undefined
  if (!ts.isVariableDeclarationList(node)) return ts.isAwaitExpression(node)
  return (node.flags & ts.NodeFlags.BlockScoped) === ts.NodeFlags.AwaitUsing
}

/** A file does not need a variable that it declares itself, or that it tests with `typeof`. */
function commonJsUse(
  ts: Compiler,
  name: Identifier,
  parent: Node,
): 'used' | 'notNeeded' | undefined {
  if (!commonJsVariables.includes(name.text)) return undefined
  if (ts.isTypeOfExpression(parent)) return 'notNeeded'
  if (Reflect.get(parent, 'propertyName') === name) return undefined
  if (Reflect.get(parent, 'name') !== name || ts.isShorthandPropertyAssignment(parent))
    return 'used'
  const isMember =
    ts.isPropertyAccessExpression(parent) ||
    ts.isObjectLiteralElement(parent) ||
    ts.isClassElement(parent) ||
    ts.isEnumMember(parent)
  return isMember ? undefined : 'notNeeded'
}
