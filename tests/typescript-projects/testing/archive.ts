/**
 * Reads the projects. Each project is a text archive like Go's txtar: a description, settings, and then the files.
 *
 * These are the settings, each on a line such as `@compiler 6`:
 *
 * - `@compiler`: the major version of TypeScript that the project uses (default: 7)
 * - `@build`: the arguments of `tsc` (default: none)
 * - `@install`: the real packages in the project's node_modules, besides `@types/node`
 * - `@programs`: the archives in ../programs whose files also belong to the project
 * - `@folder`: the name of the project's folder (default: project)
 *
 * A line `-- PATH --` begins a file, and a line `-- PATH -> TARGET --` is a symbolic link. If PATH begins with
 * `reference:`, the entry is added only to the compiled copy, after `tsc` has run. Such entries do the work that `tsc`
 * leaves to other tools, such as resolving `paths` at run time.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'

export interface Entry {
  readonly path: string
  readonly text: string
  readonly linkTarget: string | undefined
  readonly isReferenceOnly: boolean
}

export interface Project {
  readonly name: string
  readonly compiler: string
  readonly buildArguments: readonly string[]
  readonly packages: readonly string[]
  readonly folderName: string
  readonly entries: readonly Entry[]
}

export function readProjects(): Project[] {
  return readdirSync(join(import.meta.dirname, 'projects')).map((file) =>
    readProject(basename(file, '.txtar')),
  )
}

/** The paths of the project's programs of one kind. */
export function programsOf(project: Project, kind: 'main' | 'crash' | 'system'): string[] {
  const pattern = new RegExp(`\\.${kind}\\.[cm]?[jt]sx?$`)
  return project.entries.map(({ path }) => path).filter((path) => pattern.test(path))
}

function readProject(name: string): Project {
  const { header, entries } = readArchive('projects', name)
  const setting = (key: string) => new RegExp(`^@${key} (.*)$`, 'm').exec(header)?.[1]
  const words = (key: string) => setting(key)?.split(' ') ?? []
  const shared = words('programs').flatMap((other) => readArchive('programs', other).entries)
  return {
    name,
    compiler: setting('compiler') ?? '7',
    buildArguments: words('build'),
    packages: ['@types/node', ...words('install')],
    folderName: setting('folder') ?? 'project',
    entries: [...entries, ...shared],
  }
}

function readArchive(folder: string, name: string): { header: string; entries: Entry[] } {
  const archive = readFileSync(join(import.meta.dirname, folder, `${name}.txtar`), 'utf8')
  const [header = '', ...sections] = archive.split(/^(?=-- .+ --$)/m)
  return { header, entries: sections.map(parseEntry) }
}

function parseEntry(section: string): Entry {
  const [marker, reference, path = '', linkTarget] =
    /^-- (reference:)?(.+?)(?: -> (.+))? --\r?\n/.exec(section) ?? []
  if (marker === undefined) throw new Error(`A file's marker must end with a newline: ${section}`)
  const text = section.slice(marker.length)
  return { path, text, linkTarget, isReferenceOnly: reference !== undefined }
}
