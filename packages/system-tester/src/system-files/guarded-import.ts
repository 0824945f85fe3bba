import { AsyncLocalStorage } from 'node:async_hooks'
import { constants } from 'node:fs'
import { devNull, tmpdir } from 'node:os'
import { dirname, sep } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { UsageError } from '@quorate/primitives/usage-error'
import { cacheFolderPath } from '@quorate/user-code/loader/cache-folder'
import {
  binding,
  isRequest,
  type NativeCall,
  native,
  type Path,
  removeWrappers,
  wrap,
} from '../adapters/javascript/files/binding.ts'
import { trackDescriptors } from '../adapters/javascript/files/descriptors.ts'
import {
  beforeEachChange,
  isDevice,
  realPathOf,
} from '../adapters/javascript/files/path-changes.ts'
import { recordImport } from '../function-coverage/harness-coverage.ts'

/** Other code of this process may write meanwhile, so the guard applies only in the context of the import. */
const guards = new AsyncLocalStorage<(path: string) => void>()
let importsUnderWay = 0

/** Newer versions of Node.js write a whole file in one native job. A host splits such jobs instead. */
const writeJobs = binding.WriteFileJob?.prototype as { run: NativeCall } | undefined
const runWriteJob = writeJobs?.run as NativeCall
/** A module need not await its work, so the guard outlasts the import. A write in that time is dropped without an error. */
const lingerMs = 1_000

/**
 * Imports a system's file into this process, where files are real. Its modules may write only temporary files.
 * @throws UsageError if one tries to change another file through `node:fs`, even if it catches the error
 */
export async function importWithoutWrites<Exports>(
  file: string,
  load: () => Promise<Exports>,
): Promise<Exports> {
  let refuse: (error: UsageError) => void
  const refused = new Promise<never>((_, reject) => (refuse = reject))
  const guard = (path: string): void => {
    const isIn = (folder: string) => path.startsWith(realPathOf(folder) + sep)
    if (isIn(tmpdir()) && ![dirname(realPathOf(file)), process.cwd()].some(isIn)) return
    // The compiler writes there, and not the user's code. It also marks there when it has trimmed its folder.
    if ((path + sep).startsWith(realPathOf(dirname(cacheFolderPath('typescript'))) + sep)) return
    const error = new UsageError(
      `${file} was about to change ${path} while it was loaded. Its top level must only define things: ` +
        'import a module that writes files from inside start or client',
    )
    refuse(error)
    throw error
  }
  if (importsUnderWay++ === 0) addHooks()
  // The file's top level and the roles' commands run before the test has a runner, which then keeps the recording on.
  const stopRecording = recordImport()
  const loaded = guards.run(guard, async () => {
    const exports = await load()
    // A stream opens its file only in a later tick.
    await setImmediate()
    return exports
  })
  try {
    return await Promise.race([refused, loaded])
  } finally {
    setTimeout(() => {
      stopRecording()
      if (--importsUnderWay === 0) removeHooks()
    }, lingerMs).unref()
  }
}

function addHooks(): void {
  trackDescriptors()
  beforeEachChange((path) => guards.getStore()?.(path))
  for (const name of Object.keys(binding))
    if (/^[a-z]/.test(name) && typeof binding[name] === 'function') ignoreRefusals(name)
  if (!writeJobs) return
  writeJobs.run = function (this: { ondone(error: null): void }, path) {
    try {
      if (!isDevice(path as Path)) guards.getStore()?.(realPathOf(path as Path))
    } catch {
      return queueMicrotask(() => this.ondone(null))
    }
    return runWriteJob.call(this, path)
  }
}

/** A refused asynchronous call succeeds without an effect, since an error that nobody handles would end this process. */
function ignoreRefusals(name: string): void {
  wrap(name, (real) => (...args) => {
    try {
      return real(...args)
    } catch (error) {
      const request = args.find((one) => isRequest(one) || one === binding.kUsePromises)
      if (!(error instanceof UsageError && request)) throw error
      return name.startsWith('open')
        ? native[name]!(devNull, constants.O_RDWR, 0, request)
        : native.access!(tmpdir(), constants.F_OK, request)
    }
  })
}

function removeHooks(): void {
  removeWrappers()
  if (writeJobs) writeJobs.run = runWriteJob
  guards.disable()
}
