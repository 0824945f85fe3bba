import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { writeDeclarations } from '../declarations.js'
import { entryPoints } from '../entry-points.js'
import {
  byCodeUnits,
  type Declaration,
  DeclarationFile,
  type Reference,
} from './declaration-file.ts'

/** The public API of this checkout, as `apiText` writes it. */
export function publicApi(): string {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-api-'))
  try {
    writeDeclarations(folder, ['--removeComments'])
    const entries = entryPoints.map(
      ({ specifier, source }) => [specifier, declarationPath(join(folder, source))] as const,
    )
    return apiText(new Map(entries))
  } finally {
    rmSync(folder, { recursive: true })
  }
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
  const graph = new DeclarationGraph()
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
  readonly #files = new Map<string, DeclarationFile>()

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
    return specifier.startsWith('.') ? declarationPath(join(dirname(path), specifier)) : undefined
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
