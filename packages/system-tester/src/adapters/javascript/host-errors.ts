// Turns the errors of a program into data. What the program logs, and in which words, decides nothing.

import type { CompileErrorKind } from '@quorate/user-code/loader/build-types'
import type { HostError } from '../../messages/incidents.ts'
import { locationIn, oneLine } from '../../setup-errors/error-words.ts'
import { topName } from './files/top-name.ts'
import type { HarnessLink } from './harness-link.ts'
import { wrapClass, wrapFunction } from './wrapping.ts'

const { isNativeError } = process.getBuiltinModule('node:util').types

/** The members that Node.js gives to the errors of system calls and of its loaders. */
interface NodeError extends Error {
  readonly kind?: unknown
  readonly code?: unknown
  readonly address?: unknown
  readonly port?: unknown
  readonly hostname?: unknown
  readonly path?: unknown
  readonly requireStack?: unknown
}

const missingModuleCodes: readonly unknown[] = ['ERR_MODULE_NOT_FOUND', 'MODULE_NOT_FOUND']
const loadErrorCodes: readonly unknown[] = [
  ...missingModuleCodes,
  'ERR_PACKAGE_IMPORT_NOT_DEFINED',
  'ERR_PACKAGE_PATH_NOT_EXPORTED',
  'ERR_REQUIRE_ASYNC_MODULE',
  'ERR_REQUIRE_ESM',
  'ERR_UNKNOWN_BUILTIN_MODULE',
  'ERR_UNKNOWN_FILE_EXTENSION',
  'ERR_UNSUPPORTED_DIR_IMPORT',
]
const maxCauses = 20

/** @param directory the host's working directory */
export function hostErrorOf(thrown: unknown, directory: string): HostError {
  const errors = withCauses(thrown)
  return {
    kind: 'uncaught',
    text: textOf(thrown, errors),
    location: errors.map(({ stack }) => locationIn(String(stack))).find(Boolean),
    isLoadError: errors.some((one) => isLoadError(one, directory)),
    missing: errors.flatMap((one) => missingNameOf(one, directory) ?? []),
  }
}

/** Reports each module that the user's own code cannot load, even if it catches the error. Node.js 20 does not tell. */
export function reportMissingModules(link: HarnessLink, directory: string): void {
  const { subscribe } = process.getBuiltinModule('node:diagnostics_channel')
  const report = (event: unknown) => {
    const { error, id, url, parentURL, parentFilename } = Object(event)
    // Many packages try to load an optional one.
    if (/[\\/]node_modules[\\/]/.test(parentURL ?? parentFilename)) return
    if (!isNativeError(error) || !isLoadError(error, directory)) return
    const words = `could not load a module: ${textOf(error, [error])}`
    link.note({ kind: 'module', name: String(id ?? url), words })
  }
  subscribe('tracing:module.import:error', report)
  subscribe('tracing:module.require:error', report)
}

/** @returns a function that tells whether an error is the engine's for a name that does not exist */
export function watchReferenceErrors(): (error: unknown) => boolean {
  const { prototype } = ReferenceError
  const deliberate = new WeakSet<object>()
  const create = (real: (...args: unknown[]) => object, args: unknown[]) => {
    const error = real(...args)
    deliberate.add(error)
    return error
  }
  wrapFunction<object>(globalThis, 'ReferenceError', create)
  wrapClass([globalThis], 'ReferenceError', create)
  return (error) =>
    isNativeError(error) && Object.getPrototypeOf(error) === prototype && !deliberate.has(error)
}

/** Libraries keep the original error under many names, such as `cause`, `parent` and `errors`. */
function withCauses(thrown: unknown): NodeError[] {
  const errors = new Set(isNativeError(thrown) ? [thrown] : [])
  for (const error of errors) {
    const members = Object.values(Object.getOwnPropertyDescriptors(error))
    for (const value of members.flatMap((one) => one.value as unknown))
      if (isNativeError(value) && errors.size < maxCauses) errors.add(value)
  }
  return [...errors]
}

function isLoadError(error: NodeError, directory: string): boolean {
  if (error.kind === ('quorate.compile' satisfies CompileErrorKind)) return true
  if (missingModuleCodes.includes(error.code)) return !isOwnData(error, directory)
  if (error.name !== 'SyntaxError') return loadErrorCodes.includes(error.code)
  // JSON.parse throws the same class, but not from within one of Node.js's loaders.
  const frames = String(error.stack).split('\n')
  return frames.find((line) => /^ +at /.test(line))?.includes('node:internal/modules/') ?? false
}

/** A program may keep its data in a module, which is then missing because of a fault or a bug. */
function isOwnData({ message, requireStack }: NodeError, directory: string): boolean {
  // oxlint-disable-next-line error-text/no-matching -- Only the message has the path of a missing CommonJS module.
  const [, path = ''] = /'(.*?)'/.exec(message) ?? []
  const [importer] = Array.isArray(requireStack) ? requireStack : []
  return (path.startsWith('.') ? String(importer) : path).startsWith(directory)
}

function missingNameOf(error: NodeError, directory: string): string | undefined {
  const { code, address, port, hostname, path } = error
  if (code === 'ECONNREFUSED') return String(port)
  if (code === 'ENETUNREACH') return `${String(address)}:${String(port)}`
  if (code === 'ENOTFOUND') return String(hostname)
  return code === 'ENOENT' && typeof path === 'string' ? topName(directory, path) : undefined
}

function textOf(thrown: unknown, errors: readonly NodeError[]): string {
  const [error] = errors
  if (!error) return oneLine(process.getBuiltinModule('node:util').format(thrown))
  const hasCode = typeof error.code === 'string' && error.code.startsWith('ERR_')
  const name = hasCode ? `${error.name} [${error.code}]` : error.name
  // After a missing module, Node.js lists the files that have required it.
  const lines = String(error.message).split('\n', error.requireStack ? 1 : undefined)
  // `fetch` names the address only in the cause of its error.
  const call = errors.find((one) => 'syscall' in one)
  const cause = call && call !== error ? `: ${call.message}` : ''
  return oneLine(`${name}: ${lines.join(' ')}${cause}`)
}
