/** The tag that moves single tests of a slow file to the long tier. */
import { readFileSync } from 'node:fs'

export const longTag = 'long'

/**
 * Vitest learns a file's tags only by loading it, which would take minutes for all slow files. So this reads the text.
 * CI fails if it meets a tagged test in a file that this does not recognise, since no tier would run that test.
 */
export function hasTaggedTests(slowFile: string): boolean {
  return /\btags: \[?['"]long['"]|\blongUnless\(/.test(readFileSync(slowFile, 'utf8'))
}
