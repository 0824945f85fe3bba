/** A few lines of a protocol's source. */
export interface Excerpt {
  /** Relative to `packages/protocols/src`. */
  readonly file: string
  readonly lines: readonly string[]
}

/**
 * Quotes a function or a method. A fragment narrows that to the statement which contains it, or, if it is in a
 * comment, to the lines up to the next empty one. The site's build replaces each call with its result
 * (`site/source-excerpts.ts`), so the arguments must be string literals. Outside a build, there are no lines.
 */
export function excerpt(file: string, _functionName: string, _fragment?: string): Excerpt {
  return { file, lines: [] }
}
