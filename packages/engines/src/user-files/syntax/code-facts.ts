import type TypeScript from 'typescript'
import { type ImpureCall, impureCallsIn } from './impure-calls.ts'
import { optionalCode, type Purpose } from './optional-code.ts'
import { covers, type Node, type Span, type SyntaxTree, spanOf } from './syntax-tree.ts'

/** What remarks, warnings and coverage need to know about a JavaScript text. No verdict depends on it. */
export interface CodeFacts {
  readonly impureCalls: readonly ImpureCall[]
  /** The offsets of its names, keywords and literals, except those of empty methods. */
  readonly words: readonly number[]
  /** The properties that it reads by name. */
  readonly properties: readonly string[]
  readonly functions: readonly FunctionFacts[]
  /** The declarations of functions such as `__importStar` and `__decorate`, which TypeScript has written. */
  readonly compilerHelpers: readonly Span[]
}

export interface FunctionFacts {
  readonly span: Span
  /** What need not run, if the function is part of a specification. */
  readonly optional: Readonly<Record<Purpose, readonly Span[]>>
  /** Whether it returns `false` as a verdict, as in `return false` or `return isRight ? undefined : false`. */
  readonly returnsFalse: boolean
  /** Whether it has a form such as `isWrong && report` or `isWrong ? report : false`. */
  readonly hasFalseAsAlternative: boolean
  readonly properties: readonly string[]
  /** The chains of properties that it reads, such as `output.value.term`. */
  readonly paths: readonly string[]
}

export function codeFactsOf(tree: SyntaxTree): CodeFacts {
  const { ts, root } = tree
  const nodes = tree.nodesIn(root)
  // A node must have every handler, even one that it has no use for.
  const emptyMethods = nodes
    .filter((node) => ts.isMethodDeclaration(node) && node.body?.statements.length === 0)
    .map(spanOf)
  const functions = nodes.filter(ts.isFunctionLike) as TypeScript.FunctionLikeDeclaration[]
  return {
    impureCalls: impureCallsIn(tree),
    words: tree.wordsIn(root).filter((word) => !covers(emptyMethods, word)),
    properties: distinct(nodes.map((node) => tree.propertyOf(node))),
    functions: functions.map((one) => functionFactsOf(tree, one)),
    compilerHelpers: root.statements.filter((one) => isCompilerHelper(tree, one)).map(spanOf),
  }
}

function functionFactsOf(
  tree: SyntaxTree,
  declared: TypeScript.FunctionLikeDeclaration,
): FunctionFacts {
  const { ts } = tree
  const nodes = tree.nodesIn(declared)
  const isFalse = (node: Node | undefined) => node?.kind === ts.SyntaxKind.FalseKeyword
  const isReport = (node: Node) =>
    ts.isStringLiteralLike(node) ||
    ts.isTemplateExpression(node) ||
    ts.isBinaryExpression(node) ||
    ts.isObjectLiteralExpression(node)
  return {
    span: spanOf(declared),
    optional: {
      reports: optionalCode(tree, declared, 'reports'),
      tests: optionalCode(tree, declared, 'tests'),
      answers: optionalCode(tree, declared, 'answers'),
    },
    returnsFalse: returnedBy(tree, declared).some((node) => isFalseVerdict(tree, node)),
    hasFalseAsAlternative: nodes.some(
      (node) =>
        tree.isConjunction(node) ||
        (ts.isConditionalExpression(node) && isReport(node.whenTrue) && isFalse(node.whenFalse)),
    ),
    properties: distinct(nodes.map((node) => tree.propertyOf(node))),
    paths: distinct(nodes.map((node) => tree.propertyOf(node) && tree.pathOf(node))),
  }
}

/** The expressions that a function returns, without those of its inner functions. */
function returnedBy(tree: SyntaxTree, declared: TypeScript.FunctionLikeDeclaration): Node[] {
  const { ts } = tree
  if (declared.body && !ts.isBlock(declared.body)) return [declared.body]
  return tree
    .nodesIn(declared, ts.isFunctionLike)
    .flatMap((node) => (ts.isReturnStatement(node) && node.expression) || [])
}

/** Whether this is `false`, or a choice between `false` and values that report nothing either. */
function isFalseVerdict(tree: SyntaxTree, node: Node): boolean {
  const values = alternativesOf(tree, node).map((one) => one.getText())
  const isSilent = (text: string) => ['false', 'true', 'undefined', 'void 0', 'null'].includes(text)
  return values.includes('false') && values.every(isSilent)
}

function alternativesOf(tree: SyntaxTree, node: Node): Node[] {
  const { ts } = tree
  if (ts.isParenthesizedExpression(node)) return alternativesOf(tree, node.expression)
  if (!ts.isConditionalExpression(node)) return [node]
  return [node.whenTrue, node.whenFalse].flatMap((branch) => alternativesOf(tree, branch))
}

/** TypeScript declares a helper as `var __name = (this && this.__name) || ...`. */
function isCompilerHelper({ ts }: SyntaxTree, statement: Node): boolean {
  const [declared] = ts.isVariableStatement(statement) ? statement.declarationList.declarations : []
  return (
    declared?.initializer?.getText().startsWith(`(this && this.${declared.name.getText()})`) ??
    false
  )
}

function distinct(texts: readonly (string | undefined)[]): string[] {
  return [...new Set(texts)].filter((text) => text !== undefined)
}
