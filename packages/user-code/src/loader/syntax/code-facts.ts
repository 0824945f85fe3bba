import type TypeScript from 'typescript'
import { type ImpureCall, impureCallsIn } from './impure-calls.ts'
import { optionalCode, type Purpose } from './optional-code.ts'
import { type OuterVariables, outerVariablesOf } from './outer-variables.ts'
import { covers, type Node, type Span, type SyntaxTree, spanOf } from './syntax-tree.ts'

/** What remarks, warnings, coverage and the refusal of shared state need to know about a JavaScript text. */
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
  readonly properties: readonly string[]
  /** The chains of properties that it reads, such as `output.value.term`. */
  readonly paths: readonly string[]
  readonly outerVariables: OuterVariables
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
  const nodes = tree.nodesIn(declared)
  return {
    span: spanOf(declared),
    optional: {
      reports: optionalCode(tree, declared, 'reports'),
      tests: optionalCode(tree, declared, 'tests'),
      answers: optionalCode(tree, declared, 'answers'),
    },
    properties: distinct(nodes.map((node) => tree.propertyOf(node))),
    paths: distinct(nodes.map((node) => tree.propertyOf(node) && tree.pathOf(node))),
    outerVariables: outerVariablesOf(tree, declared),
  }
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
