import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { entryPointsOf } from '../entry-points.js'
import {
  byCodeUnits,
  type Declaration,
  DeclarationFile,
  type Reference,
} from './declaration-file.ts'

/** The packages of which the installed library is made. */
const packages = ['core', 'cluster', 'bitcoin', 'engines']

/** The public API of the checkout at `root`, as `apiText` writes it. */
export function publicApiOf(root: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-api-'))
  try {
    const tsc = join(root, 'node_modules/typescript/bin/tsc')
    const project = join(root, 'packages/cli/tsconfig.library.json')
    const flags = ['-p', project, '--outDir', folder, '--removeComments', '--noCheck']
    const { status, stdout } = spawnSync(process.execPath, [tsc, ...flags], { encoding: 'utf8' })
    if (status !== 0) throw new Error(`tsc could not emit the declarations:\n${stdout}`)
    return apiText(new Map(packages.flatMap((name) => entriesOf(root, name, folder))))
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/** The entry points of a package: each specifier, and its declaration file in `folder`. */
function entriesOf(root: string, name: string, folder: string): [string, string][] {
  return entryPointsOf(join(root, 'packages', name)).map(({ path, source }) => [
    `@quorate/${name}${path.slice(1)}`,
    declarationPath(join(folder, name, source)),
  ])
}

function declarationPath(source: string): string {
  return source.replace(/\.[jt]s$/, '.d.ts')
}

/**
 * The names that each entry exports, followed by every declaration that a user can reach from them,
 * whether it is exported or only the type of a public member. Both are sorted by name.
 * @param entries the declaration file of each specifier that users import
 */
export function apiText(entries: ReadonlyMap<string, string>): string {
  const graph = new DeclarationGraph(entries)
  const modules = [...entries].map(([specifier, path]) => {
    const names = graph.reachExports(path).map((name) => `    ${name}\n`)
    return `module '${specifier}' {\n${names.join('')}}`
  })
  const declarations = [...graph.reached]
    .sort((left, right) => byCodeUnits(left.name, right.name) || byCodeUnits(left.text, right.text))
    .map(({ text }) => text)
  return `${[...modules.sort(), ...declarations].join('\n')}\n`
}

/** Follows references from one declaration file to the next. */
class DeclarationGraph {
  readonly reached = new Set<Declaration>()
  readonly #entries: ReadonlyMap<string, string>
  readonly #files = new Map<string, DeclarationFile>()

  constructor(entries: ReadonlyMap<string, string>) {
    this.#entries = entries
  }

  /** Reaches all that a file exports, and returns the exported names. */
  reachExports(path: string): string[] {
    const exports = [...this.#exportsOf(path)].sort(([left], [right]) => byCodeUnits(left, right))
    return exports.map(([name, { owner, reference, isType }]) => {
      this.#reach(owner, reference)
      return isType ? `type ${name}` : name
    })
  }

  #reach(path: string, { specifier, name }: Reference): void {
    if (specifier !== undefined) {
      const target = this.#resolve(path, specifier)
      if (target === undefined) return
      if (name === '*') return void this.reachExports(target)
      const exported = this.#exportsOf(target).get(name)
      if (!exported) throw new Error(`${target} does not export ${name}`)
      return this.#reach(exported.owner, exported.reference)
    }
    const { imports, declarations } = this.#fileAt(path)
    const imported = imports.get(name)
    if (imported) return this.#reach(path, imported)
    for (const declaration of declarations) {
      if (declaration.name !== name || this.reached.has(declaration)) continue
      this.reached.add(declaration)
      for (const reference of declaration.references) this.#reach(path, reference)
    }
  }

  #exportsOf(path: string): Map<string, Export> {
    const { exports, exportsAllOf } = this.#fileAt(path)
    const inherited = exportsAllOf.flatMap((specifier) => {
      const target = this.#resolve(path, specifier)
      return target === undefined ? [] : [...this.#exportsOf(target)]
    })
    const all = new Map(inherited)
    for (const [name, reference] of exports)
      all.set(name, { owner: path, reference, isType: reference.isType ?? false })
    return all
  }

  /** Undefined for a module of Node.js or of another project. */
  #resolve(path: string, specifier: string): string | undefined {
    if (specifier.startsWith('.')) return declarationPath(join(dirname(path), specifier))
    // Our packages also import each other's files that are not entry points.
    const [, name = '', file] = /^(@quorate\/\w+)\/(.+)/.exec(specifier) ?? []
    const index = this.#entries.get(name)
    return this.#entries.get(specifier) ?? (index && join(dirname(index), `${file}.d.ts`))
  }

  #fileAt(path: string): DeclarationFile {
    const file = this.#files.get(path) ?? new DeclarationFile(path, readFileSync(path, 'utf8'))
    this.#files.set(path, file)
    return file
  }
}

interface Export {
  /** The file in which `reference` stands. */
  readonly owner: string
  readonly reference: Reference
  readonly isType: boolean
}
