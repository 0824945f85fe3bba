/** The compiler asks all its questions about the file system here, so that a later run can tell whether a build is current. */
import { createHash } from 'node:crypto'
import { readdirSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { decodeText, EncodingError } from '@quorate/operating-system/decode-text'
import { isInstalled } from '../file-kinds.ts'

const questions = {
  readFile(path: string): string {
    const bytes = readFileSync(path)
    return isReadByNode(path) ? new TextDecoder().decode(bytes) : decodeText(bytes, path)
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

/** Node.js accepts invalid UTF-8 in these files. A program that it runs must also compile, whatever its packages contain. */
function isReadByNode(path: string): boolean {
  return isInstalled(path) || /\.[cm]?js$/i.test(path) || basename(path) === 'package.json'
}

type Question = keyof typeof questions
type Answer<Name extends Question> = ReturnType<(typeof questions)[Name]> | undefined

export type Input = readonly [question: Question, path: string, digest: string]

/** @param onNotText hears of a file that exists but is not text, for which there is no answer either */
function answerTo<Name extends Question>(
  question: Name,
  path: string,
  onNotText?: (error: EncodingError) => void,
): Answer<Name> {
  try {
    return questions[question](path) as Answer<Name>
  } catch (error) {
    if (error instanceof EncodingError) onNotText?.(error)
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
  /** The files that are not text. They are collected, because TypeScript ignores errors in reading a `tsconfig.json`. */
  readonly encodingErrors: EncodingError[] = []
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
      const answer = answerTo(question, path, (error) => this.encodingErrors.push(error))
      this.#answers.set(key, answer)
      this.recorded.push([question, path, digestOf(answer)])
    }
    return this.#answers.get(key) as Answer<Name>
  }
}
