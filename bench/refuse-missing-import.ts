/**
 * Preloaded into a benchmark that runs on an earlier commit. Benchmarks also import internal files, which that
 * commit may have in another place. Node.js would report that with a stack trace.
 */
import { basename } from 'node:path'
import { refuse } from './refuse.ts'

const missingImports = [
  /^Cannot find (?:module|package) '(?:[^']*\/(?=@quorate\/|packages\/))?([^']+)'/,
  /^Package subpath '([^']+)' is not defined/,
  /does not provide an export named '([^']+)'/,
]

process.on('uncaughtExceptionMonitor', (error) => {
  const missing = missingImports.map((pattern) => pattern.exec(error.message)?.[1]).find(Boolean)
  if (missing === undefined) return
  const name = basename(process.argv[1] ?? '', '.bench.ts')
  refuse(`${name} imports ${missing}, which the commit of --against lacks: give a later commit`)
})
