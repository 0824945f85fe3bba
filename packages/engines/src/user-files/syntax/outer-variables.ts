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
  /** A statement that only updates a variable, such as `calls += 1`, does not read it. */
  readonly read: readonly string[]
}

export function outerVariablesOf(
  tree: SyntaxTree,
  declared: TypeScript.FunctionLikeDeclaration,
): OuterVariables {
  const { ts } = tree
  const nodes = tree.nodesIn(declared)
  const own = nodes.flatMap((node) =>
    ts.isParameter(node) || ts.isVariableDeclaration(node) || ts.isBindingElement(node)
      ? node.name.getText()
      : [],
  )
  const outerPaths = (some: readonly Node[]) => {
    const paths = new Set(some.flatMap((node) => tree.pathOf(node) ?? []))
    return [...paths].filter((path) => ![...own, 'Reflect'].includes(path.split('.')[0] as string))
  }
  const changedBy = (some: readonly Node[]) =>
    some.flatMap((node) => variableOf(tree, targetOf(tree, node)) ?? [])
  const updated = changedBy(nodes.filter((node) => isResultUnused(tree, node)))
  const isName = (node: Node) =>
    Reflect.get(node.parent, 'name') === node && !ts.isShorthandPropertyAssignment(node.parent)
  return {
    changed: outerPaths(changedBy(nodes)),
    read: outerPaths(nodes.filter((node) => !updated.includes(node) && !isName(node))),
  }
}

function isResultUnused({ ts }: SyntaxTree, { parent }: Node): boolean {
  return ts.isExpressionStatement(parent) || ts.isVoidExpression(parent)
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

/** The longest part of a target that has a path: `byNode` for `byNode[node].count`. */
function variableOf(tree: SyntaxTree, target: Node | undefined): Node | undefined {
  const { ts } = tree
  if (target === undefined || tree.pathOf(target) !== undefined) return target
  const isMember = ts.isPropertyAccessExpression(target) || ts.isElementAccessExpression(target)
  return isMember ? variableOf(tree, target.expression) : undefined
}
