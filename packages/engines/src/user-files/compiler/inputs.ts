/** The compiler asks all its questions about the file system here, so that a later run can tell whether a build is current. */
import { createHash } from 'node:crypto'
import { readdirSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'

const questions = {
  readFile(path: string): string {
    const bytes = readFileSync(path)
    // Windows PowerShell writes UTF-16, which `tsc` reads too.
    const isUtf16 = bytes[0] === 0xff && bytes[1] === 0xfe
    return bytes.toString(isUtf16 ? 'utf16le' : 'utf8').replace(/^\ufeff/, '')
  },
  fileExists: (path: string) => statSync(path, { throwIfNoEntry: false })?.isFile(),
  directoryExists: (path: string) => statSync(path, { throwIfNoEntry: false })?.isDirectory(),
  // Not the native realpath, because the loader looks up compiled files by Node.js's spelling of their paths.
  realpath: (path: string) => realpathSync(path),
  /** The names in a folder that can add global declarations to a project. */
  declarationsIn: (path: string) =>
    readdirSync(path, { withFileTypes: true })
      .filter((entry) => !entry.isFile() || /\.d\.[cm]?ts$/.test(entry.name))
      .map(({ name }) => name)
      .sort(),
}

type Question = keyof typeof questions
type Answer<Name extends Question> = ReturnType<(typeof questions)[Name]> | undefined

export type Input = readonly [question: Question, path: string, digest: string]

function answerTo<Name extends Question>(question: Name, path: string): Answer<Name> {
  try {
    return questions[question](path) as Answer<Name>
  } catch {
    return undefined
  }
}

function digestOf(answer: unknown): string {
  if (typeof answer !== 'string' && !Array.isArray(answer)) return String(Boolean(answer))
  return createHash('sha256').update(String(answer)).digest('base64')
}

/** The path of the first input that is no longer what it was. */
export function changedInput(inputs: readonly Input[]): string | undefined {
  return inputs.find(
    ([question, path, digest]) => digestOf(answerTo(question, path)) !== digest,
  )?.[1]
}

/** Gives one answer to each question, and records it. TypeScript can use it as its host for resolving modules. */
export class Inputs {
  readonly recorded: Input[] = []
  readonly #answers = new Map<string, unknown>()

  readonly readFile = (path: string) => this.#ask('readFile', path)
  readonly fileExists = (path: string) => this.#ask('fileExists', path) ?? false
  readonly directoryExists = (path: string) => this.#ask('directoryExists', path) ?? false
  readonly realpath = (path: string) => this.#ask('realpath', path) ?? path
  readonly declarationsIn = (path: string) => this.#ask('declarationsIn', path) ?? []

  /** The nearest file of this name in a folder or above it. The search does not leave an installed package. */
  findUp(folder: string, name: string): string | undefined {
    const path = join(folder, name)
    if (this.fileExists(path)) return path
    const parent = dirname(folder)
    const isTop = parent === folder || /[\\/]node_modules$/.test(parent)
    return isTop ? undefined : this.findUp(parent, name)
  }

  /** The members of a `package.json`; none if it is not JSON. */
  manifestAt(path: string | undefined): { readonly [name: string]: unknown } {
    try {
      return Object(JSON.parse((path && this.readFile(path)) || '{}'))
    } catch {
      return {}
    }
  }

  #ask<Name extends Question>(question: Name, path: string): Answer<Name> {
    const key = `${question} ${path}`
    if (!this.#answers.has(key)) {
      const answer = answerTo(question, path)
      this.#answers.set(key, answer)
      this.recorded.push([question, path, digestOf(answer)])
    }
    return this.#answers.get(key) as Answer<Name>
  }
}
