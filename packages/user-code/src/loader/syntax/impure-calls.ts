import type { SyntaxTree } from './syntax-tree.ts'

/** A call that reads the real clock or draws random numbers. */
export interface ImpureCall {
  /** Such as `Date.now()`. */
  readonly call: string
  readonly line: number
}

/** Each is impure only without arguments. */
const impureCalls = ['Math.random()', 'Date.now()', 'new Date()', 'performance.now()']

/** A cheap first filter, which spares most JavaScript the parser. */
export function mayHaveImpureCall(code: string): boolean {
  return impureCalls.some((call) => call.match(/\w+/g)?.every((word) => code.includes(word)))
}

export function impureCallsIn(tree: SyntaxTree): ImpureCall[] {
  const { ts } = tree
  return tree.nodesIn(tree.root).flatMap((node) => {
    if (!ts.isCallOrNewExpression(node) || node.arguments?.length) return []
    const path = tree.pathOf(node.expression)?.replace(/^globalThis\./, '')
    const call = `${ts.isNewExpression(node) ? 'new ' : ''}${path}()`
    return impureCalls.includes(call) ? [{ call, line: tree.lineAt(node.getStart()) }] : []
  })
}
