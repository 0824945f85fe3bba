// What the source text of a machine's functions suggests about their use of the state. It does not show what those
// functions call, and it differs between builds. So it may decide about a warning, or about a refusal that loses
// nothing, but never about what an entry of the log does.

const comments = /\/\*[\s\S]*?\*\/|\/\/.*/g
const firstParameter = /^(?:([\w$]+)\s*=>|[^(]*\(\s*([\w$]+))/

export function sourceOf(command: unknown): string {
  return String(command).replaceAll(comments, '')
}

/** Whether a function has this word, for example as the name of a property. */
export function mentions(source: string, word: string): boolean {
  return new RegExp(`(?<![\\w$])${escaped(word)}(?![\\w$])`).test(source)
}

/** Whether a function reads or writes a property of this name, or has it in an object literal. */
export function mentionsProperty(source: string, name: string): boolean {
  const word = escaped(name)
  return new RegExp(`\\.${word}(?![\\w$])|[{,]\\s*${word}\\s*[:,}]`).test(source)
}

/** Whether a function deletes this field, or tests for it, as in `state.fines ??= 0`. */
export function treatsAsOptional(source: string, field: string): boolean {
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
export function usesStateAsDictionary(source: string): boolean {
  return hasUseOfState(
    source,
    (state) => `${state}\\[|(assign|set|deleteProperty)\\(\\s*${state}\\s*,`,
  )
}

/** Whether a command copies the state itself, as in `{ ...state }`. */
export function copiesState(source: string): boolean {
  return hasUseOfState(
    source,
    (state) =>
      `(\\.\\.\\.|(structuredClone|stringify|new Map|new Set)\\(|assign\\(\\s*\\{\\},)\\s*${state}\\s*[,)}\\]]`,
  )
}

/** Whether a command has `{ ...state, [key]: value }`. */
export function addsKeyToCopy(source: string): boolean {
  return hasUseOfState(source, (state) => `\\.\\.\\.${state}\\s*,\\s*\\[`)
}

/** A pattern gets the name of the command's first parameter. */
function hasUseOfState(source: string, pattern: (state: string) => string): boolean {
  const [, bare, inParentheses] = firstParameter.exec(source) ?? []
  const state = bare ?? inParentheses
  return (
    state !== undefined && new RegExp(pattern(`(?<![\\w$]|[^.]\\.)${escaped(state)}`)).test(source)
  )
}

function escaped(text: string): string {
  return text.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&')
}
