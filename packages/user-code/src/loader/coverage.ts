import type { Profiler } from 'node:inspector'
import { relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { maxOf } from '@quorate/protocol-api'
import { registerProtocolFile } from '@quorate/protocols/define-protocol'
import { userProtocolNamed } from '@quorate/protocols/define-protocol/registry'
import type { CompiledFile } from './build-types.ts'
import { isInstalled } from './file-kinds.ts'
import { compiledCode, jobFiles } from './job-files.ts'
import type { LinesNeverRun } from './lines-never-run.ts'
import { coveredQuery } from './module-copies.ts'
import { specificationFunctionsOf } from './specification-functions.ts'
import { factsOf, functionsIn } from './syntax/cached-facts.ts'
import { covers, type Span } from './syntax/syntax-tree.ts'
import { exportsOf, loadedFiles, ownFilesOf } from './user-protocol.ts'

/** A line with code, and the offsets of its words in the text that V8 compiled. */
interface CodeLine {
  readonly number: number
  readonly offsets: readonly number[]
}

interface CoveredFile {
  readonly path: string
  readonly scriptId: string
  /** Without the lines that ran while the file was loaded. */
  readonly lines: readonly CodeLine[]
}

/** Returns the lines of the user's files that have not run since the previous call. */
export type TakeCoverage = () => LinesNeverRun

/**
 * Begins to collect V8's block coverage in this thread, and replaces each protocol from a file by a new copy. Only
 * what that copy runs is counted, so look the protocol up again. Call it at most once in a thread.
 *
 * V8 adds counters to every function that it compiles from now on, which makes the simulator three times slower.
 * So do a little of the coming work first: the functions that it compiles stay without counters.
 */
export async function startCoverage(): Promise<TakeCoverage> {
  if (loadedFiles().length === 0 || !process.features.inspector) return () => ({})
  // The parser, if it is needed, must not get counters.
  for (const path of loadedFiles().flatMap(ownFilesOf)) factsOf(compiledCode(path))
  const { Session } = await import('node:inspector')
  const session = new Session()
  session.connect()
  session.post('Profiler.enable')
  session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true })
  for (const file of loadedFiles())
    registerProtocolFile(file, await exportsOf(file, { query: coveredQuery }))
  const take = () => {
    let scripts: Profiler.ScriptCoverage[] = []
    // A session in the same thread answers before `post` returns. Taking the counts resets them.
    session.post('Profiler.takePreciseCoverage', (error, answer) => {
      if (!error) scripts = answer.result
    })
    return scripts
  }
  const files = [...newCopiesIn(take())].map(
    ([path, script]): CoveredFile => ({
      path,
      scriptId: script.scriptId,
      lines: notRunIn(script, codeLinesOf(path)),
    }),
  )
  return () => {
    const scripts = take()
    return Object.fromEntries(
      files.map(({ path, scriptId, lines }) => {
        const script = scripts.find((one) => one.scriptId === scriptId)
        // Workers on other machines have the files under the same relative paths.
        const name = relative('.', path).replaceAll('\\', '/')
        return [name, notRunIn(script, lines).map(({ number }) => number)]
      }),
    )
  }
}

/** By path. Compiled CommonJS has no query in its URL, so its new copy is the one that V8 compiled last. */
function newCopiesIn(
  scripts: readonly Profiler.ScriptCoverage[],
): Map<string, Profiler.ScriptCoverage> {
  const ofFiles = scripts.filter(({ url }) => url.startsWith('file:'))
  const oldestFirst = ofFiles.toSorted((a, b) => Number(a.scriptId) - Number(b.scriptId))
  const entries = oldestFirst.map((script) => [fileURLToPath(script.url), script] as const)
  return new Map(
    entries.filter(([path, { url }]) =>
      isCompiledCommonJs(jobFiles.find(path))
        ? !url.includes('?') && !isInstalled(path)
        : url.endsWith(coveredQuery),
    ),
  )
}

function isCompiledCommonJs(file: CompiledFile | undefined): boolean {
  return file?.code !== undefined && file.format === 'commonjs'
}

/** The lines of which no word ran. V8 leaves out a script in which nothing ran. */
function notRunIn(
  script: Profiler.ScriptCoverage | undefined,
  lines: readonly CodeLine[],
): CodeLine[] {
  const ranges = script?.functions.flatMap((one) => one.ranges) ?? []
  // Ranges nest, and the innermost one has the count.
  ranges.sort((a, b) => a.startOffset - b.startOffset || b.endOffset - a.endOffset)
  const ran = new Uint8Array(maxOf([0, ...ranges.map(({ endOffset }) => endOffset)]))
  for (const { startOffset, endOffset, count } of ranges)
    ran.fill(Math.min(count, 1), startOffset, endOffset)
  return lines.filter(({ offsets }) => !offsets.some((offset) => ran[offset]))
}

/** The lines that have more than punctuation, comments, types, empty methods, planted bugs and a specification's optional code. */
function codeLinesOf(path: string): CodeLine[] {
  const code = compiledCode(path)
  const optional = loadedFiles()
    .flatMap((file) => specificationFunctionsOf(userProtocolNamed(file) ?? {}))
    .flatMap(({ source, purpose }) =>
      functionsIn(code, source).flatMap((one) => one.optional[purpose]),
    )
  const skipped = [...optional, ...plantedBugsIn(code)]
  const words = factsOf(code).words.filter((word) => !covers(skipped, word))
  let [end, next] = [0, 0]
  return code.split('\n').flatMap((line, index) => {
    end += line.length + 1
    const first = next
    while ((words[next] ?? end) < end) next += 1
    return next > first ? [{ number: index + 1, offsets: words.slice(first, next) }] : []
  })
}

/** The classes of planted bugs, which cannot run in a check of the protocol itself. */
function plantedBugsIn(code: string): Span[] {
  return loadedFiles().flatMap((file) => {
    const { node: correct, mutants = [] } = userProtocolNamed(file) ?? {}
    return mutants.flatMap(({ node }): Span[] => {
      // A planted bug may also be the protocol's own class with other parameters, or a class that it extends.
      if (node === correct || correct?.prototype instanceof node) return []
      const source = String(node)
      const start = code.indexOf(source)
      return start < 0 ? [] : [[start, start + source.length]]
    })
  })
}
