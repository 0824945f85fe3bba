import { hash } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import { type File, Instrumenter, type InstrumentResult } from '@stryker-mutator/instrumenter'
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

/** A rule that keeps a part of the syntax tree from being mutated. */
export type Ignorer = Parameters<Instrumenter['instrument']>[1]['ignorers'][number]

function instrument(files: readonly File[], ignorers: Ignorer[] = []): Promise<InstrumentResult> {
  const silent = new Proxy({}, { get: () => () => false })
  const instrumenter = new Instrumenter(silent as ConstructorParameters<typeof Instrumenter>[0])
  return instrumenter.instrument(files, { plugins: null, excludedMutations, ignorers })
}

/** Every mutant of the files, as Stryker generates them. */
export async function mutantsOf(
  files: readonly SourceFile[],
  ignorers: Ignorer[] = [],
): Promise<Mutant[]> {
  const all: Mutant[] = []
  for (const { path, text } of files) {
    const { mutants } = await instrument([{ name: path, content: text, mutate: true }], ignorers)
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

/** A protocol's source with counters where some mutants would be. */
export interface InstrumentedSource {
  readonly files: readonly SourceFile[]
  /** The ids of the mutants at each counter. */
  readonly mutantsByCounter: ReadonlyMap<string, readonly string[]>
}

/** Only these mutants get counters, since counters everywhere would slow the searches severalfold. */
export async function withCounters(
  files: readonly SourceFile[],
  mutants: readonly Mutant[],
): Promise<InstrumentedSource> {
  const located = files.flatMap(({ path, text }) => {
    const positionOf = (offset: number) => {
      const lines = text.slice(0, offset).split('\n')
      return { line: lines.length - 1, column: (lines.at(-1) as string).length }
    }
    return mutants
      .filter((mutant) => mutant.path === path)
      .map(({ id, start, end }) => ({
        id,
        path,
        location: { start: positionOf(start), end: positionOf(end) },
      }))
  })
  const result = await instrument(
    files.map(({ path, text }) => ({
      name: path,
      content: text,
      mutate: located.filter((one) => one.path === path).map(({ location }) => location),
    })),
  )
  const idsAt = (path: string, location: object) =>
    located
      .filter((one) => one.path === path && isDeepStrictEqual(one.location, location))
      .map(({ id }) => id)
  return {
    files: result.files.map(({ name, content }) => ({ path: name, text: content })),
    mutantsByCounter: new Map(
      result.mutants.map(({ id, fileName, location }) => [id, idsAt(fileName, location)]),
    ),
  }
}
