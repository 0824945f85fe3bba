import type { FileOperation } from '../../../messages/files.ts'
import type { NodeSettings } from '../../lockstep/adapter.ts'
import type { NodeState } from '../node-state.ts'
import { scheduleFileWork } from '../thread-pool/file-work.ts'
import { intercept, native, wrap } from './binding.ts'
import { trackDescriptors } from './descriptors.ts'
import { replaceFileTimes } from './file-times.ts'
import { guardWrites } from './outside-writes.ts'
import { warnOfProjectFiles } from './project-files.ts'
import { splitJobs } from './split-jobs.ts'
import { giveTemporaryDirectory, seedTemporaryNames } from './temporary-files.ts'
import { replaceWatchers } from './watchers.ts'

const fs = process.getBuiltinModule('node:fs')

/** Hooks into `node:fs`. A call passes the hooks in the reverse of this order. */
export async function replaceFiles(node: NodeState, settings: NodeSettings): Promise<void> {
  skipRealSyncs()
  splitJobs()
  trackDescriptors()
  seedTemporaryNames(node)
  if (settings.reportsFiles) await reportFiles(node, settings.checksFileHooks ?? false)
  replaceFileTimes(node.fileTimes)
  if (node.threadPool.delays('files')) scheduleFileWork(node.threadPool, node.link.reporter)
  replaceWatchers(node)
  warnOfProjectFiles(node, settings.directory, settings.projectFolders ?? [])
  if (!settings.host) return
  guardWrites(node, Object.keys(settings.host.links))
  giveTemporaryDirectory(node.directories)
}

/**
 * Only the simulated disk loses data, so waiting for the real one is wasted. An `fstat` takes the place of a sync, since
 * it completes in the same ways and changes nothing. No file is opened for synchronous writes either.
 */
function skipRealSyncs(): void {
  for (const name of ['fsync', 'fdatasync']) {
    wrap(name, (real) => (fd, request) => {
      try {
        const stats = fs.fstatSync(fd as number)
        if (stats.isFile() || stats.isDirectory())
          return request && native.fstat!(fd, false, request)
      } catch {
        // The real function has the error for a bad descriptor.
      }
      return request === undefined ? real(fd) : real(fd, request)
    })
    intercept(name, () => () => undefined)
  }
  const { O_SYNC, O_DSYNC } = fs.constants
  for (const name of ['open', 'openFileHandle'])
    wrap(
      name,
      (real) =>
        (path, flags, ...rest) =>
          real(path, (flags as number) & ~(O_SYNC | O_DSYNC), ...rest),
    )
}

async function reportFiles(node: NodeState, checksHooks: boolean): Promise<void> {
  const { reportFileOperations } = await import('./report-operations.ts')
  const { interfaceWithoutHooks } = await import('./hook-check.ts')
  const checked: FileOperation<string>[] = []
  let note = (operation: FileOperation<string>): void => void checked.push(operation)
  reportFileOperations((operation) => note(operation))
  const missed = checksHooks && (await interfaceWithoutHooks(checked))
  if (missed) {
    const version = `Node.js ${process.versions.node}`
    node.link.escape(
      `runs on ${version}, where Quorate's private hooks miss the ${missed} calls of node:fs`,
    )
  }
  note = (operation) =>
    node.link.reporter.noteFileOperation(operation, node.threadPool.isPerforming)
}
