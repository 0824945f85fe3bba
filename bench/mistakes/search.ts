import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { sized } from '../size.ts'
import type { Mistake, Server } from './catalog.ts'

/** The part of `quorate test --json` that the benchmark reads. */
export interface SearchResult {
  readonly verdict: string
  readonly seed: number
  readonly runs: readonly unknown[]
  readonly properties: readonly { name: string; verdict: string }[]
}

/** Runs `quorate test` with its default search on a server, which is correct unless a mistake is given. */
export function search(
  cli: string,
  firstSeed: string,
  server: Server,
  mistake?: Mistake,
): SearchResult {
  const system = join(import.meta.dirname, server, `${server}.system.ts`)
  const store = mkdtempSync(join(tmpdir(), 'quorate-bench-'))
  const flags = ['--no-shrink', '--json', '--store', store, '--seed', firstSeed]
  const size = sized([], ['--test-count', '1', '--time-limit', '2'])
  const { stdout, stderr } = spawnSync(process.execPath, [cli, 'test', system, ...flags, ...size], {
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
    env: { ...process.env, MISTAKE: mistake ?? '' },
  })
  rmSync(store, { recursive: true, force: true })
  const result: Partial<SearchResult> = JSON.parse(stdout || '{}')
  if (result.runs === undefined)
    throw new Error(`quorate test gave no result for ${system}: ${stdout}${stderr}`)
  return result as SearchResult
}
