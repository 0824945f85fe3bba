import { globSync } from 'node:fs'
import { join, parse } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Project } from './archive.ts'
import { nodeUnderTest, outputOf, runNode } from './run-node.ts'
import { packageFolder, unpack, writeEntry } from './unpack.ts'

/** Stands in for `quorate/system`, so that the reference runs none of Quorate's code. */
const systemModule = {
  'package.json': '{ "name": "quorate", "exports": { "./system": "./system.js" } }',
  'system.js': 'exports.defineSystem = (system) => system',
  'system.d.ts': 'export function defineSystem<System>(system: System): System',
}

/** Runs a project's programs on plain Node.js, after the real `tsc` has compiled them. */
export class ReferenceRuns {
  readonly #folder: string

  private constructor(folder: string) {
    this.#folder = folder
  }

  /** A type error fails the test, because a program that `tsc` rejects proves nothing. */
  static async compile(project: Project, parent: string): Promise<ReferenceRuns> {
    const folder = unpack(project, parent)
    for (const [name, text] of Object.entries(systemModule))
      writeEntry(folder, { path: `node_modules/quorate/${name}`, text, linkTarget: undefined })
    const tsc = join(packageFolder(project, 'typescript'), 'bin/tsc')
    const args = [tsc, ...project.buildArguments, '--sourceMap']
    outputOf('tsc', await runNode(process.execPath, args, folder))
    for (const entry of project.entries) if (entry.isReferenceOnly) writeEntry(folder, entry)
    return new ReferenceRuns(folder)
  }

  script(program: string, exitCode: number): Promise<string> {
    return this.#run([this.#compiled(program)], exitCode)
  }

  /** What a system file prints when it is only imported, and what it prints when its server is started too. */
  async system(program: string): Promise<{ imported: string; started: string }> {
    const url = JSON.stringify(pathToFileURL(this.#compiled(program)))
    const load = `const { default: exported } = await import(${url})`
    const start = `${load}; await (exported.default ?? exported).roles.server.start()`
    const evaluate = (code: string) => this.#run(['--input-type=module', '--eval', code], 0)
    return { imported: await evaluate(load), started: await evaluate(start) }
  }

  async #run(args: readonly string[], exitCode: number): Promise<string> {
    const exit = await runNode(nodeUnderTest, ['--enable-source-maps', ...args], this.#folder)
    if (exit.output === '') throw new Error('The compiled program must print something to compare.')
    return outputOf('The compiled program', exit, exitCode)
  }

  #compiled(program: string): string {
    const pattern = `{,*/,*/*/}dist/**/${parse(program).name}.{js,mjs,cjs}`
    const exclude = (path: string) => path.includes('node_modules')
    const [file, ...others] = globSync(pattern, { cwd: this.#folder, exclude })
    if (file === undefined || others.length > 0)
      throw new Error(`${program} must have a unique name, and be compiled into a folder "dist".`)
    return join(this.#folder, file)
  }
}
