/** Shows which test files cost the most. `tests/setup/processor-time.ts` measures them. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'

export interface FileTime {
  readonly file: string
  readonly processorSeconds: number
}

const printedFiles = 20

/** Writes the times of all files to a record, slowest first, and returns the lines that CI prints. */
export function recordTimes(times: readonly FileTime[], recordFile: string): string[] {
  if (times.length === 0) return []
  const rows = times
    .toSorted((left, right) => right.processorSeconds - left.processorSeconds)
    .map(({ file, processorSeconds }) => `${processorSeconds.toFixed(1).padStart(7)} s  ${file}`)
  mkdirSync(dirname(recordFile), { recursive: true })
  writeFileSync(recordFile, `${rows.join('\n')}\n`)
  const total = times.reduce((sum, { processorSeconds }) => sum + processorSeconds, 0)
  return [
    `The test files used ${Math.round(total)} s of processor time. ${recordFile} lists all. The slowest:`,
    ...rows.slice(0, printedFiles),
  ]
}
