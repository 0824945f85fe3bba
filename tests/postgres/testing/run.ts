import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect } from 'vitest'
import { start } from '../../../packages/cli/src/testing/command.ts'

/** A line of a stored `history.jsonl`. */
interface HistoryEvent {
  readonly process: number | string
  readonly type: 'invoke' | 'ok' | 'fail' | 'info'
  readonly f: string
  readonly value: unknown
}

export interface StoredRun {
  readonly history: readonly HistoryEvent[]
  readonly faults: readonly string[]
}

/** Runs one seed of one of this folder's systems, requires a pass, and returns what the command has stored. */
export async function runSystem(
  name: string,
  variables: NodeJS.ProcessEnv,
  ...flags: readonly string[]
): Promise<StoredRun> {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-postgres-run-'))
  const stored = (file: string) => readFileSync(join(folder, 'store', 'latest', file), 'utf8')
  try {
    const system = join(import.meta.dirname, `${name}.system.ts`)
    const args = ['test', system, '--runs', '1', '--threads', '1', '--no-shrink', ...flags]
    const { exitCode, stdout, stderr } = await start(args, variables, folder).result
    expect(exitCode, stdout + stderr).toBe(0)
    return {
      history: stored('history.jsonl')
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line)),
      faults: JSON.parse(stored('results.json')).faults,
    }
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}
