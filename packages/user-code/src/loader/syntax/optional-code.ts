/** Finds the code of a specification that need not run for a check to mean something. */
import type TypeScript from 'typescript'
import { covers, type Node, type Span, type SyntaxTree, spanOf } from './syntax-tree.ts'

/** An invariant and a monitor report violations, a goal tests a condition, and a model answers commands. */
export type Purpose = 'reports' | 'tests' | 'answers'

/**
 * The code that reports a violation never runs if the protocol is correct, and a guard that only leaves the function
 * may be a precaution.
 *
 * A line counts as run if any word of it has run. So if a branch is on the line of its `if`, the `if` is optional.
 */
export function optionalCode(
  tree: SyntaxTree,
  declared: TypeScript.FunctionLikeDeclaration,
  purpose: Purpose,
): Span[] {
  const { ts } = tree
  // The body is one expression, in which the report cannot be told from the test.
  if (purpose === 'reports' && declared.body && !ts.isBlock(declared.body))
    return [spanOf(declared)]
  const nodes = tree.nodesIn(declared)
  const exits = nodes.filter(
    (node) =>
      ts.isReturnStatement(node) ||
      ts.isThrowStatement(node) ||
      ts.isBreakOrContinueStatement(node),
  )
  const optional = [
    ...exits.flatMap((exit, i) => optionalExit(tree, exit, purpose, exits[i - 1]?.end ?? 0)),
    ...nodes.flatMap((node) => labelsOf(tree, node)),
    ...(purpose === 'reports' ? nodes.filter((node) => keepsSentence(tree, node)).map(spanOf) : []),
  ]
  const conditions = nodes.filter(ts.isIfStatement).flatMap((node): Span[] => {
    const line = tree.lineAt(node.expression.end)
    const words = tree.wordsIn(node.thenStatement)
    const hasBranch = words.some((word) => tree.lineAt(word) === line && !covers(optional, word))
    return hasBranch ? [[node.getStart(), node.expression.end]] : []
  })
  return [...optional, ...conditions]
}

function optionalExit(tree: SyntaxTree, exit: Node, purpose: Purpose, previousEnd: number): Span[] {
  const { ts } = tree
  const { expression } = exit as TypeScript.ReturnStatement
  const value = expression && tree.withoutParentheses(expression)
  if (!ts.isThrowStatement(exit)) {
    if (!value || ['undefined', 'null', 'true', 'false'].includes(value.getText()))
      return purpose === 'answers' ? [] : [spanOf(exit)]
    if (purpose !== 'reports') return []
    // Such as `return isAhead ? report : undefined`, or `return isAhead && report`.
    if (ts.isConditionalExpression(value) || tree.isConjunction(value)) return [spanOf(value)]
  }
  if (!('statements' in exit.parent)) return [spanOf(exit)]
  // The statements that lead to nothing but the report only prepare it.
  return [[Math.min(exit.getStart(), Math.max(exit.parent.getStart(), previousEnd)), exit.end]]
}

/** These words run no code of their own. */
function labelsOf({ ts }: SyntaxTree, node: Node): Span[] {
  if (ts.isIfStatement(node) && node.elseStatement)
    return [[node.thenStatement.end, node.elseStatement.getStart()]]
  if (ts.isCaseClause(node) || ts.isDefaultClause(node))
    return [[node.getStart(), node.statements.pos]]
  return ts.isCatchClause(node) ? [[node.getStart(), node.block.getStart()]] : []
}

/** Whether a statement keeps a string of at least three words, as in `problem = 'it is wrong'`. */
function keepsSentence(tree: SyntaxTree, statement: Node): boolean {
  const { ts } = tree
  if (!(ts.isExpressionStatement(statement) || ts.isVariableStatement(statement))) return false
  const isSentence = (node: Node) =>
    (ts.isStringLiteralLike(node) || ts.isTemplateExpression(node)) &&
    node.getText().split(' ').length >= 3
  return tree.nodesIn(statement, ts.isBlock).some(isSentence)
}
