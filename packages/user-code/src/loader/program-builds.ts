/** The harness's side of `program-files.ts`: a temporary folder with the builds of a test's programs. */

import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { writeAndRename } from '@quorate/operating-system/write-and-rename'
import type { Build, BuildRequest } from './build-types.ts'
import { buildOf } from './cached-build.ts'
import { buildName } from './program-files.ts'

const unfinishedSuffix = '.unfinished'

/** Compiles a program into a folder. Until it is done, a file there shows that it is under way. */
export function writeBuild(folder: string, request: BuildRequest): Build {
  const path = join(folder, buildName(request))
  const unfinished = `${path}.${process.pid}${unfinishedSuffix}`
  writeFileSync(unfinished, '')
  try {
    const { inputs: _, ...build } = buildOf(request)
    writeAndRename(path, JSON.stringify(build), { temporary: unfinished })
    return build
  } finally {
    rmSync(unfinished, { force: true })
  }
}

export class ProgramBuilds {
  readonly #byName = new Map<string, Build>()
  #folder: string | undefined

  get folder(): string {
    this.#folder ??= mkdtempSync(join(tmpdir(), 'quorate-builds-'))
    return this.#folder
  }

  get warnings(): string[] {
    return [...new Set([...this.#byName.values()].flatMap(({ warnings }) => warnings))]
  }

  /** Whether a node is waiting for the build of a file whose name it has computed. */
  get isCompiling(): boolean {
    const folder = this.#folder
    if (folder === undefined || !existsSync(folder)) return false
    return readdirSync(folder).some((name) => name.endsWith(unfinishedSuffix))
  }

  add(request: BuildRequest): { readonly name: string; readonly build: Build } {
    const name = buildName(request)
    const build = this.#byName.get(name) ?? writeBuild(this.folder, request)
    this.#byName.set(name, build)
    return { name, build }
  }

  close(): void {
    if (this.#folder !== undefined) rmSync(this.#folder, { recursive: true, force: true })
  }
}
