// Rewrites of a module that do not change what it does. They use the bundler's parser, and nothing of the product.
import { minifySync, parseSync, Visitor, type VisitorObject } from 'rolldown/utils'

/** JavaScript modules, by file name. */
type Files = { readonly [name: string]: string }

/** @param ownNames the properties that only the program itself uses */
export type Rewrite = (name: string, code: string, ownNames: readonly string[]) => Files

interface Span {
  readonly start: number
  readonly end: number
}
type Replace = (span: Span, text: string) => void

const parse = (code: string) => parseSync('module.mjs', code).program

/** The replaced spans must not overlap. */
function edited(code: string, visitorOf: (replace: Replace) => VisitorObject): string {
  const edits: (Span & { text: string })[] = []
  new Visitor(visitorOf(({ start, end }, text) => edits.push({ start, end, text }))).visit(
    parse(code),
  )
  const lastFirst = edits.toSorted((a, b) => b.start - a.start || b.end - a.end)
  const distinct = lastFirst.filter((one, i) => one.start !== lastFirst[i - 1]?.start)
  return distinct.reduce(
    (all, one) => all.slice(0, one.start) + one.text + all.slice(one.end),
    code,
  )
}

const rename: Rewrite = (name, code, ownNames) => {
  const replaceOwn = (replace: Replace, span: Span, word: unknown, quote = '') => {
    const index = ownNames.indexOf(word as string)
    if (index >= 0) replace(span, `${quote}renamed${index}${quote}`)
  }
  const withOtherProperties = edited(code, (replace) => ({
    Identifier: (node) => replaceOwn(replace, node, node.name),
    Literal: (node) => replaceOwn(replace, node, node.value, '"'),
  }))
  const options = { module: true, compress: false, codegen: { removeWhitespace: false } }
  return { [name]: minifySync('module.mjs', withOtherProperties, options).code }
}

/** Gives every error that the program creates, and every report of a property, this text. */
const rewordAs =
  (words: string): Rewrite =>
  (name, code) => ({
    [name]: edited(code, (replace) => {
      const reword = (node: (Span & { type: string }) | undefined) => {
        if (node?.type === 'Literal' || node?.type === 'TemplateLiteral')
          replace(node, JSON.stringify(words))
      }
      const rewordError = (callee: Span, [first]: (Span & { type: string })[]) => {
        if (code.slice(callee.start, callee.end).endsWith('Error')) reword(first)
      }
      return {
        NewExpression: (node) => rewordError(node.callee, node.arguments),
        CallExpression: (node) => rewordError(node.callee, node.arguments),
        Property({ key, value }) {
          if (key.type === 'Identifier' && key.name === 'message') reword(value)
        },
      }
    }),
  })

const jsonLogger =
  '((...values) => process.stderr.write(JSON.stringify({ level: 50, values: values.map((value) => value instanceof Error ? { message: value.message, stack: value.stack } : value) }) + "\\n"))'

const logAsJson: Rewrite = (name, code) => ({
  [name]: edited(code, (replace) => ({
    CallExpression({ callee }) {
      if (code.slice(callee.start, callee.end) === 'console.error') replace(callee, jsonLogger)
    },
  })),
})

/** Writes `a.b` as `a["b"]`. */
const quoteProperties: Rewrite = (name, code) => ({
  [name]: edited(code, (replace) => ({
    MemberExpression({ object, property, computed, optional, end }) {
      if (computed || property.type !== 'Identifier') return
      const start = code.lastIndexOf('.', property.start) + (optional ? 1 : 0)
      if (start >= object.end) replace({ start, end }, `["${property.name}"]`)
    },
  })),
})

/** Hides the source of each function in an object literal, as a decorator or a tracing library would. */
const wrapFunctions: Rewrite = (name, code) => {
  const wrapped = edited(code, (replace) => ({
    ObjectExpression(node) {
      const hasFunction = node.properties.some(
        (one) => one.type === 'Property' && one.value.type.endsWith('FunctionExpression'),
      )
      if (!hasFunction) return
      replace({ start: node.start, end: node.start + 1 }, 'wrapAll({')
      replace({ start: node.end - 1, end: node.end }, '})')
    },
  }))
  const wrapAll = `function wrapAll(object) {
    for (const [key, { value }] of Object.entries(Object.getOwnPropertyDescriptors(object)))
      if (typeof value === 'function' && !Object.hasOwn(value, 'prototype') && !wrapAll[key]?.has(value)) {
        object[key] = { [key](...operands) { return value.apply(this, operands) } }[key];
        (wrapAll[key] ??= new Set()).add(object[key])
      }
    return object
  }`
  return { [name]: wrapped === code ? code : `${wrapped}\n${wrapAll}` }
}

/** The names that a pattern, a declaration or an import binds. */
function namesIn(node: unknown): string[] {
  if (Array.isArray(node)) return node.flatMap(namesIn)
  if (typeof node !== 'object' || node === null) return []
  const { type, name, ...parts } = node as Record<string, unknown>
  if (type === 'Identifier') return [name as string]
  const kinds = ['id', 'local', 'declaration', 'declarations', 'properties', 'elements', 'value']
  const isBinding = type === 'AssignmentPattern' || type === 'RestElement'
  return namesIn(isBinding ? (parts.left ?? parts.argument) : kinds.map((kind) => parts[kind]))
}

/** Moves each top-level statement into a file of its own. A module that assigns to a top-level variable stays whole. */
const split: Rewrite = (name, code) => {
  const { body } = parse(code)
  if (body.some((one) => one.type === 'VariableDeclaration' && one.kind !== 'const'))
    return { [name]: code }
  const textOf = ({ start, end }: Span) => code.slice(start, end)
  const fileOf = (part: number | string) => name.replace(/\.\w+$/, `-${part}$&`)
  const importOf = (part: number | string) => `"./${fileOf(part).split('/').at(-1)}"`
  const imports = body.filter((one) => one.type === 'ImportDeclaration').map(textOf)
  const exports: string[] = []
  const parts = body
    .filter((one) => one.type !== 'ImportDeclaration')
    .flatMap((one) => {
      if (one.type === 'ExportDefaultDeclaration') {
        exports.push('export default main')
        return { names: ['main'], text: `const main = ${textOf(one.declaration)}` }
      }
      if (one.type !== 'ExportNamedDeclaration') return { names: namesIn(one), text: textOf(one) }
      exports.push(one.declaration ? `export { ${namesIn(one).join()} }` : textOf(one))
      return one.declaration ? { names: namesIn(one), text: textOf(one.declaration) } : []
    })
  // Functions come first, since a module may call one before its declaration.
  const ordered = parts.toSorted(
    (a, b) => Number(b.text.startsWith('function')) - Number(a.text.startsWith('function')),
  )
  const importAllBut = (own: readonly string[]) => {
    const others = parts.flatMap(({ names }) => names).filter((one) => !own.includes(one))
    return `import { ${others.join()} } from ${importOf('parts')}`
  }
  const files = ordered.map(({ names, text }, index) => [
    fileOf(index),
    [...imports, importAllBut(names), text, `export { ${names.join()} }`].join(';\n'),
  ])
  return {
    ...Object.fromEntries(files),
    [fileOf('parts')]: ordered.map((_, index) => `export * from ${importOf(index)}`).join('\n'),
    [name]: [`import ${importOf('parts')}`, importAllBut([]), ...exports].join('\n'),
  }
}

const minify: Rewrite = (name, code) => ({
  [name]: minifySync('module.mjs', code, { module: true }).code,
})

const inTurn =
  (...steps: Rewrite[]): Rewrite =>
  (name, code, ownNames) =>
    steps.reduce<Files>(
      (files, step) =>
        Object.assign({}, ...Object.entries(files).map((file) => step(...file, ownNames))),
      { [name]: code },
    )

/** What a program that guesses from words might take for a bug, or for a mistake in the setup. */
const alarmingWords =
  "Cannot find module 'x': DATABASE_URL is not set, connect ECONNREFUSED, and x is not a function"

export const rewrites = {
  'as written': inTurn(),
  renamed: rename,
  'reworded blandly': rewordAs('no'),
  'reworded alarmingly': rewordAs(alarmingWords),
  'logging JSON': logAsJson,
  'with quoted properties': quoteProperties,
  'with wrapped functions': wrapFunctions,
  split,
  minified: minify,
  'with all rewrites': inTurn(rewordAs('no'), logAsJson, wrapFunctions, rename, split, minify),
} satisfies Record<string, Rewrite>

export type RewriteName = keyof typeof rewrites
export const rewriteNames = Object.keys(rewrites) as RewriteName[]
