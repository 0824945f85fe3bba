import { RpcError } from '../rpc-error.ts'

/** The arguments of one call, by name. As in Bitcoin Core, each is validated when it is read. */
export class RpcArguments {
  /** Undefined for the members of an object within a call. */
  readonly #method: string | undefined
  readonly #names: readonly string[]
  readonly #values: ReadonlyMap<string, unknown>

  private constructor(
    method: string | undefined,
    names: readonly string[],
    values: ReadonlyMap<string, unknown>,
  ) {
    this.#method = method
    this.#names = names
    this.#values = values
  }

  /**
   * The members of an argument named `options` count as arguments too, and may be given by name.
   * @param given by position or by name
   * @throws RpcError if there are too many, or one has an unknown name
   */
  static ofCall(method: string, names: readonly string[], given: unknown): RpcArguments {
    const { args, ...named } = (Array.isArray(given) ? { args: given } : (given ?? {})) as {
      readonly [name: string]: unknown
    }
    const positional: readonly unknown[] = Array.isArray(args) ? args : []
    const values = new Map(positional.map((value, i) => [names[i] as string, value]))
    const call = new RpcArguments(method, names, values)
    if (positional.length > names.length) throw call.#usage()
    for (const [written, value] of Object.entries(named)) {
      const name = written === 'verbose' && names.includes('verbosity') ? 'verbosity' : written
      if (!names.includes(name) && !names.includes('options'))
        throw new RpcError('invalidParameter', `Unknown named parameter ${name}`)
      values.set(name, value)
    }
    for (const [name, value] of Object.entries(call.object('options', {}))) values.set(name, value)
    return call
  }

  /**
   * The members of an object argument.
   * @throws RpcError if it is not an object
   */
  static of(object: unknown): RpcArguments {
    if (typeName(object) !== 'object')
      throw new RpcError(
        'typeError',
        `JSON value of type ${typeName(object)} is not of expected type object`,
      )
    return new RpcArguments(undefined, [], new Map(Object.entries(object as object)))
  }

  get entries(): [string, unknown][] {
    return [...this.#values]
  }

  /** Whether the argument was given. `null` counts as absent. */
  has(name: string): boolean {
    return this.value(name) !== undefined
  }

  value(name: string): unknown {
    return this.#values.get(name) ?? undefined
  }

  /** An argument of any type. */
  required(name: string): unknown {
    if (this.has(name)) return this.value(name)
    if (this.#method !== undefined) throw this.#usage()
    throw new RpcError('invalidParameter', `Invalid parameter, missing ${name} key`)
  }

  text(name: string, otherwise?: string): string {
    return this.#typed(name, 'string', otherwise) as string
  }

  number(name: string, otherwise?: number): number {
    return this.#typed(name, 'number', otherwise) as number
  }

  integer(name: string, otherwise?: number): number {
    const value = this.number(name, otherwise)
    if (Number.isSafeInteger(value)) return value
    throw new RpcError('typeError', `JSON integer out of range: ${name}`)
  }

  flag(name: string, otherwise?: boolean): boolean {
    return this.#typed(name, 'bool', otherwise) as boolean
  }

  list(name: string, otherwise?: readonly unknown[]): readonly unknown[] {
    return this.#typed(name, 'array', otherwise) as readonly unknown[]
  }

  object(name: string, otherwise?: object): { readonly [name: string]: unknown } {
    return this.#typed(name, 'object', otherwise) as { readonly [name: string]: unknown }
  }

  /** Reads a verbosity level, which may be a number or a boolean. */
  verbosity(name: string, otherwise: number): number {
    const value = this.value(name)
    return typeof value === 'boolean' ? Number(value) : this.integer(name, otherwise)
  }

  #typed(name: string, expected: string, otherwise: unknown): unknown {
    const value = this.value(name)
    if (value === undefined) return otherwise ?? this.required(name)
    const actual = typeName(value)
    if (actual === expected) return value
    if (!this.#names.includes(name))
      throw new RpcError(
        'typeError',
        `JSON value of type ${actual} for field ${name} is not of expected type ${expected}`,
      )
    const position = `Position ${this.#names.indexOf(name) + 1} (${name})`
    const complaint = `JSON value of type ${actual} is not of expected type ${expected}`
    throw new RpcError('typeError', `Wrong type passed:\n{\n    "${position}": "${complaint}"\n}`)
  }

  #usage(): RpcError {
    return new RpcError('misc', [this.#method, ...this.#names].join(' '))
  }
}

/** Bitcoin Core's name for the type of a JSON value. */
function typeName(value: unknown): string {
  if (value === null || value === undefined) return 'null'
  if (Array.isArray(value)) return 'array'
  return typeof value === 'boolean' ? 'bool' : typeof value
}
