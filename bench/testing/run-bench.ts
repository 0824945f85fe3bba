import { spawnSync } from 'node:child_process'
import { join } from 'node:path'

/** A guard against a benchmark that hangs. Some compile Go or start Kubernetes, which is slow on a busy machine. */
const timeoutMs = 400_000

export function runBench(...words: string[]) {
  const program = [join(import.meta.dirname, '../main.ts')]
  return spawnSync(process.execPath, [...program, ...words], {
    encoding: 'utf8',
    timeout: timeoutMs,
  })
}
