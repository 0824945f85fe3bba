/**
 * Runs the benchmarks, `bench/*.bench.ts`, each in its own process, so that the code that the compiler
 * optimized for one does not affect the next. `npm run bench -- NAME ...` runs those whose file name
 * contains one of the names. Flags after the names are passed on to them.
 */
import { spawnSync } from 'node:child_process'
import { globSync } from 'node:fs'
import { basename, join } from 'node:path'

const words = process.argv.slice(2)
const firstFlag = words.findIndex((word) => word.startsWith('-'))
const wanted = firstFlag === -1 ? words : words.slice(0, firstFlag)
const flags = words.slice(wanted.length)
const files = globSync('*.bench.ts', { cwd: import.meta.dirname })
  .filter((file) => wanted.length === 0 || wanted.some((name) => file.includes(name)))
  .sort()

if (files.length === 0) {
  process.stderr.write(`bench: no benchmark is named like ${wanted.join(' or ') || '*.bench.ts'}\n`)
  process.exitCode = 2
}
for (const file of files) {
  process.stderr.write(`\n${basename(file, '.bench.ts')}\n`)
  const { status } = spawnSync(
    process.execPath,
    [...process.execArgv, '--expose-gc', join(import.meta.dirname, file), ...flags],
    { stdio: 'inherit' },
  )
  if (status !== 0) process.exitCode = status ?? 1
}
