import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Build } from '@quorate/user-code/loader/build-types'
import type { ProgramBuilds } from '@quorate/user-code/loader/program-builds'
import { CompiledText } from './compiled-text.ts'
import type { CoverageFact } from './coverage-facts.ts'
import type { ScriptFunctions } from './function-recorder.ts'

/** The texts that the hosts of a system have compiled. A file may have several, which differ in their lengths. */
export class HostTexts {
  readonly #builds: ProgramBuilds
  readonly #directory: string
  /** By the name of its file. A host that computes the name of a module adds a build. */
  readonly #read = new Map<string, Build>()
  /** By length and path. */
  readonly #texts = new Map<string, CompiledText | undefined>()

  /** @param directory has the hosts' working directories */
  constructor(builds: ProgramBuilds, directory: string) {
    this.#builds = builds
    this.#directory = directory
  }

  factsOf({ url, length, functions }: ScriptFunctions): CoverageFact[] {
    const path = fileURLToPath(url)
    // A file that a host has written is no part of the project.
    if (functions.length === 0 || path.startsWith(this.#directory + sep)) return []
    const key = `${length} ${path}`
    if (!this.#texts.has(key)) this.#texts.set(key, this.#find(path, length))
    return this.#texts.get(key)?.factsOf(functions) ?? [{ kind: 'unknown text', path }]
  }

  #find(path: string, length: number | undefined): CompiledText | undefined {
    const compiled = this.#allBuilds()
      .flatMap(({ files }) => files[path]?.code ?? [])
      .find((code) => code.length === length)
    if (compiled !== undefined) return new CompiledText(path, compiled, true)
    if (!existsSync(path)) return undefined
    const source = readFileSync(path, 'utf8')
    const plain = [source, source.replace(/^\ufeff/, '')].find((code) => code.length === length)
    return plain === undefined ? undefined : new CompiledText(path, plain, false)
  }

  #allBuilds(): Build[] {
    const { folder } = this.#builds
    for (const name of readdirSync(folder).sort())
      if (name.endsWith('.json') && !this.#read.has(name))
        this.#read.set(name, JSON.parse(readFileSync(join(folder, name), 'utf8')))
    return [...this.#read.values()]
  }
}
