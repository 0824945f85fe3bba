/** What the runs of a system have shown about the user's functions. Facts can be joined in any order. */

import { relative } from 'node:path'

/** A function of the user's that has run neither in a host nor in the harness. */
export interface FunctionNeverRun {
  /** The path from the working directory. */
  readonly file: string
  readonly line: number
  readonly endLine: number
  /** Absent for an anonymous function. */
  readonly name?: string | undefined
}

/** A host that has ended without a report of its coverage. */
interface LostHost {
  readonly seed: number
  readonly host: string
}

/** A function, in terms that do not depend on how its file was compiled. */
interface FunctionLocation {
  readonly path: string
  readonly line: number
  /** Tells apart the functions that begin on one line. The last of them has the lowest rank. */
  readonly rank: number
  readonly endLine: number
  readonly name: string
}

export type CoverageFact =
  /** The function has run in some process, or has not run in some process. */
  | ({ readonly kind: 'ran' | 'did not run' } & FunctionLocation)
  | ({ readonly kind: 'lost host' } & LostHost)
  /** V8 has compiled a text that Quorate does not have, so its offsets mean nothing. */
  | { readonly kind: 'unknown text'; readonly path: string }

export interface FunctionCoverage {
  /** Only the outermost ones, in the order of their files and lines. */
  readonly functionsNeverRun: readonly FunctionNeverRun[]
  /** A function that is listed as never run may have run in one of these. */
  readonly hostsWithoutCoverage: readonly LostHost[]
  /** Files that a loader of the user's own has changed. None of their functions is listed. */
  readonly filesWithoutCoverage: readonly string[]
}

export function functionCoverageOf(facts: readonly CoverageFact[]): FunctionCoverage {
  const unknown = new Set(facts.flatMap((one) => (one.kind === 'unknown text' ? one.path : [])))
  const ran = new Set(facts.flatMap((one) => (one.kind === 'ran' ? keysOf(one) : [])))
  const locations = facts
    .flatMap((one) => (one.kind === 'did not run' ? one : []))
    .filter((one) => !unknown.has(one.path) && !keysOf(one).some((key) => ran.has(key)))
    .sort(
      (a, b) =>
        compare(a.path, b.path) || a.line - b.line || b.rank - a.rank || compare(a.name, b.name),
    )
  const lost = facts
    .flatMap((one) => (one.kind === 'lost host' ? { seed: one.seed, host: one.host } : []))
    .sort((a, b) => a.seed - b.seed || compare(a.host, b.host))
  return {
    functionsNeverRun: distinct(locations, (one) => keysOf(one)[0]).map(
      ({ path, line, endLine, name }) => ({
        file: shownPath(path),
        line,
        endLine,
        name: name || undefined,
      }),
    ),
    hostsWithoutCoverage: distinct(lost, ({ seed, host }) => `${seed} ${host}`),
    filesWithoutCoverage: [...unknown].sort().map(shownPath),
  }
}

/** Two builds of a file may give a function different ranks, or different names, so either is enough to recognize it. */
function keysOf({
  path,
  line,
  rank,
  name,
}: FunctionLocation): [byRank: string, ...byName: string[]] {
  return [`${path}:${line}#${rank}`, ...(name ? [`${path}:${line} ${name}`] : [])]
}

function distinct<Item>(items: readonly Item[], keyOf: (item: Item) => string): Item[] {
  return [...new Map(items.map((item) => [keyOf(item), item])).values()]
}

const compare = (a: string, b: string) => Number(a > b) - Number(a < b)

const shownPath = (path: string) => relative('.', path).replaceAll('\\', '/')
