// Node.js finds the named exports of a CommonJS module by scanning its text, and misses many of its properties.
// The fast path must find the same names, so it uses the same lexer. That needs the option `--expose-internals`.

import { createRequire } from 'node:module'
import { extname, isAbsolute } from 'node:path'
import { cached, importedSource } from './module-sources.ts'

type Lexer = (code: string) => [names: Iterable<string>, forwardedModules: Iterable<string>]

const lexer = lexerOfNode()
const alwaysExported = [
  'default',
  ...(Number.parseInt(process.versions.node, 10) >= 23 ? ['module.exports'] : []),
]
const namesByPath = new Map<string, Set<string>>()

/** The names that an import of this CommonJS file has. */
export function exportNamesOf(path: string): string[] {
  return [...new Set([...alwaysExported, ...scannedNames(path)])]
}

/** The value of an export, once the module has run. */
export function exportedValue(exports: unknown, name: string): unknown {
  if (alwaysExported.includes(name)) return exports
  return Object.hasOwn(Object(exports), name) ? Object(exports)[name] : undefined
}

function scannedNames(path: string): Set<string> {
  return cached(namesByPath, path, () => {
    const [own, forwardedModules] = lexer(importedSource(path).code)
    const names = new Set(own)
    // Modules may forward each other's exports in a cycle.
    namesByPath.set(path, names)
    for (const specifier of forwardedModules) {
      const forwarded = resolvedFile(specifier, path)
      for (const name of forwarded === undefined ? [] : scannedNames(forwarded)) names.add(name)
    }
    return names
  })
}

function resolvedFile(specifier: string, parentPath: string): string | undefined {
  try {
    const path = createRequire(parentPath).resolve(specifier)
    return isAbsolute(path) && !['.json', '.node'].includes(extname(path)) ? path : undefined
  } catch {
    return undefined
  }
}

/** Older versions of Node.js have a lexer in JavaScript, and newer ones have a native one. */
function lexerOfNode(): Lexer {
  const requireInternal = createRequire(import.meta.url)
  try {
    return requireInternal('internal/test/binding').internalBinding('cjs_lexer').parse
  } catch {
    const { parse } = requireInternal('internal/deps/cjs-module-lexer/lexer')
    return (code) => {
      const { exports, reexports } = parse(code)
      return [exports, reexports]
    }
  }
}
