/**
 * The lint rule against matching the text of an error, a refusal or a violation. Code that does so changes its
 * behaviour when someone rewords a message, and no type check notices. Give the error a `kind` or a class instead.
 *
 * The rule has no types, so it knows such a text by its name. It allows a comparison with a shared constant, and changes
 * of layout, such as taking the first line. Other people's wordings may choose advice: exempt such a line with a
 * directive that gives the reason.
 */
import type { Context, ESTree, Plugin, Rule, Scope } from '@oxlint/plugins'

const textName =
  /(^|[a-z](?=[A-Z]))([mM]essage|[rR]eason|[rR]efusal|[sS]tack|[wW]arning|[wW]hy|[bB]ecause)$/
const errorName = /(^|[a-z](?=[A-Z]))([eE]rror|[fF]ailure|[vV]iolation|[cC]ause|[pP]roblem)$/
/** The fields in which an error that is plain data has its text. */
const textField = /^(text|detail|description)$/

const searches = /^(includes|startsWith|endsWith|match|matchAll|search|indexOf|lastIndexOf)$/
const edits = /^(replace|replaceAll|split)$/
/** Methods whose result still has the wording. */
const keepsWording = /^(at|slice|split|replace|replaceAll|trim\w*|to(Lower|Upper)Case|toString)$/

/** The name of a variable, of a field or of a called function. */
function nameOf(node: ESTree.Node): string {
  if (node.type === 'Identifier' || node.type === 'PrivateIdentifier') return node.name
  if (node.type === 'MemberExpression' && !node.computed) return nameOf(node.property)
  return 'expression' in node && typeof node.expression === 'object' ? nameOf(node.expression) : ''
}

/** The expression that a variable was declared with, or the field that it was destructured from. */
function sourceOf(identifier: ESTree.Node, context: Context): ESTree.Node | undefined {
  const name = nameOf(identifier)
  let scope: Scope | null = context.sourceCode.getScope(identifier)
  while (scope && !scope.set.has(name)) scope = scope.upper
  const [declared] = scope?.set.get(name)?.identifiers ?? []
  let binding = declared as ESTree.Node | undefined
  if (binding?.parent?.type === 'AssignmentPattern') binding = binding.parent
  if (binding?.parent?.type === 'ArrayPattern') binding = binding.parent
  const parent = binding?.parent
  if (parent?.type === 'Property' && nameOf(parent.key) !== name) return parent.key
  return parent?.type === 'VariableDeclarator' ? (parent.init ?? undefined) : undefined
}

function isErrorText(node: ESTree.Node | undefined, context: Context): boolean {
  const is = (part: ESTree.Node | undefined) => isErrorText(part, context)
  switch (node?.type) {
    case 'Identifier':
      return textName.test(node.name) || errorName.test(node.name) || is(sourceOf(node, context))
    case 'MemberExpression':
      if (node.computed) return node.object.type === 'CallExpression' && is(node.object)
      if (textField.test(nameOf(node))) return errorName.test(nameOf(node.object))
      return textName.test(nameOf(node)) || errorName.test(nameOf(node))
    case 'CallExpression': {
      const name = nameOf(node.callee)
      if (node.callee.type === 'MemberExpression' && keepsWording.test(name))
        return is(node.callee.object)
      return name === 'String' ? is(node.arguments[0]) : textName.test(name.replace(/Of$/, ''))
    }
    case 'LogicalExpression':
      return is(node.left)
    case 'TemplateLiteral':
      return node.expressions.some(is)
    case 'TSAsExpression':
      return !/^TS(ArrayType|TypeOperator)$/.test(node.typeAnnotation.type) && is(node.expression)
    case 'ChainExpression':
    case 'TSNonNullExpression':
      return is(node.expression)
    default:
      return false
  }
}

/** The text of a string or of a template, or the source of a regular expression. */
function literalText(node: ESTree.Node | undefined): string | undefined {
  if (node?.type === 'TemplateLiteral') return node.quasis.map(({ value }) => value.raw).join('')
  if (node?.type !== 'Literal') return undefined
  if ('regex' in node) return node.regex.pattern
  return typeof node.value === 'string' ? node.value : undefined
}

/** Whether a pattern is written in place and has no word, so that it can only find spaces, digits or punctuation. */
function isLayout(pattern: ESTree.Node | undefined): boolean {
  const text = literalText(pattern)?.replace(/\\p\{\w+\}|\\./g, '')
  return text !== undefined && !/[a-z]{2}/i.test(text)
}

function matchesText({ callee, arguments: [first] }: ESTree.CallExpression, context: Context) {
  if (callee.type !== 'MemberExpression') return false
  const method = nameOf(callee)
  if (method === 'test' && isLayout(callee.object)) return false
  if (method === 'test' || method === 'exec') return isErrorText(first, context)
  // The text is looked up in a list of wordings.
  if (method === 'includes' && first?.type === 'MemberExpression' && nameOf(first) === 'message')
    return errorName.test(nameOf(first.object))
  const isMatch = searches.test(method) || (edits.test(method) && !isLayout(first))
  return isMatch && isErrorText(callee.object, context)
}

/** Other names, and a `reason` of one word, are in most cases tags of a union, which the type checker guards. */
function comparesText(text: ESTree.Node, other: ESTree.Node | null): boolean {
  const literal = literalText(other ?? undefined) ?? ''
  const name = nameOf(text)
  return /[mM]essage$/.test(name)
    ? literal !== ''
    : /[rR]eason$/.test(name) && literal.includes(' ')
}

const message = 'Rewording the error would change what this does: give the error a `kind`.'

const noMatching: Rule = {
  meta: { type: 'problem' },
  create: (context) => ({
    CallExpression(node) {
      if (matchesText(node, context)) context.report({ node, message })
    },
    BinaryExpression(node) {
      const { operator, left, right } = node
      if (operator !== '===' && operator !== '!==') return
      if (comparesText(left, right) || comparesText(right, left)) context.report({ node, message })
    },
    SwitchStatement(node) {
      if (node.cases.some(({ test }) => comparesText(node.discriminant, test)))
        context.report({ node: node.discriminant, message })
    },
  }),
}

const plugin: Plugin = { meta: { name: 'error-text' }, rules: { 'no-matching': noMatching } }

export default plugin
