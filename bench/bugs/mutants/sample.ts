import { mkdirSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { type Mutant, mutantsOf, sampleOf } from '../../../scripts/mutation/mutants.ts'
import { leftOut } from './left-out.ts'
import { bugsFolder, type Subject } from './subjects.ts'

export interface DrawnMutant extends Mutant {
  readonly subject: Subject
  /** The subject's source with the change. */
  readonly text: string
}

/** Node.js runs no TypeScript below `node_modules`, so the files cannot be in its cache. */
export const mutantsFolder = relative('.', join(bugsFolder, '../dist/mutants'))

/** Draws from the mutants of all these subjects, so a subject's share follows from its size. */
export async function drawMutants(
  subjects: readonly Subject[],
  count: number,
  seed: number,
): Promise<DrawnMutant[]> {
  return sampleOf(await mutantsOf(subjects, [leftOut]), count, seed).map((mutant) => {
    const subject = subjects.find(({ path }) => path === mutant.path) as Subject
    const { start, end, replacement } = mutant
    const text = subject.text.slice(0, start) + replacement + subject.text.slice(end)
    return { ...mutant, subject, text }
  })
}

/** Returns the file's path. It is kept, so that a mutant can be checked by hand. */
export function writeMutant({ subject, id, text }: DrawnMutant): string {
  const file = `./${join(mutantsFolder, `${subject.name}-${id}.ts`)}`
  mkdirSync(mutantsFolder, { recursive: true })
  writeFileSync(file, text)
  return file
}
