/**
 * Node.js never loads a URL twice. So each version of a user's file is loaded as a copy with a query of its own, and
 * the loader's hooks pass that query on to everything that the file imports.
 */
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import type { ResolveFnOutput } from 'node:module'
import { fileURLToPath } from 'node:url'
import { isLibraryFile } from './library-name.ts'

/** Ends the query of a further copy, which is loaded after V8 has begun to collect coverage. */
export const coveredQuery = '&covered'

export interface Import {
  readonly query: string
  readonly parent: string
  readonly specifier: string
  readonly path: string
  /** Taken before Node.js reads the file, so that an edit in between is noticed. */
  readonly hash: string
}

/** The query of the copy that a module belongs to, if any. */
export function copyQuery(url: string): string | undefined {
  return /(?<=[?&])quorate=\d+/.exec(url)?.[0]
}

/** Redirects a copy's import to a copy, and reports it. */
export function copyOf(
  resolved: ResolveFnOutput,
  specifier: string,
  parent: string,
  report: (found: Import) => void,
): ResolveFnOutput {
  const query = copyQuery(parent)
  const url = new URL(resolved.url)
  if (!query || url.protocol !== 'file:' || isLibraryFile(url)) return resolved
  const path = fileURLToPath(url)
  report({ query, parent, specifier, path, hash: fileHash(path) })
  // A further copy of a file gets further copies of the user's own files, but shares the packages.
  const further = specifier.startsWith('.')
    ? parent.slice(parent.indexOf(query) + query.length)
    : ''
  if (!url.search.includes(query)) url.search += `${url.search && '&'}${query}${further}`
  return { ...resolved, url: url.href }
}

/** Empty for a file that cannot be read. */
export function fileHash(path: string): string {
  try {
    return createHash('sha256').update(readFileSync(path)).digest('hex')
  } catch {
    return ''
  }
}
