// What the source text of a machine's functions suggests about its author's intentions. The text does not show what
// those functions call, and it differs between builds. So a hint may only leave out a warning, or excuse a NaN that a
// migration computes. It must never be the reason for a refusal, nor decide whether data is accepted.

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

  /**
   * Whether a function chooses NaN if this property is undefined, as in `{ fee = NaN }`. That behaves exactly like
   * arithmetic on a misspelt property, so no trial can tell the two apart.
   */
  choosesNotANumberFor(name: string): boolean {
    const test = new RegExp(
      `(?<![\\w$])${escaped(name)}\\s*((:\\s*[\\w$]+\\s*)?=\\s*(Number\\.)?NaN|[!=]==?\\s*(undefined|void))`,
    )
    return this.#sources.some(
      (source) => /\bNaN\b/.test(source) && (test.test(source) || treatsAsOptional(source, name)),
    )
  }

  /** Whether a function reads or writes a property of this name, or has it in an object literal. */
  mentionsProperty(name: string): boolean {
    const word = escaped(name)
    const use = new RegExp(`\\.${word}(?![\\w$])|[{,]\\s*${word}\\s*[:,}]`)
    return this.#sources.some((source) => use.test(source))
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
