import { basename } from 'node:path'
import type { Branch } from './coverage.ts'
import type { MutantResult } from './mutant-worker.ts'
import type { Mutant } from './mutants.ts'

export type TestedMutant = Mutant & MutantResult

export interface MutationReport {
  readonly protocol: string
  readonly seed: number
  /** How many mutants the sample was drawn from. */
  readonly population: number
  readonly mutants: readonly TestedMutant[]
  /** Undefined if only some mutants were asked for. */
  readonly unreached: readonly Branch[] | undefined
}

const maxExcerptLength = 70

export function reportText({
  protocol,
  seed,
  population,
  mutants,
  unreached,
}: MutationReport): string {
  const survivors = mutants.filter(
    ({ status }) => status === 'survived' || status === 'not reached',
  )
  const count = (outcome: string) => mutants.filter((one) => outcomeOf(one) === outcome).length
  const detected = mutants.length - survivors.length
  return [
    `Survivors (${survivors.length})`,
    ...survivors.map((mutant) => `  ${mutantText(mutant)}`),
    '',
    ...(unreached ? branchLines(unreached) : []),
    `${protocol}: ${detected} of ${mutants.length} mutants detected (${Math.round((100 * detected) / mutants.length)}%), ` +
      `drawn from ${population} with seed ${seed}`,
    ...[...new Set(mutants.map(outcomeOf))]
      .sort()
      .map((outcome) => `  ${outcome}: ${count(outcome)}`),
    '',
  ].join('\n')
}

function branchLines(unreached: readonly Branch[]): string[] {
  return [
    `Branches that neither search reaches (${unreached.length})`,
    ...unreached.map(({ path, line, text }) => `  ${basename(path)}:${line}  ${excerpt(text)}`),
    '',
  ]
}

export function mutantText(mutant: TestedMutant): string {
  const { id, path, line, original, replacement } = mutant
  const change = `${excerpt(original)}  →  ${excerpt(replacement)}`
  return `${id}  ${basename(path)}:${line}  ${change}  (${outcomeOf(mutant)})`
}

function outcomeOf(result: MutantResult): string {
  switch (result.status) {
    case 'killed':
      return `killed by ${result.by}`
    case 'survived':
      return `survived with ${result.differs ? 'different' : 'the same'} behaviour`
    case 'crashed':
    case 'not reached':
      return result.status
  }
}

function excerpt(code: string): string {
  const line = code.replace(/\s+/g, ' ')
  return line.length > maxExcerptLength ? `${line.slice(0, maxExcerptLength - 1)}…` : line
}
