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

/** Whether a function provides for the absence of this property, which it may have destructured. */
export function testsForValue(source: string, name: string): boolean {
  const test = `(\\?|\\|\\||&&|[!=]==?\\s*(undefined|null|void)|=\\s*(Number\\.)?NaN)`
  return (
    treatsAsOptional(source, name) ||
    new RegExp(`(?<![\\w$])${escaped(name)}\\s*${test}`).test(source)
  )
}

/** Whether a command may hand the state itself to code that is not in its source, as in `clear(state)`. */
export function passesStateOn(source: string): boolean {
  const [head = '', bare, inParentheses] = firstParameter.exec(source) ?? []
  const state = bare ?? inParentheses
  if (state === undefined) return /\(\s*\.\.\.|\barguments\b|\[native code]/.test(source)
  const use = `(?<![\\w$.])${escaped(state)}(?![\\w$]|\\s*\\??\\.)`
  return new RegExp(use).test(source.slice(head.length))
}

/** Whether a function would throw or compute NaN without this field, as in `state.cars.push(car)` or `state.count += 1`. */
export function needsField(source: string, field: string): boolean {
  return new RegExp(`\\.${escaped(field)}\\s*([.[]|[-+*/]=|\\+\\+|--)`).test(source)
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
