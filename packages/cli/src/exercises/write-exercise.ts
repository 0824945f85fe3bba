import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { plainReason } from '@quorate/primitives/error-text'
import { UsageError } from '@quorate/primitives/usage-error'

export const exerciseNames = ['paxos', 'raft'] as const

export type ExerciseName = (typeof exerciseNames)[number]

/** Creates a folder with an exercise's README, skeleton and stages. */
export function writeExercise(folder: string, exercise: ExerciseName): void {
  if (existsSync(folder)) throw new UsageError(`${folder} exists already: choose another name`)
  try {
    mkdirSync(folder)
  } catch (error) {
    throw new UsageError(`cannot create the folder ${folder}: ${plainReason(error)}`)
  }
  copyTemplates(new URL(`./exercise-templates/${exercise}/`, import.meta.url), folder)
  // The files are ES modules, whatever a package.json further up says.
  writeFileSync(join(folder, 'package.json'), '{ "private": true, "type": "module" }\n')
}

function copyTemplates(templates: URL, folder: string): void {
  for (const entry of readdirSync(templates, { withFileTypes: true })) {
    const target = join(folder, entry.name)
    if (entry.isDirectory()) {
      mkdirSync(target)
      copyTemplates(new URL(`${entry.name}/`, templates), target)
      continue
    }
    const text = readFileSync(new URL(entry.name, templates), 'utf8')
    // Our compiler settings require an underscore before each unused parameter of a skeleton.
    writeFileSync(target, text.replaceAll(/\b_(?=[a-z]+: )/g, ''))
  }
}
