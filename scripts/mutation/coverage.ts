import type { Profiler } from 'node:inspector'
import { lineAt, type SourceFile } from './source-files.ts'

/** For each character of a file, 1 if it was executed. */
export type Coverage = Uint8Array

/** V8 lists a range before the ranges nested in it, so later ranges override earlier ones. */
export function coverageOf(
  length: number,
  functions: readonly Profiler.FunctionCoverage[],
): Coverage {
  const coverage = new Uint8Array(length)
  for (const { startOffset, endOffset, count } of functions.flatMap(({ ranges }) => ranges)) {
    coverage.fill(count > 0 ? 1 : 0, startOffset, endOffset)
  }
  return coverage
}

export interface Branch {
  readonly path: string
  readonly line: number
  readonly text: string
}

/** The stretches of code that were never executed. */
export function unreachedBranches({ path, text }: SourceFile, coverage: Coverage): Branch[] {
  const branches: Branch[] = []
  for (let start = coverage.indexOf(0); start !== -1; ) {
    const next = coverage.indexOf(1, start)
    const code = text.slice(start, next === -1 ? undefined : next)
    // V8 also reports the empty space after a `return`.
    if (/\w/.test(code.replace(/\/\/.*|\/\*[\s\S]*?\*\//g, ''))) {
      branches.push({ path, line: lineAt(text, start + code.search(/\S/)), text: code.trim() })
    }
    start = next === -1 ? -1 : coverage.indexOf(0, next)
  }
  return branches
}
