/**
 * Runs the benchmarks, `bench/*.bench.ts`, each in its own process, so that the code that the compiler
 * optimized for one does not affect the next.
 */
import { spawnSync } from 'node:child_process'
import { globSync } from 'node:fs'
import { basename, join } from 'node:path'
import { checkoutOf, commitNamed } from './earlier-commit.ts'
import { refuse, refusedCode } from './refuse.ts'
import { sideBySide } from './side-by-side.ts'

const all = globSync('*.bench.ts', { cwd: import.meta.dirname })
  .map((file) => basename(file, '.bench.ts'))
  .sort()
const usage = `usage: npm run bench -- [NAME...] [--against COMMIT] [--tiny] [FLAGS]

Runs the benchmarks whose names contain one of the names, or all. Other flags are passed on to them.

  --against COMMIT  also runs each benchmark on the product of that commit, and prints both results
                    with their ratios
  --tiny            runs them at a tiny size, only to see that they work

The benchmarks: ${all.join(', ')}

Example: npm run bench -- service --against HEAD~3 --rounds 5
`

const words = process.argv.slice(2)
if (words[0] === '--help' || words[0] === '-h') {
  process.stdout.write(usage)
  process.exit(0)
}
const against = takeFlag('--against', 2)
const env = { ...process.env, ...(takeFlag('--tiny', 1) && { QUORATE_BENCH_TINY: '1' }) }
const firstFlag = words.findIndex((word) => word.startsWith('-'))
const wanted = firstFlag === -1 ? words : words.slice(0, firstFlag)
const flags = words.slice(wanted.length)
const unknown = wanted.find((part) => !all.some((name) => name.includes(part)))
if (unknown !== undefined) refuse(`no benchmark is named like ${unknown}: --help lists them`)
const names = all.filter(
  (name) => wanted.length === 0 || wanted.some((part) => name.includes(part)),
)
const [, label = ''] = against ?? []
const earlier =
  against &&
  checkoutOf(commitNamed(label) ?? refuse(`--against is '${label}': git has no such commit`))

for (const name of names) {
  process.stderr.write(`\n${name}\n`)
  if (earlier === undefined) run(name, import.meta.dirname, 'inherit')
  else {
    const before = run(name, join(earlier, 'bench'), 'pipe')
    if (before.status === refusedCode) continue
    const now = run(name, import.meta.dirname, 'pipe')
    process.stdout.write(sideBySide(now.printed, before.printed, label))
  }
}

/** Returns the benchmark's exit code, and what it printed if that is piped. */
function run(name: string, folder: string, output: 'inherit' | 'pipe') {
  const isEarlier = folder !== import.meta.dirname
  const preload = isEarlier ? [`--import=${import.meta.resolve('./refuse-missing-import.ts')}`] : []
  const { status, stdout } = spawnSync(
    process.execPath,
    [...process.execArgv, ...preload, '--expose-gc', join(folder, `${name}.bench.ts`), ...flags],
    { env, stdio: ['inherit', output, 'inherit'], encoding: 'utf8' },
  )
  if (status !== 0) process.exitCode = status ?? 1
  // A benchmark that refuses to run has already said why.
  if (status !== 0 && status !== refusedCode)
    process.stderr.write(`bench: ${name} failed${isEarlier ? ` on ${label}` : ''}\n`)
  return { status, printed: stdout ?? '' }
}

/** Removes a flag of this many words from the command line, and returns them. */
function takeFlag(flag: string, length: number): string[] | undefined {
  const index = words.indexOf(flag)
  return index === -1 ? undefined : words.splice(index, length)
}
