import type TypeScript from 'typescript'
import type { Node, SyntaxTree } from './syntax-tree.ts'

const changingMethods = [
  'add',
  'set',
  'delete',
  'clear',
  'push',
  'pop',
  'shift',
  'unshift',
  'splice',
]

/** The variables that a function changes, although they are declared outside it. */
export function outerChangesIn(
  tree: SyntaxTree,
  declared: TypeScript.FunctionLikeDeclaration,
): string[] {
  const { ts } = tree
  const nodes = tree.nodesIn(declared)
  const own = nodes.flatMap((node) =>
    ts.isParameter(node) || ts.isVariableDeclaration(node) || ts.isBindingElement(node)
      ? node.name.getText()
      : [],
  )
  const changed = nodes.flatMap((node) => variableOf(tree, targetOf(tree, node)) ?? [])
  return [...new Set(changed)].filter((name) => !own.includes(name) && name !== 'Reflect')
}

/** What this node assigns to, or on which it calls a changing method without using the result. */
function targetOf({ ts }: SyntaxTree, node: Node): Node | undefined {
  const { FirstAssignment, LastAssignment, PlusPlusToken, MinusMinusToken } = ts.SyntaxKind
  if (ts.isBinaryExpression(node)) {
    const { kind } = node.operatorToken
    return kind >= FirstAssignment && kind <= LastAssignment ? node.left : undefined
  }
  if (ts.isPrefixUnaryExpression(node) || ts.isPostfixUnaryExpression(node))
    return node.operator === PlusPlusToken || node.operator === MinusMinusToken
      ? node.operand
      : undefined
  if (!ts.isExpressionStatement(node) || !ts.isCallExpression(node.expression)) return undefined
  const callee = node.expression.expression
  return ts.isPropertyAccessExpression(callee) && changingMethods.includes(callee.name.text)
    ? callee
    : undefined
}

function variableOf(tree: SyntaxTree, target: Node | undefined): string | undefined {
  const { ts } = tree
  if (target === undefined) return undefined
  if (ts.isIdentifier(target)) return target.text
  const isMember = ts.isPropertyAccessExpression(target) || ts.isElementAccessExpression(target)
  return isMember ? variableOf(tree, target.expression) : undefined
}
