import { createHash, hash } from 'node:crypto'
import { appendFileSync, existsSync, globSync, mkdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Budgets, Outcome } from './outcome.ts'
import type { DrawnMutant } from './sample.ts'

const repository = join(import.meta.dirname, '../../..')

export const defaultResultsFile = join(repository, 'node_modules/.cache/bench/mutants.jsonl')

/** The outcomes so far, as JSON lines. One is reused only for the same mutant, budgets and code. */
export class ResultsFile {
  readonly #path: string
  readonly #settings: string
  readonly #earlier = new Map<string, Outcome>()

  constructor(path: string, budgets: Budgets) {
    this.#path = path
    this.#settings = JSON.stringify([budgets, codeHash()])
    mkdirSync(dirname(path), { recursive: true })
    const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n') : []
    for (const line of lines.filter(Boolean)) {
      const { key, outcome } = JSON.parse(line)
      this.#earlier.set(key, outcome)
    }
  }

  earlier(mutant: DrawnMutant): Outcome | undefined {
    return this.#earlier.get(this.#keyOf(mutant))
  }

  /** A crash is not kept, since Ctrl-C causes one too. */
  keep(mutant: DrawnMutant, outcome: Outcome): void {
    if (outcome.kind === 'crashed') return
    const { id, path, line } = mutant
    const row = { key: this.#keyOf(mutant), id, path, line, outcome }
    appendFileSync(this.#path, `${JSON.stringify(row)}\n`)
  }

  #keyOf({ text }: DrawnMutant): string {
    return hash('sha256', this.#settings + text).slice(0, 16)
  }
}

/** Not `buildId`, which leaves out this benchmark's own code. */
function codeHash(): string {
  const code = createHash('sha256')
  const patterns = ['packages/!(bitcoin|cli|cluster|lab)/src/**/*.ts', 'bench/bugs/mutants/*.ts']
  for (const path of globSync(patterns, { cwd: repository, exclude: ['**/*.test.ts'] }).sort())
    code.update(readFileSync(join(repository, path)))
  return code.digest('hex')
}
