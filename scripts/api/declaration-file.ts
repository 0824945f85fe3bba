import { parseSync, Visitor } from 'rolldown/utils'

type Statement = ReturnType<typeof parseSync>['program']['body'][number]

/** A name in another module, or in this one if there is no specifier. `*` stands for all its exports. */
export interface Reference {
  readonly specifier?: string
  readonly name: string
}

/** A class, interface, type, function or constant. */
export interface Declaration {
  readonly name: string
  /** Its text without private members. The members of a class or an interface are sorted by name. */
  readonly text: string
  /** Every name in that text. Those that are not declared or imported in the file mean nothing. */
  readonly references: readonly Reference[]
}

/** The declarations, imports and exports of a `.d.ts` file. */
export class DeclarationFile {
  readonly declarations: Declaration[] = []
  readonly imports = new Map<string, Reference>()
  readonly exports = new Map<string, Reference & { readonly isType?: boolean }>()
  /** The specifiers of its `export * from`. */
  readonly exportsAllOf: string[] = []
  readonly #source: string
  readonly #references: (Reference & { readonly at: number })[] = []

  constructor(path: string, source: string) {
    this.#source = source
    const { program, errors } = parseSync(path, source)
    if (errors.length > 0) throw new Error(`${path}: ${errors[0]?.message}`)
    const add = (at: number, name: string, specifier?: string) =>
      this.#references.push({ at, name, ...(specifier && { specifier }) })
    const addName = (node: { readonly start: number; readonly end: number }, specifier?: string) =>
      add(node.start, /^[\w$]*/.exec(this.#textOf(node))?.[0] ?? '', specifier)
    new Visitor({
      TSTypeReference: ({ typeName }) => addName(typeName),
      TSTypeQuery: ({ exprName }) => addName(exprName),
      TSInterfaceHeritage: ({ expression }) => addName(expression),
      TSClassImplements: ({ expression }) => addName(expression),
      ClassDeclaration: ({ superClass }) => superClass && addName(superClass),
      TSImportType: ({ qualifier, source: { value }, start }) =>
        qualifier ? addName(qualifier, value) : add(start, '*', value),
    }).visit(program)
    for (const statement of program.body) this.#read(statement)
  }

  #read(statement: Statement): void {
    if (statement.type === 'ImportDeclaration') {
      for (const one of statement.specifiers) {
        const name = one.type === 'ImportSpecifier' ? this.#textOf(one.imported) : '*'
        this.imports.set(one.local.name, { specifier: statement.source.value, name })
      }
    } else if (statement.type === 'ExportAllDeclaration') {
      const specifier = statement.source.value
      if (!statement.exported) this.exportsAllOf.push(specifier)
      else this.exports.set(this.#textOf(statement.exported), { specifier, name: '*' })
    } else if (statement.type === 'ExportNamedDeclaration') {
      const { declaration, specifiers, source } = statement
      for (const name of declaration ? this.#declare(declaration) : [])
        this.exports.set(name, { name })
      for (const { local, exported, exportKind } of specifiers) {
        this.exports.set(this.#textOf(exported), {
          name: this.#textOf(local),
          isType: exportKind === 'type' || statement.exportKind === 'type',
          ...(source && { specifier: source.value }),
        })
      }
    } else this.#declare(statement)
  }

  /** Returns the names that the statement declares. */
  #declare(statement: Statement): string[] {
    if (statement.type === 'VariableDeclaration') {
      return statement.declarations.map((one) => {
        const name = one.id.type === 'Identifier' ? one.id.name : this.#textOf(one.id)
        return this.#add(name, `${statement.kind} ${this.#textOf(one)}`, [one])
      })
    }
    if (!('id' in statement) || statement.id?.type !== 'Identifier') return []
    const { name } = statement.id
    if (statement.type !== 'ClassDeclaration' && statement.type !== 'TSInterfaceDeclaration')
      return [this.#add(name, this.#textOf(statement), [statement])]
    const head = { start: statement.start, end: statement.body.start }
    const nameOf = (member: object) => ('key' in member ? this.#textOf(member.key as Span) : '')
    const members = [...statement.body.body]
      .filter((member) => !/^(?:private |#)/.test(this.#textOf(member)))
      // The sort is stable, so overloads keep their order.
      .sort((left, right) => byCodeUnits(nameOf(left), nameOf(right)))
    const lines = members.map((member) => `    ${this.#textOf(member)}\n`)
    return [this.#add(name, `${this.#textOf(head)}{\n${lines.join('')}}`, [head, ...members])]
  }

  #add(name: string, text: string, spans: readonly Span[]): string {
    const references = this.#references.filter(({ at }) =>
      spans.some(({ start, end }) => start <= at && at < end),
    )
    // Moving a file must not change the text.
    const plain = text.replace(/^declare /, '').replace(/import\("[^"]*"\)\./g, '')
    this.declarations.push({ name, text: plain.replace(/;$/gm, ''), references })
    return name
  }

  #textOf({ start, end }: Span): string {
    return this.#source.slice(start, end)
  }
}

interface Span {
  readonly start: number
  readonly end: number
}

/** An order that does not depend on the locale. */
export function byCodeUnits(left: string, right: string): number {
  return left < right ? -1 : Number(left > right)
}
