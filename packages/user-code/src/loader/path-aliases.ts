/** The aliases of a `tsconfig.json`, for the specifiers that TypeScript does not resolve. */
import { isBuiltin } from 'node:module'
import { isAbsolute } from 'node:path'
import type { PathAliases } from './build-types.ts'
import { completedFile, isRelative } from './complete-specifier.ts'
import { isTypeScript } from './file-kinds.ts'

/** The entry of `paths` that applies: an exact pattern, or else the one with the longest prefix. */
export function aliasOf(
  specifier: string,
  { paths }: PathAliases,
): { readonly pattern: string; readonly locations: readonly string[] } | undefined {
  const matches = Object.entries(paths).flatMap(([pattern, locations]) => {
    const [start = '', end] = pattern.split('*')
    if (end === undefined)
      return specifier === start ? { pattern, locations, rank: Number.MAX_SAFE_INTEGER } : []
    const rest = specifier.slice(start.length)
    if (!specifier.startsWith(start) || !rest.endsWith(end)) return []
    const middle = rest.slice(0, rest.length - end.length)
    const filled = locations.map((location) => location.replace('*', () => middle))
    return { pattern, locations: filled, rank: start.length }
  })
  return matches.toSorted((a, b) => b.rank - a.rank)[0]
}

/** The file that a specifier stands for, if it is an alias. */
export function aliasedFile(specifier: string, aliases: PathAliases): string | undefined {
  const isPath = isRelative(specifier) || isAbsolute(specifier) || specifier.startsWith('file:')
  if (isPath || isBuiltin(specifier)) return undefined
  const aliased = aliasOf(specifier, aliases)?.locations.map(completedFile).find(Boolean)
  if (aliased || aliases.baseUrl === undefined) return aliased
  const belowBase = completedFile(`${aliases.baseUrl}/${specifier}`)
  return belowBase && isTypeScript(belowBase) ? belowBase : undefined
}
