import { spawnSync } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

const root = join(import.meta.dirname, '..')
const scale = 20
const timeoutMs = 3_600_000

/**
 * Runs the test files that count their seeds or random cases with `scaled`, and multiplies those counts.
 * @param only a part of the files' paths
 * @returns the exit code
 */
export function runScaledTests(only: string): number {
  const files = globSync('packages/*/src/**/*.test.ts', { cwd: root }).filter(
    (file) =>
      file.includes(only) &&
      /testing\/(scaled|game-tests)\b/.test(readFileSync(join(root, file), 'utf8')),
  )
  if (files.length === 0) {
    process.stderr.write(`--only is '${only}': no randomised test has that in its path\n`)
    return 2
  }
  const vitest = join(root, 'node_modules/vitest/vitest.mjs')
  const words = [vitest, 'run', ...files, `--testTimeout=${timeoutMs}`]
  const env = { ...process.env, QUORATE_TEST_SCALE: String(scale) }
  return spawnSync(process.execPath, words, { cwd: root, env, stdio: 'inherit' }).status ?? 1
}
