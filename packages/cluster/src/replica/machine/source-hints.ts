// What the source text of a machine's functions suggests about its author's intentions. The text does not show what
// those functions call, and it differs between builds. So a hint may only leave out a warning. It must never decide
// whether a migration or data is accepted.

const firstParameter = /^(?:([\w$]+)\s*=>|[^(]*\(\s*([\w$]+))/

export class SourceHints {
  readonly #sources: readonly string[]

  constructor(functions: readonly unknown[]) {
    this.#sources = functions.map(String)
  }

  /** Whether the state may hold NaN on purpose. */
  get expectsNotANumber(): boolean {
    return this.#sources.some((source) => /\bNaN\b/.test(source))
  }

  /** Whether the state may lack this field on purpose. */
  mayLack(field: string): boolean {
    return this.#sources.some(
      (source) => usesStateAsDictionary(source) || treatsAsOptional(source, field),
    )
  }
}

/** Whether a function deletes this field, or tests for it, as in `state.fines ??= 0`. */
function treatsAsOptional(source: string, field: string): boolean {
  const name = escaped(field)
  const access = `[\\w$]+\\.${name}(?![\\w$.[])`
  const forms = [
    `\\.${name}\\s*(\\?|\\|\\||&&|[!=]==?\\s*(undefined|null|void))`,
    `(delete\\s+|typeof\\s+|!)${access}`,
    `if\\s*\\(${access}\\)`,
    `['"\`]${name}['"\`]\\s*(in\\s|\\))`,
  ]
  return new RegExp(forms.join('|')).test(source)
}

/** Whether a command computes the keys of the state itself, as in `state[key] = value`. */
function usesStateAsDictionary(source: string): boolean {
  const [, bare, inParentheses] = firstParameter.exec(source) ?? []
  const name = bare ?? inParentheses
  if (name === undefined) return false
  const state = `(?<![\\w$]|[^.]\\.)${escaped(name)}`
  return new RegExp(`${state}\\[|(assign|set|deleteProperty)\\(\\s*${state}\\s*,`).test(source)
}

function escaped(text: string): string {
  return text.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&')
}
