/** For each of the user's files, by its path from the working directory: the lines that never ran, in order. */
export type LinesNeverRun = { readonly [file: string]: readonly number[] }

export const linesNeverRunShape = {
  type: 'object',
  additionalProperties: { type: 'array', items: { type: 'integer', minimum: 1 } },
} as const

/** The lines that ran in neither of two threads or periods. A file that only one of them has keeps its lines. */
export function mergeLinesNeverRun(left: LinesNeverRun, right: LinesNeverRun): LinesNeverRun {
  const files = Object.entries({ ...left, ...right }).sort(([a], [b]) => (a < b ? -1 : 1))
  return Object.fromEntries(
    files.map(([file, lines]) => [
      file,
      lines.filter((line) => left[file]?.includes(line) ?? true),
    ]),
  )
}

/** One text for each file that has such lines: `vr.ts: 61-63, 88`. */
export function linesNeverRunText(linesNeverRun: LinesNeverRun): string[] {
  return Object.entries(linesNeverRun)
    .filter(([, lines]) => lines.length > 0)
    .map(([file, lines]) => {
      const firsts = lines.filter((line, i) => lines[i - 1] !== line - 1)
      const lasts = lines.filter((line, i) => lines[i + 1] !== line + 1)
      const ranges = firsts.map((first, i) => (first === lasts[i] ? first : `${first}-${lasts[i]}`))
      return `${file}: ${ranges.join(', ')}`
    })
}
