/**
 * The paths of the extra files that `quorate lab` serves. They are relative to the page, and an address can
 * refer to them: `#file=opened/run.trace`.
 */

/**
 * The path of a trace, a counterexample or a scenario, which the page opens as if it had been dropped on
 * it. Characters that would need escaping in a URL are replaced.
 */
export function openedPath(name: string): string {
  return `opened/${name.replace(/[^\w.-]+/g, '-')}`
}

/**
 * The path of a user's protocol. A scenario or an address refers to it by its file name:
 * `#protocol=./my-protocol.ts&nodes=5`.
 */
export function userProtocolPath(file: string): string {
  return `own/${encodeURIComponent(file)}`
}

/** The path of a text that says why a user's protocol cannot be loaded. It is empty if the server sees no reason. */
export function loadErrorPath(file: string): string {
  return `own/error/${encodeURIComponent(file)}.txt`
}

/** Whether a path is in one of the two folders that have the user's files. */
export function isUserPath(path: string): boolean {
  return /^(opened|own)\//.test(path)
}

/** An import cannot send a header, so the path of a module carries the page token. */
export function withTokenPrefix(path: string, token: string | undefined): string {
  return token === undefined ? path : `token/${encodeURIComponent(token)}/${path}`
}

export function splitTokenPrefix(fullPath: string): { path: string; token: string | undefined } {
  const [, token, path = fullPath] = /^token\/([^/]*)\/(.*)$/s.exec(fullPath) ?? []
  return { path, token }
}

/** The entry points of `quorate` that a user's protocol can import in the browser. */
export const libraryParts = ['', '/checkers', '/machines', '/protocols'] as const

export type LibraryPart = (typeof libraryParts)[number]

/** The address setting of a file that the user has opened from disk. Its value is only the file's name. */
export const localFileSetting = 'opened'

/** The address setting that opens a served recording, instead of a file that the page must check itself. */
// oxlint-disable-next-line vocabulary/no-retired-words -- an address
export const recordingSetting = 'film'
