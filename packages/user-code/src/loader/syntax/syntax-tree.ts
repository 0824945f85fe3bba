import type TypeScript from 'typescript'
import type { Compiler } from '../compiler/load-compiler.ts'

export type Node = TypeScript.Node
/** The offsets of a part of a text. The end is exclusive. */
export type Span = readonly [start: number, end: number]

/** The syntax tree of a JavaScript text. */
export class SyntaxTree {
  readonly ts: Compiler
  readonly root: TypeScript.SourceFile

  constructor(ts: Compiler, code: string) {
    this.ts = ts
    const options = {
      languageVersion: ts.ScriptTarget.Latest,
      jsDocParsingMode: ts.JSDocParsingMode.ParseNone,
    }
    this.root = ts.createSourceFile('code.js', code, options, true, ts.ScriptKind.JS)
  }

  /** A node and its descendants, in the order of the text. It does not enter a descendant for which `skips` holds. */
  nodesIn(node: Node, skips?: (node: Node) => boolean): Node[] {
    const nodes: Node[] = []
    const visit = (one: Node) => {
      nodes.push(one)
      one.forEachChild((child) => void (skips?.(child) || visit(child)))
    }
    visit(node)
    return nodes
  }

  /** The offsets of the names, keywords and literals in a node. */
  wordsIn(node: Node): number[] {
    const { FirstPunctuation, LastPunctuation, EndOfFileToken } = this.ts.SyntaxKind
    if (!this.ts.isToken(node)) return node.getChildren().flatMap((child) => this.wordsIn(child))
    const isPunctuation = FirstPunctuation <= node.kind && node.kind <= LastPunctuation
    return isPunctuation || node.kind === EndOfFileToken ? [] : [node.getStart()]
  }

  /** Counted from 1. */
  lineAt(offset: number): number {
    return this.root.getLineAndCharacterOfPosition(offset).line + 1
  }

  withoutParentheses(node: Node): Node {
    return this.ts.isParenthesizedExpression(node) ? this.withoutParentheses(node.expression) : node
  }

  /** Whether an expression has the form `a && b`. */
  isConjunction(node: Node): boolean {
    const { isBinaryExpression, SyntaxKind } = this.ts
    return (
      isBinaryExpression(node) && node.operatorToken.kind === SyntaxKind.AmpersandAmpersandToken
    )
  }

  /** The name that `a.b`, `a['b']` or a destructuring reads. */
  propertyOf(node: Node): string | undefined {
    const { ts } = this
    if (ts.isPropertyAccessExpression(node)) return node.name.text
    if (ts.isElementAccessExpression(node) && ts.isStringLiteralLike(node.argumentExpression))
      return node.argumentExpression.text
    const isPattern = ts.isBindingElement(node) && ts.isObjectBindingPattern(node.parent)
    const name = isPattern ? (node.propertyName ?? node.name) : undefined
    return name && (ts.isIdentifier(name) || ts.isStringLiteral(name)) ? name.text : undefined
  }

  /** Such as `output.value.term`, for a chain of properties that begins with a variable or `this`. */
  pathOf(node: Node): string | undefined {
    const { ts } = this
    if (ts.isIdentifier(node) || node.kind === ts.SyntaxKind.ThisKeyword) return node.getText()
    if (!(ts.isPropertyAccessExpression(node) || ts.isElementAccessExpression(node)))
      return undefined
    const [owner, property] = [this.pathOf(node.expression), this.propertyOf(node)]
    return owner && property && `${owner}.${property}`
  }
}

export const spanOf = (node: Node): Span => [node.getStart(), node.end]

export const covers = (spans: readonly Span[], offset: number) =>
  spans.some(([start, end]) => start <= offset && offset < end)
