/**
 * Turns a user's file into JavaScript that every supported Node.js runs in the same way. Node.js's own support for
 * TypeScript depends on its version and on the nearest package.json, and lacks `enum`.
 */
import { createRequire } from 'node:module'
import { basename, extname } from 'node:path'
import { compileFunction } from 'node:vm'
import type { Transform } from 'sucrase'
import { isCheckout } from './library-name.ts'

export interface Compiled {
  readonly format: 'module' | 'commonjs'
  /** Every statement is on the same line as in the file. */
  readonly code: string
}

export function isTypeScript(path: string): boolean {
  return /\.[cm]?ts$/i.test(path)
}

/** Whether the file is JavaScript or TypeScript, and not JSON or a native addon, for example. */
export function isSourceCode(path: string): boolean {
  return isTypeScript(path) || /\.[cm]?js$/i.test(path)
}

/** Whether the file needs `compile`. The JavaScript of an installed package does not: its manifest is right. */
export function needsCompiling(path: string): boolean {
  if (isTypeScript(path)) return true
  return ['.js', ''].includes(extname(path)) && !/[\\/]node_modules[\\/]/.test(path)
}

/**
 * Removes the types, and tells the format from the syntax.
 * @throws SyntaxError that names the line
 */
export function compile(path: string, text: string): Compiled {
  const source = text.replace(/^\ufeff/, '')
  const code = isTypeScript(path) ? withoutTypes(path, source) : source
  // Nothing is left of a module that has only types.
  const isModule = /\.m[jt]s$/i.test(path) || !isCommonJs(code) || wordsOf(code) === ''
  return { format: isModule ? 'module' : 'commonjs', code }
}

/**
 * The code for `require`, which bypasses the hooks for ES modules on older versions of Node.js. It is undefined
 * for a file that only works as an ES module, for example because it uses `import.meta`.
 */
export function compileToCommonJs(path: string, text: string): string | undefined {
  const { format, code } = compile(path, text)
  if (format === 'commonjs') return code
  const converted = transform(path, code, 'imports')
  return isCommonJs(converted) ? converted : undefined
}

/**
 * Finds the line of a syntax error in an ES module, which Node.js leaves out, by compiling the module as a function.
 * @returns undefined unless this file has the error
 */
export function locatedError(path: string, text: string, message: string): SyntaxError | undefined {
  let code: string
  try {
    code = transform(path, compile(path, text).code, 'imports')
  } catch (error) {
    return error as SyntaxError
  }
  try {
    compileFunction(`async () => {${code.replace(/^#!.*|import\.meta/g, '_')}\n}`, [], {
      filename: path,
    })
  } catch (error) {
    const found = error as SyntaxError
    const [, line] = /:(\d+)\n/.exec(found.stack ?? '') ?? []
    if (found.message === message && line) return syntaxError(message, path, Number(line))
  }
  return undefined
}

function isCommonJs(code: string): boolean {
  try {
    compileFunction(code, ['exports', 'require', 'module', '__filename', '__dirname'])
    return true
  } catch {
    return false
  }
}

const namespaceHeader = /^[ \t]*(?:export[ \t]+)?namespace[ \t]+[\w$.]+\s*\{/gm

function withoutTypes(path: string, source: string): string {
  const code = transform(path, source, 'typescript')
  // Sucrase drops every namespace. If a block in its place leaves more code, the namespace had more than types.
  for (const { 0: header, index } of source.matchAll(namespaceHeader)) {
    if (code.includes(header)) continue
    const asBlock = `${source.slice(0, index)}{${source.slice(index + header.length)}`
    if (wordsOf(transform(path, asBlock, 'typescript')) === wordsOf(code)) continue
    const line = source.slice(0, index).split('\n').length
    throw syntaxError('a namespace may contain only types: move its code to a module', path, line)
  }
  return code
}

function wordsOf(code: string): string {
  return code.replace(/\/\/.*|\/\*[\s\S]*?\*\/|\W/g, '')
}

let sucrase: typeof import('sucrase') | undefined

function transform(path: string, source: string, kind: Transform): string {
  // Loaded on first use, since a node in JavaScript starts hundreds of times in a test and does not need it.
  sucrase ??= createRequire(import.meta.url)(isCheckout ? 'sucrase' : './sucrase.cjs')
  try {
    return sucrase!.transform(source, { transforms: [kind], disableESTransforms: true }).code
  } catch (error) {
    const { message, loc } = error as Error & { loc?: { line: number } }
    throw syntaxError(message.replace(/ \(\d+:\d+\)$/, ''), path, loc?.line)
  }
}

function syntaxError(reason: string, path: string, line: number | undefined): SyntaxError {
  const error = new SyntaxError(`${reason}, at ${basename(path)}${line ? `:${line}` : ''}`)
  // The loader's own stack would only hide the message in a node's log.
  return Object.assign(error, { stack: String(error) })
}
