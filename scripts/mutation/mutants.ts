import { hash } from 'node:crypto'
import { Instrumenter } from '@stryker-mutator/instrumenter'
import type { SourceFile } from './source-files.ts'

/** One mechanical change to a protocol's source. */
export interface Mutant {
  /** Derived from the change and its line's text, so it survives edits elsewhere in the file. */
  readonly id: string
  readonly path: string
  readonly line: number
  /** Offsets of the replaced text. */
  readonly start: number
  readonly end: number
  readonly original: string
  readonly replacement: string
}

/** The type checker rejects most mutants of these kinds, and the rest change only the text of messages. */
const excludedMutations = ['ArrayDeclaration', 'ObjectLiteral', 'OptionalChaining', 'StringLiteral']

/** Every mutant of the files, as Stryker generates them. */
export async function mutantsOf(files: readonly SourceFile[]): Promise<Mutant[]> {
  const silent = new Proxy({}, { get: () => () => false })
  const instrumenter = new Instrumenter(silent as ConstructorParameters<typeof Instrumenter>[0])
  const all: Mutant[] = []
  for (const { path, text } of files) {
    const { mutants } = await instrumenter.instrument(
      [{ name: path, content: text, mutate: true }],
      { plugins: null, excludedMutations, ignorers: [] },
    )
    const lines = text.split('\n')
    const offsetOf = ({ line, column }: { line: number; column: number }) =>
      lines.slice(0, line).reduce((sum, { length }) => sum + length + 1, column)
    const occurrences = new Map<string, number>()
    for (const { location, mutatorName, replacement, status } of mutants) {
      if (status === 'Ignored') continue
      const [start, end] = [offsetOf(location.start), offsetOf(location.end)]
      const original = text.slice(start, end)
      const key = JSON.stringify([path, lines[location.start.line], original, replacement])
      occurrences.set(key, (occurrences.get(key) ?? 0) + 1)
      all.push({
        id: hash('sha256', `${key}${occurrences.get(key)}`).slice(0, 8),
        path,
        line: location.start.line + 1,
        start,
        end,
        original,
        // Stryker prints the replacement without its context, and `||` binds less tightly than `&&`.
        replacement: mutatorName === 'LogicalOperator' ? `(${replacement})` : replacement,
      })
    }
  }
  return all
}

/** A seeded sample, in source order. Each mutant is ranked on its own, so an edit changes little of the sample. */
export function sampleOf(mutants: readonly Mutant[], count: number, seed: number): Mutant[] {
  const ranks = mutants.map(({ id }) => hash('sha256', `${seed} ${id}`))
  const chosen = new Set(ranks.toSorted().slice(0, count))
  return mutants.filter((_, index) => chosen.has(ranks[index] as string))
}
