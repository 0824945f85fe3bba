import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Entry, Project } from './archive.ts'

const root = join(import.meta.dirname, '../../..')

/** The folder of a package that the repository has installed. */
export function packageFolder(project: Project, name: string): string {
  const needsOlderVersion = name === 'typescript' && project.compiler === '6'
  return join(root, needsOlderVersion ? 'scripts/reference' : '', 'node_modules', name)
}

/** Writes the project as its author has it before a build, and returns its folder. */
export function unpack(project: Project, parent: string): string {
  const folder = join(parent, project.folderName)
  for (const entry of project.entries) if (!entry.isReferenceOnly) writeEntry(folder, entry)
  for (const name of project.packages) {
    const linkTarget = packageFolder(project, name)
    writeEntry(folder, { path: `node_modules/${name}`, text: '', linkTarget })
  }
  return folder
}

export function writeEntry(folder: string, entry: Omit<Entry, 'isReferenceOnly'>): void {
  const file = join(folder, entry.path)
  mkdirSync(dirname(file), { recursive: true })
  rmSync(file, { force: true })
  if (entry.linkTarget === undefined) writeFileSync(file, entry.text)
  else symlinkSync(entry.linkTarget, file)
}
