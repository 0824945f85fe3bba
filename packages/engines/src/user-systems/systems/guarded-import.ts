import { AsyncLocalStorage } from 'node:async_hooks'
import { tmpdir } from 'node:os'
import { dirname, sep } from 'node:path'
import { UsageError } from '../../usage-error.ts'
import {
  binding,
  type NativeCall,
  type Path,
  removeWrappers,
} from '../virtual/javascript/files/binding.ts'
import { beforeEachChange, isDevice, realPathOf } from '../virtual/javascript/files/path-changes.ts'

/** Other code of this process may write meanwhile, so the guard applies only in the context of the import. */
const guards = new AsyncLocalStorage<(path: string) => void>()
let importsUnderWay = 0

/** Newer versions of Node.js write a whole file in one native job. A host splits such jobs instead. */
const writeJobs = binding.WriteFileJob?.prototype as { run: NativeCall } | undefined
const runWriteJob = writeJobs?.run as NativeCall

/**
 * Imports a system's file into this process, where files are real. Its modules may write only temporary files.
 * @throws UsageError if one tries to change another file, even if it catches the error
 */
export async function importWithoutWrites<Exports>(
  file: string,
  load: () => Promise<Exports>,
): Promise<Exports> {
  let refusal: UsageError | undefined
  const guard = (path: string): void => {
    const isIn = (folder: string) => path.startsWith(realPathOf(folder) + sep)
    if (isIn(tmpdir()) && ![dirname(realPathOf(file)), process.cwd()].some(isIn)) return
    refusal ??= new UsageError(
      `${file} was about to change ${path} while it was loaded. Its top level must only define things: ` +
        'import a module that writes files from inside start or client',
    )
    throw refusal
  }
  if (importsUnderWay++ === 0) addHooks()
  const [outcome] = await Promise.allSettled([guards.run(guard, load)])
  if (--importsUnderWay === 0) {
    removeHooks()
  }
  if (refusal) throw refusal
  if (outcome.status === 'rejected') throw outcome.reason
  return outcome.value
}

function addHooks(): void {
  beforeEachChange((path) => guards.getStore()?.(path))
  if (!writeJobs) return
  writeJobs.run = function (this: unknown, path) {
    if (!isDevice(path as Path)) guards.getStore()?.(realPathOf(path as Path))
    return runWriteJob.call(this, path)
  }
}

function removeHooks(): void {
  removeWrappers()
  if (writeJobs) writeJobs.run = runWriteJob
  guards.disable()
}
