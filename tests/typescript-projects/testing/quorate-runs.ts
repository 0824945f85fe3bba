import { appendFileSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { launcher } from '../../../packages/cli/src/testing/command.ts'
import { type Project, programsOf } from './archive.ts'
import { type Exit, nodeUnderTest, outputOf, runNode } from './run-node.ts'
import { unpack } from './unpack.ts'

interface Run extends Exit {
  /** What the host with this number has printed. */
  logOf(host: number): string
}

/** One short run. A fault that does nothing turns off the random faults. */
const options = '--fault loss:0%@0s --runs 1 --for 1s --no-shrink'.split(' ')

/** Runs a project's programs from their sources, with the command `quorate test`. */
export class QuorateRuns {
  readonly #parent: string
  readonly #folder: string
  readonly #scripts: readonly string[]
  #sharedRun: Promise<Run> | undefined

  constructor(project: Project, parent: string) {
    this.#parent = parent
    this.#folder = unpack(project, parent)
    this.#scripts = programsOf(project, 'main')
    // Quorate ends the run when a server exits. A line at the end leaves all line numbers as they are.
    for (const script of this.#scripts)
      appendFileSync(join(this.#folder, script), ';setInterval(() => {}, 1e9)\n')
  }

  /** All scripts share one run, which is cheaper. If that run fails, each runs alone, so that none hides another. */
  async script(program: string): Promise<string> {
    this.#sharedRun ??= this.#runScripts(this.#scripts)
    const shared = await this.#sharedRun
    if (shared.exitCode === 0) return shared.logOf(this.#scripts.indexOf(program))
    const alone = this.#scripts.length === 1 ? shared : await this.#runScripts([program])
    outputOf('quorate test', alone)
    return alone.logOf(0)
  }

  /** A program that fails while it starts has no verdict and no stored log, so its log comes from standard error. */
  async crash(program: string): Promise<string> {
    const output = outputOf('quorate test', await this.#runScripts([program], '--log-stderr'), 2)
    return output.replace(/^quorate: .*/m, '').replace(/^n0.*?: /gm, '')
  }

  /** What the command itself prints, and what the system's server prints. */
  async system(program: string): Promise<{ command: string; server: string }> {
    const run = await this.#run(program)
    return { command: outputOf('quorate test', run), server: run.logOf(0) }
  }

  #runScripts(scripts: readonly string[], ...flags: string[]): Promise<Run> {
    const system = `const scripts = ${JSON.stringify(scripts)}
export default {
  roles: { server: { count: scripts.length, command: ({ index }) => [scripts[index]] } },
  clients: 1,
  client: () => ({ ping() {} }),
  requests: () => () => ({ type: 'ping' }),
  properties: { 'the test compares the logs': () => undefined },
}
`
    writeFileSync(join(this.#folder, 'scripts.system.mjs'), system)
    return this.#run('scripts.system.mjs', ...flags)
  }

  async #run(system: string, ...flags: string[]): Promise<Run> {
    const store = mkdtempSync(join(this.#parent, 'store-'))
    const args = [launcher, 'test', system, ...options, ...flags, '--store', store]
    const exit = await runNode(nodeUnderTest, args, this.#folder)
    const logs = join(store, 'latest/node-logs')
    return { ...exit, logOf: (host) => readFileSync(join(logs, `n${host}.log`), 'utf8') }
  }
}
