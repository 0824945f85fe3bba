import {
  appendFileSync,
  closeSync,
  fdatasync,
  fdatasyncSync,
  openSync,
  readSync,
  statSync,
  truncateSync,
} from 'node:fs'
import { promisify } from 'node:util'
import { plainReason } from '@quorate/primitives/error-text'
import { UsageError } from '@quorate/primitives/usage-error'
import { ScenarioError } from '../experiments/index.ts'
import { SweepPlan, sweepFrom } from '../sweep-rows/index.ts'
import { type Result, resultFrom } from './task.ts'

const schema = 'quorate.sweep-results/2'
/**
 * How often lines are synced to the disk. Only a crash of the machine can lose them, not the end of the
 * process.
 */
const syncMs = 500
const readAtOnce = 1 << 16

/** The results that are kept. */
type Kept = Exclude<Result, { kind: 'crashed' }>

/**
 * The file with the results of a sweep: a line of JSON for the sweep itself, then one for each result,
 * appended as they come. The same program continues a sweep from its file; results of another program stay
 * in it, and are ignored. Lines are only ever appended. So if two commands use the file at once, they
 * do the same work twice, but no harm. A line that was torn by a power cut is not valid JSON, and is
 * ignored.
 */
export class ResultsFile {
  readonly path: string
  /** The results of this program that were in the file when it was opened. */
  readonly earlier: readonly Kept[]
  /** The number of results from other programs. */
  readonly others: number
  readonly #program: string
  readonly #header: string
  readonly #end: Content['end']
  readonly #hadResults: boolean
  #file: number | undefined
  /**
   * Whether the header names this program. Results without a `program` field belong to the program in
   * the header.
   */
  #isFirst = false
  #timer: NodeJS.Timeout | undefined
  #sync: Promise<void> | undefined
  #dirty = false
  #failure: UsageError | undefined

  /**
   * @param program the name of this program: its version and a hash of its code
   * @param startsOver whether to ignore this program's earlier results: see `setEarlierResultsAside`
   * @throws UsageError if the file holds something else, or cannot be read; the file is not changed
   */
  constructor(path: string, plan: SweepPlan, program: string, startsOver = false) {
    this.path = path
    this.#program = program
    const header = `${JSON.stringify({ schema, version: program, hash: plan.hash, sweep: plan.sweep })}\n`
    this.#header = header
    const { earlier, others, end } = contentOf(path, header, plan, program)
    this.#hadResults = earlier.length > 0
    this.earlier = startsOver ? [] : earlier
    this.others = others
    this.#end = end
  }

  /**
   * Opens the file for writing, if it is not open yet. Before that, a read-only file is enough.
   * @throws UsageError if it cannot be written
   */
  begin(): number {
    if (this.#file !== undefined) return this.#file
    const { path } = this
    // Nothing follows a torn header, so the file can be emptied.
    if (this.#end === 'torn header') attempted(path, 'write', () => truncateSync(path))
    // Appends always go to the current end of the file: another command may be writing to it too.
    this.#file = attempted(path, 'write', () => openSync(path, 'a'))
    if (this.#end === 'torn line') this.#write('\n')
    else if (this.#end !== 'whole line') this.#write(this.#header)
    for (const header of linesOf(path)) {
      this.#isFirst = dataIn(header)?.version === this.#program
      break
    }
    return this.#file
  }

  /** Makes later commands ignore the results that this program has written so far. */
  setEarlierResultsAside(): void {
    if (!this.#hadResults) return
    this.#write(`${JSON.stringify({ ...JSON.parse(this.#header), startsOver: true })}\n`)
  }

  /** @throws UsageError if the disk is full */
  append(results: readonly Kept[]): void {
    if (this.#failure !== undefined) throw this.#failure
    if (results.length === 0) return
    this.begin()
    const by = this.#isFirst ? {} : { program: this.#program }
    this.#write(results.map((result) => `${JSON.stringify({ ...result, ...by })}\n`).join(''))
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined
      // An error here is thrown by the next call of append.
      this.durable().catch(() => {})
    }, syncMs)
  }

  /** Resolves once all that was appended is on the disk. */
  async durable(): Promise<void> {
    while (this.#dirty || this.#sync) {
      this.#sync ??= this.#synced()
      await this.#sync
    }
  }

  close(): void {
    clearTimeout(this.#timer)
    const file = this.#file
    if (file === undefined) return
    attempted(this.path, 'write', () => fdatasyncSync(file))
    closeSync(file)
  }

  async #synced(): Promise<void> {
    this.#dirty = false
    try {
      await promisify(fdatasync)(this.begin())
    } catch (error) {
      this.#failure = new UsageError(`cannot write '${this.path}': ${plainReason(error)}`)
      throw this.#failure
    } finally {
      this.#sync = undefined
    }
  }

  #write(text: string): void {
    const file = this.begin()
    attempted(this.path, 'write', () => appendFileSync(file, text))
    this.#dirty = true
  }
}

interface Content {
  readonly earlier: readonly Kept[]
  readonly others: number
  readonly end: 'nothing' | 'torn header' | 'torn line' | 'whole line'
}

function contentOf(path: string, header: string, plan: SweepPlan, program: string): Content {
  const there = attempted(path, 'read', () => statSync(path, { throwIfNoEntry: false }))
  if (there && !there.isFile())
    throw new UsageError(`cannot keep results in '${path}': it is not a regular file`)
  const earlier: Kept[] = []
  let others = 0
  let first: unknown
  let end: Content['end'] = 'nothing'
  let number = 0
  for (const line of there ? linesOf(path) : []) {
    number++
    const whole = line.endsWith('\n')
    if (number === 1 && !whole && header.startsWith(line))
      return { earlier, others, end: 'torn header' }
    const data = dataIn(line)
    // If two commands began the file at once, both have written a header.
    if (number === 1 || data?.schema !== undefined) {
      checkHeader(path, data && upgradeHeader(data, plan), plan)
      first ??= data?.version
      if (data?.startsOver === true && data.version === program) earlier.length = 0
    } else if (data && (data.program ?? first) !== program) others++
    else if (data) earlier.push(keptFrom(data, plan, `${path}, line ${number}`))
    end = whole ? 'whole line' : 'torn line'
  }
  return { earlier, others, end }
}

/**
 * The lines of a file, with their line breaks; only a torn last line has none. The file may be larger
 * than the longest string.
 */
function* linesOf(path: string): Generator<string> {
  const file = attempted(path, 'read', () => openSync(path, 'r'))
  try {
    const decoder = new TextDecoder()
    const bytes = new Uint8Array(readAtOnce)
    const read = () => attempted(path, 'read', () => readSync(file, bytes))
    let rest = ''
    for (let length = read(); length > 0; length = read()) {
      const text = rest + decoder.decode(bytes.subarray(0, length), { stream: true })
      const lines = text.split(/(?<=\n)/)
      rest = text.endsWith('\n') ? '' : (lines.pop() ?? '')
      yield* lines
    }
    if (rest !== '') yield rest
  } finally {
    closeSync(file)
  }
}

type Data = { readonly [name: string]: unknown }

/**
 * The hash of version 1 depends on names and defaults that have changed, so it is computed again. The results need no
 * upgrade, because only those of this program are used.
 */
function upgradeHeader(header: Data, plan: SweepPlan): Data {
  if (header.schema !== 'quorate.sweep-results/1') return header
  try {
    const stored = sweepFrom(header.sweep)
    // The command used to add `nodeStart` where it is now the default.
    const { nodeStart, ...others } = stored.scenario
    const isAdded = nodeStart === 'after-faults' && plan.sweep.scenario.nodeStart === undefined
    return {
      ...header,
      schema,
      hash: new SweepPlan(isAdded ? { ...stored, scenario: others } : stored).hash,
    }
  } catch (error) {
    // It is another sweep, whose protocol is not loaded.
    if (error instanceof ScenarioError) return { ...header, schema }
    throw error
  }
}

function checkHeader(path: string, data: Data | undefined, plan: SweepPlan): void {
  const another = 'name another file with --results'
  if (data?.schema !== schema)
    throw new UsageError(`${path} is not a results file of a sweep: ${another}`)
  if (data.hash !== plan.hash)
    throw new UsageError(
      `${path} belongs to another sweep (${String(data.hash)}, not ${plan.hash}): ${another}`,
    )
}

function keptFrom(data: Data, plan: SweepPlan, location: string): Kept {
  try {
    const result = resultFrom(data)
    checkBelongs(result, plan)
    return result
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error
    throw new UsageError(`${location}: ${error.message}`)
  }
}

/** @throws ScenarioError if it is a result of some other sweep */
export function checkBelongs({ kind, row }: Kept, plan: SweepPlan): void {
  const seedFits = kind === 'shrink' || row.seed === plan.seedOf(row.run)
  if (row.run >= plan.runs || !seedFits)
    throw new ScenarioError(`there is no such run ${row.run} in this sweep`)
}

/** The data of a line; undefined if the line is empty or not JSON. */
function dataIn(line: string): Data | undefined {
  try {
    const data: unknown = JSON.parse(line)
    return typeof data === 'object' && data !== null ? (data as Data) : {}
  } catch {
    return undefined
  }
}

function attempted<T>(path: string, what: 'read' | 'write', act: () => T): T {
  try {
    return act()
  } catch (error) {
    throw new UsageError(`cannot ${what} '${path}': ${plainReason(error)}`)
  }
}
