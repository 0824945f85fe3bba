import { rmSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { hasMistake } from '../catalog.ts'

const name = 'worker.lock'
const touchIntervalMs = 500
export const staleAfterMs = 3000

/** Guards against starting a second worker in the working directory. Throws if another worker seems to run. */
export function lockDirectory(): void {
  const lock = statSync(name, { throwIfNoEntry: false })
  // The age is negative if the clock has been set back.
  const isFresh = lock && Math.abs(Date.now() - lock.mtimeMs) < staleAfterMs
  // A kill leaves the file behind, and every later start then fails. Reported in
  // https://github.com/stacks-network/stacks-core/issues/658 and, with a check of the process id that always passes, in
  // https://github.com/elizaOS/eliza/issues/11222
  if (hasMistake('stale-lock-file') ? lock : isFresh)
    throw new Error(`another worker holds ${name}`)
  writeFileSync(name, `${process.pid}`)
  setInterval(() => utimesSync(name, new Date(), new Date()), touchIntervalMs).unref()
  process.once('exit', () => rmSync(name, { force: true }))
}
