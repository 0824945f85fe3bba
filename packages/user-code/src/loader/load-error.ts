// oxlint-disable error-text/no-matching -- other people's wordings only choose the advice and the location that is shown

import { basename } from 'node:path'
import { isError } from '@quorate/primitives/realms'
import { UsageError } from '@quorate/primitives/usage-error'
import { thrownText } from '@quorate/protocol-api'

/** What to do about errors whose own message does not say. */
const advice: readonly (readonly [RegExp, string])[] = [
  [/\.json' does not provide an export/, 'Import a JSON file by its default export'],
  [
    /Named export .* not found|does not provide an export/,
    "Check the name. Import a type with 'import type', and a CommonJS package by its default export",
  ],
  [/Package subpath .* is not defined/, "Check the name against the package's entry points"],
  [
    /Cannot find (package|module) '[@~#]\//,
    "Check the alias against 'paths' in the nearest tsconfig.json",
  ],
  [
    /Cannot find module '[^']*node_modules/,
    'If the package is part of your workspace, build it first',
  ],
  [/Cannot find module '([./]|\w:)/, 'Check the path'],
  [
    /^ModuleNotFoundError/,
    'Check the name, and install the package. If it is in a virtual environment, activate that first',
  ],
  [/Cannot find (package|module) '/, 'Check the name, and install the package in your project'],
  [
    /\b(require|module|exports|__dirname|__filename) is not defined/,
    'The file is an ES module: use import.meta or createRequire, or name it .cts',
  ],
  [
    /ERR_REQUIRE_ASYNC_MODULE|require\(\) cannot be used on an ESM graph/,
    'Load that module with import(), or set "type": "module" in package.json',
  ],
  [
    /is not supported in Jest/,
    'Load Quorate with require, or with createRequire(import.meta.url) in an ES module',
  ],
  [/^(Compile|Syntax|Indentation)Error/, 'Correct the syntax'],
]

export function adviceFor(reason: string): string | undefined {
  return advice.find(([pattern]) => pattern.test(reason))?.[1]
}

/** Why a user's file could not be loaded, with the location and the way forward if they are known. */
export function loadErrorText(error: unknown): string {
  if (error instanceof UsageError) return error.message
  if (!isError(error)) return thrownText(error)
  // A file with a syntax error never runs, so Node.js names the location ahead of the stack.
  const [, location] = /^(\S+:\d+)\n/.exec(error.stack ?? '') ?? []
  const reason =
    error.name === 'SyntaxError' && location !== undefined
      ? `${error.message.trimEnd()}, at ${basename(location.replace(/\?.*:/, ':'))}`
      : thrownText(error).replace(/\nRequire stack:(\n- .*?(?=, at |$))+/m, '')
  const wayForward = adviceFor(reason)
  const text = `${error.name}: ${reason}${wayForward ? `. ${wayForward}` : ''}`
  return text.replace(/\?quorate=\d+/g, '').replace(/\s*\n\s*/g, ' ')
}
