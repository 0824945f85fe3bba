import { type ChildProcess, execFile, execFileSync, fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { selfSignedPem } from '../../sockets/testing/two-hosts.ts'

/** The names under which a file of the corpus exports its cases. */
export const kinds = ['deterministic', 'withPeer', 'exiting', 'seeded', 'racy'] as const

/** The cases of one kind in one file. They run in one process. */
export interface CaseGroup {
  readonly subject: string
  readonly kind: (typeof kinds)[number]
}

/** By the name of the case. */
export type Results = { readonly [name: string]: unknown }

export interface Question extends CaseGroup {
  readonly seed: number
}

export type Answer = { readonly results: Results } | { readonly error: string }

const folder = import.meta.dirname
const root = join(folder, '../../../../../../..')

/** Runs the cases of the corpus on real Node.js and under Quorate, one run at a time. */
export class CorpusRuns {
  readonly #node: string
  readonly #directory = mkdtempSync(join(realpathSync.native(tmpdir()), 'quorate-corpus-'))
  readonly #env = { ...process.env, CORPUS_PEM: selfSignedPem() }
  readonly #simulation: ChildProcess
  readonly #exited: Promise<unknown>

  /** @param otherNode the path of a Node.js, to be used in place of the current one */
  constructor(otherNode: string | undefined) {
    this.#node = otherNode ? resolve(otherNode) : process.execPath
    const hosts = join(this.#directory, 'hosts')
    mkdirSync(hosts)
    const source = join(folder, 'simulation-process.ts')
    this.#simulation = fork(otherNode ? bundled(source) : source, [folder, hosts], {
      execPath: this.#node,
      execArgv: [],
      env: this.#env,
    })
    this.#exited = once(this.#simulation, 'exit')
  }

  async onRealNode({ subject, kind }: CaseGroup): Promise<Results> {
    const options = { cwd: mkdtempSync(join(this.#directory, 'real-')), env: this.#env }
    const args = [join(folder, 'real-main.mjs'), subject, kind]
    return JSON.parse((await promisify(execFile)(this.#node, args, options)).stdout)
  }

  async underQuorate(group: CaseGroup, seed: number): Promise<Results> {
    this.#simulation.send({ ...group, seed } satisfies Question)
    const [answer] = await Promise.race([
      once(this.#simulation, 'message') as Promise<[Answer]>,
      this.#exited.then((): [Answer] => [{ error: 'the simulation’s process has exited' }]),
    ])
    if ('error' in answer) throw new Error(answer.error)
    return answer.results
  }

  async close(): Promise<void> {
    if (this.#simulation.connected) this.#simulation.disconnect()
    await this.#exited
    rmSync(this.#directory, { recursive: true, force: true })
  }
}

/** Older versions of Node.js cannot run the sources. The file joins the tests' bundle, where it finds the adapter. */
function bundled(source: string): string {
  const file = join(root, 'packages/cli/bundle-under-test/simulation-process.js')
  const options = {
    input: source,
    platform: 'node',
    output: { file, codeSplitting: false },
  }
  const build = `(await import('rolldown')).build(${JSON.stringify(options)})`
  for (const args of [
    ['scripts/bundle.js', '--tests'],
    ['--input-type=module', '--eval', build],
  ])
    execFileSync(process.execPath, args, { cwd: root })
  return file
}
