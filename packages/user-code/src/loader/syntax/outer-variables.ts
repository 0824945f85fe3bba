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

/** How a function uses the variables that are declared outside it. Each is a path, such as `stats.count`. */
export interface OuterVariables {
  readonly changed: readonly string[]
  /** A statement that only updates a variable, such as `most = Math.max(most, term)`, does not read it. */
  readonly read: readonly string[]
}

export function outerVariablesOf(
  tree: SyntaxTree,
  declared: TypeScript.FunctionLikeDeclaration,
): OuterVariables {
  const { ts } = tree
  const nodes = tree.nodesIn(declared)
  const isDeclaration = (node: Node) =>
    ts.isParameter(node) ||
    ts.isVariableDeclaration(node) ||
    ts.isBindingElement(node) ||
    ts.isFunctionDeclaration(node)
  const own = nodes.filter(isDeclaration).map(({ name }) => name?.getText())
  const outerPaths = (some: readonly Node[]) => {
    const paths = new Set(some.flatMap((node) => tree.pathOf(node) ?? []))
    return [...paths].filter((path) => ![...own, 'Reflect'].includes(path.split('.')[0] as string))
  }
  const changedBy = (node: Node) => variableOf(tree, targetOf(tree, node))
  const updated = nodes.flatMap((node) => {
    const variable = isResultUnused(tree, node) ? changedBy(node) : undefined
    const path = variable && tree.pathOf(variable)
    return path ? tree.nodesIn(node).filter((part) => tree.pathOf(part) === path) : []
  })
  const isName = (node: Node) =>
    Reflect.get(node.parent, 'name') === node && !ts.isShorthandPropertyAssignment(node.parent)
  return {
    changed: outerPaths(nodes.flatMap((node) => changedBy(node) ?? [])),
    read: outerPaths(nodes.filter((node) => !updated.includes(node) && !isName(node))),
  }
}

function isResultUnused(tree: SyntaxTree, node: Node): boolean {
  const { ts } = tree
  const { parent } = node
  if (ts.isExpressionStatement(parent) || ts.isVoidExpression(parent)) return true
  if (ts.isArrowFunction(parent))
    return (
      ts.isCallExpression(parent.parent) && tree.propertyOf(parent.parent.expression) === 'forEach'
    )
  const isLast =
    ts.isBinaryExpression(parent) && tree.isConjunction(parent) && parent.right === node
  return (isLast || ts.isParenthesizedExpression(parent)) && isResultUnused(tree, parent)
}

/** What this node assigns to, or on what it calls a changing method without using the result. */
function targetOf(tree: SyntaxTree, node: Node): Node | undefined {
  const { ts } = tree
  const { FirstAssignment, LastAssignment, PlusPlusToken, MinusMinusToken } = ts.SyntaxKind
  if (ts.isBinaryExpression(node)) {
    const { kind } = node.operatorToken
    return kind >= FirstAssignment && kind <= LastAssignment ? node.left : undefined
  }
  if (ts.isPrefixUnaryExpression(node) || ts.isPostfixUnaryExpression(node))
    return node.operator === PlusPlusToken || node.operator === MinusMinusToken
      ? node.operand
      : undefined
  if (!ts.isCallExpression(node) || !isResultUnused(tree, node)) return undefined
  const callee = node.expression
  return ts.isPropertyAccessExpression(callee) && changingMethods.includes(callee.name.text)
    ? callee.expression
    : undefined
}

/** The longest part of a target that has a path: `byNode` for `byNode[node].count` and for `byNode.get(node)`. */
function variableOf(tree: SyntaxTree, target: Node | undefined): Node | undefined {
  const { ts } = tree
  if (target === undefined || tree.pathOf(target) !== undefined) return target
  if (ts.isCallExpression(target)) {
    const callee = target.expression
    const isLookup = ts.isPropertyAccessExpression(callee) && callee.name.text === 'get'
    return isLookup ? variableOf(tree, callee.expression) : undefined
  }
  const isMember = ts.isPropertyAccessExpression(target) || ts.isElementAccessExpression(target)
  return isMember ? variableOf(tree, target.expression) : undefined
}
