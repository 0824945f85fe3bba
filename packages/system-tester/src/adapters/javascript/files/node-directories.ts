import { type Path, textOf } from './binding.ts'

const { resolve, sep, toNamespacedPath } = process.getBuiltinModule('node:path')

/** On Windows, Node.js gives some paths a namespace prefix. Adding it to all of them makes them comparable. */
export function absolute(path: Path): string {
  return toNamespacedPath(resolve(textOf(path)))
}

/** The directories that belong to one node. The harness empties them before each run. */
export class NodeDirectories {
  /** What `os.tmpdir()` gives a host. It is not within the working directory, which a program expects to be empty. */
  readonly temporary: string
  readonly #prefixes: readonly string[]

  constructor(working: string) {
    this.temporary = `${working}.tmp`
    this.#prefixes = [working, this.temporary].map((path) => absolute(path) + sep)
  }

  contain(path: Path): boolean {
    const whole = absolute(path) + sep
    return this.#prefixes.some((prefix) => whole.startsWith(prefix))
  }
}
