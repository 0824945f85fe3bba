import { createRequire } from 'node:module'
import { initSync, parse } from 'cjs-module-lexer'
import type { Compilation, Source } from './sources.ts'

/**
 * The names that an ES module can import from a CommonJS file. Node.js finds them with the same lexer, but would look
 * for them in the TypeScript source.
 * @param codes the compiled files, by path
 */
export function exportNamesOf(
  { inputs }: Compilation,
  sources: ReadonlyMap<string, Source>,
  codes: ReadonlyMap<string, string | undefined>,
  path: string,
): string[] {
  initSync()
  const names = new Set<string>()
  const paths = new Set([path])
  for (const one of paths) {
    const { exports, reexports } = exportsIn(codes.get(one) ?? inputs.readFile(one) ?? '')
    for (const name of exports) names.add(name)
    for (const specifier of reexports) {
      const target = sources.get(one)?.targets.get(specifier)?.path ?? requiredBy(one, specifier)
      if (target !== undefined) paths.add(inputs.realpath(target))
    }
  }
  return [...names].filter((name) => name !== 'default')
}

function exportsIn(code: string): ReturnType<typeof parse> {
  try {
    return parse(code)
  } catch {
    // It is an ES module, or Node.js will report its error.
    return { exports: [], reexports: [] }
  }
}

function requiredBy(path: string, specifier: string): string | undefined {
  try {
    return createRequire(path).resolve(specifier)
  } catch {
    return undefined
  }
}
