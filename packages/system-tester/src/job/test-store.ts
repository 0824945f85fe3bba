import { lstatSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { renameWithRetrySync } from '@quorate/operating-system/rename'
import { plainReason } from '@quorate/primitives/error-text'
import { UsageError } from '@quorate/primitives/usage-error'
import { type HistoryEvent, jsonText, type TestRun } from '../index.ts'
import type { Shard } from './shard.ts'

/** The folder of one test, `STORE/WORKLOAD/TIME`, as in Maelstrom. It appears whole or not at all. */
export class TestStore {
  readonly path: string
  readonly #store: string
  readonly #parent: string
  readonly #notify: (sentence: string) => void

  /** @throws UsageError if it cannot be written, so that a test fails before its work */
  constructor(store: string, workload: string, notify: (sentence: string) => void, shard?: Shard) {
    this.#notify = notify
    this.#store = store
    this.#parent = join(store, workload)
    const time = new Date().toISOString().replace(/[-:]/g, '')
    // Shards may start in the same millisecond, and CI may merge their stores.
    this.path = join(this.#parent, shard ? `${time}-shard-${shard.index}-of-${shard.count}` : time)
    this.#checked(() => rmSync(this.#temporary(), { recursive: true }))
  }

  /** Writes the run's history and logs, and the given files. */
  write(run: TestRun, files: { readonly [name: string]: string }): void {
    this.#checked(() => {
      const folder = this.#temporary()
      try {
        mkdirSync(join(folder, 'node-logs'))
        for (const { name, log } of run.nodes.values())
          writeFileSync(join(folder, 'node-logs', `${name}.log`), log)
        writeFileSync(join(folder, 'history.jsonl'), '')
        const { history } = run.clients
        for (let from = 0; from < history.length; from += linesPerWrite)
          writeFileSync(
            join(folder, 'history.jsonl'),
            history
              .slice(from, from + linesPerWrite)
              .map(historyLine)
              .join(''),
            { flag: 'a' },
          )
        for (const [name, content] of Object.entries(files))
          writeFileSync(join(folder, name), content)
        renameWithRetrySync(folder, this.path)
      } finally {
        rmSync(folder, { recursive: true, force: true })
      }
      this.#linkAsLatest()
    })
  }

  #temporary(): string {
    mkdirSync(this.#parent, { recursive: true })
    return mkdtempSync(join(this.#parent, '.part-'))
  }

  /** Something else that is called `latest` is the user's, and stays. */
  #linkAsLatest(): void {
    const link = join(this.#store, 'latest')
    if (lstatSync(link, { throwIfNoEntry: false })?.isSymbolicLink() === false) return
    const temporary = `${link}.${process.pid}`
    // Windows cannot rename onto a junction.
    if (process.platform === 'win32') rmSync(link, { force: true })
    try {
      symlinkSync(relative(this.#store, this.path), temporary, 'junction')
      renameWithRetrySync(temporary, link)
    } catch (error) {
      // Some file systems, such as exFAT, have no links. The result is stored, and its path is printed.
      rmSync(temporary, { force: true, recursive: true })
      rmSync(link, { force: true })
      this.#notify(`quorate: cannot link '${link}' to the result: ${plainReason(error)}`)
    }
  }

  #checked(act: () => void): void {
    try {
      act()
    } catch (error) {
      throw new UsageError(
        `cannot write to '${this.#store}': ${plainReason(error)}; --store names another directory`,
      )
    }
  }
}

const linesPerWrite = 1_000

/** In Jepsen's format, whose times are nanoseconds. */
function historyLine({
  index,
  type,
  timeMicros,
  process,
  node,
  f,
  value,
  error,
}: HistoryEvent): string {
  return `${jsonText({ index, time: 1_000 * timeMicros, type, process, node, f, value, error })}\n`
}
