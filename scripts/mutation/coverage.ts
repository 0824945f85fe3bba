import type { Profiler } from 'node:inspector'
import type { SourceFile } from './source-files.ts'

export interface Branch {
  readonly path: string
  readonly line: number
  readonly text: string
}

/** The stretches of a file that were never executed. */
export function unreachedBranches(
  { path, text }: SourceFile,
  functions: readonly Profiler.FunctionCoverage[],
): Branch[] {
  // By character. V8 lists a range before the ranges nested in it, so later ranges override earlier ones.
  const coverage = new Uint8Array(text.length)
  for (const { startOffset, endOffset, count } of functions.flatMap(({ ranges }) => ranges)) {
    coverage.fill(count > 0 ? 1 : 0, startOffset, endOffset)
  }
  const branches: Branch[] = []
  for (let start = coverage.indexOf(0); start !== -1; ) {
    const next = coverage.indexOf(1, start)
    const code = text.slice(start, next === -1 ? undefined : next)
    // V8 also reports the empty space after a `return`.
    if (/\w/.test(code.replace(/\/\/.*|\/\*[\s\S]*?\*\//g, ''))) {
      branches.push({
        path,
        line: text.slice(0, start + code.search(/\S/)).split('\n').length,
        text: code.trim(),
      })
    }
    start = next === -1 ? -1 : coverage.indexOf(0, next)
  }
  return branches
}
