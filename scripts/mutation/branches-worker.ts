/** Runs every search on the unmutated protocol under V8's block coverage, and lists the code that never ran. */

import { Session } from 'node:inspector/promises'
import { parentPort, workerData } from 'node:worker_threads'
import { unreachedBranches } from './coverage.ts'
import { type SourceFile, urlOf } from './source-files.ts'

export interface BranchesTask {
  readonly protocol: string
  readonly runs: number
  readonly files: readonly SourceFile[]
}

const { protocol, runs, files } = workerData as BranchesTask
const session = new Session()
session.connect()
await session.post('Profiler.enable')
await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true })
// V8 counts blocks only in code that is compiled after coverage has started.
const { completeSearch, searchNames } = await import('./searches.ts')
for (const name of searchNames(protocol, runs)) completeSearch(protocol, name)
const { result } = await session.post('Profiler.takePreciseCoverage')
parentPort?.postMessage(
  files.flatMap((file) =>
    unreachedBranches(file, result.find(({ url }) => url === urlOf(file.path))?.functions ?? []),
  ),
)
