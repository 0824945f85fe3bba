/** A node's flags or a replica's options are invalid. The one-line message says how to correct them. */
export class NodeOptionsError extends Error {
  override readonly name = 'NodeOptionsError'
}

/** The values that `parseArgs` returns for flags that are not repeated. */
export type GivenFlags<Flags> = {
  readonly [Name in keyof Flags]?:
    | (Flags[Name] extends { type: 'boolean' } ? boolean : string)
    | undefined
}

export function required(value: string | undefined, what: string): string {
  if (value === undefined) throw new NodeOptionsError(`${what} is missing`)
  return value
}

export function parseNatural(flag: string, text: string, maximum: number): number {
  const value = /^\d+$/.test(text) ? Number(text) : Number.NaN
  if (!(value <= maximum)) {
    throw new NodeOptionsError(`${flag} is '${text}': it must be 0 to ${maximum}`)
  }
  return value
}

export function optionalNumber(flag: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined
  const value = Number(text)
  if (!(value > 0)) throw new NodeOptionsError(`${flag} is '${text}': it must be a number above 0`)
  return value
}
