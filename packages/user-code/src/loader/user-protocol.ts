import { createHash } from 'node:crypto'
import { existsSync, realpathSync } from 'node:fs'
import { similarFile } from '@quorate/operating-system/similar-file'
import { oneLine, UsageError, withUsageErrors } from '@quorate/primitives/usage-error'
import { catalogue, variantNamed } from '@quorate/protocols'
import { protocolFile, registerProtocolFile } from '@quorate/protocols/define-protocol'
import { userProtocols } from '@quorate/protocols/define-protocol/registry'
import { jobCode } from '../job-code.ts'
import { isCodeStopped } from '../watchdog/code-stopped.ts'
import { expectUsersCode } from '../watchdog/watchdog.ts'
import type { UnusedImports } from './build-types.ts'
import { type Exports, loadFile } from './import-file.ts'
import { loadErrorText } from './load-error.ts'

type Notify = (sentence: string) => void

/** The files of the current job's protocols. */
export function loadedFiles(): readonly string[] {
  return [...jobCode().protocols]
}

/** The real paths of a loaded file, and of those of the user's source files that it imports. */
export function ownFilesOf(file: string): readonly string[] {
  return jobCode().files.get(file)?.ownFiles ?? []
}

/**
 * Resolves the protocols of the current job, also for the threads that it starts. Names and paths are resolved before the
 * first `await`. The name of a protocol in a file is that file, as it was typed.
 * @throws UsageError if a file defines no protocol
 */
export async function loadProtocols(names: readonly string[], notify?: Notify): Promise<void> {
  const load = async (name: string) => {
    if (protocolFile(name) !== undefined) {
      jobCode().protocols.add(name)
      // The line in the user's file can be far down the stack when a check of the schema fails.
      Error.stackTraceLimit = Math.max(Error.stackTraceLimit, 50)
      const exported = await exportsOf(name, { notify })
      withUsageErrors(() => registerProtocolFile(name, exported))
    }
    await pinProtocol(name)
  }
  const withoutBugs = names.map((name) => protocolFile(name) ?? name.replace(/\+.*/, ''))
  await Promise.all([...new Set(withoutBugs)].map(load))
}

/** Gives the current job the protocol that has this name now. */
export async function pinProtocol(name: string): Promise<void> {
  userProtocols.pin(name)
  if (userProtocols.get(name)) await expectUsersCode()
}

/**
 * Loads the protocols of a job that runs in threads.
 * @throws UsageError for a protocol that was only defined in this thread
 */
export async function loadForThreads(names: readonly string[], notify: Notify): Promise<void> {
  await loadProtocols(names, notify)
  for (const name of names) {
    const { protocol } = withUsageErrors(() => variantNamed(name))
    if (protocolFile(name) !== undefined || catalogue.includes(protocol)) continue
    throw new UsageError(
      `this job runs in threads, which load a protocol from its file: give a path such as './${protocol.name}.ts'`,
    )
  }
}

/** In a thread: loads the protocols of its job. */
export function loadInheritedProtocols(): Promise<void> {
  return loadProtocols(loadedFiles())
}

interface LoadOptions {
  /** Appended to the file's URL, to load another copy of it. */
  readonly query?: string
  readonly unusedImports?: UnusedImports
  readonly notify?: Notify | undefined
}

/**
 * Loads a file for the current job.
 * @throws UsageError if the file cannot be loaded, or if the job began with another version of it
 */
export async function exportsOf(file: string, options: LoadOptions = {}): Promise<Exports> {
  const { query, unusedImports, notify } = options
  const { files } = jobCode()
  const first = files.get(file)
  if (!first && !existsSync(file))
    throw new UsageError(`there is no file ${file}${similarFile(file)}`)
  const realPath = first?.realPath ?? realpathSync(file)
  try {
    const copy = query && (await (await loadFile(realPath, unusedImports)).copy(query))
    const { exports, version, ownFiles, warnings } = await loadFile(realPath, unusedImports)
    for (const warning of first ? [] : warnings) notify?.(warning)
    if (!first) files.set(file, { realPath, version, ownFiles })
    if (!first || first.version === version) return copy || exports
  } catch (error) {
    if (isCodeStopped(error)) throw error
    throw new UsageError(`${file} cannot be loaded: ${oneLine(loadErrorText(error))}`)
  }
  throw new UsageError(`${file} or a file that it imports changed while it was in use: start again`)
}

/** A hash of the current job's protocols: their names, their files, and all that these import. */
export function loadedCodeHash(): string {
  const code = loadedFiles().map((file) => `${file}\n${jobCode().files.get(file)?.version}\n`)
  return code.length === 0
    ? ''
    : createHash('sha256').update(code.join('')).digest('hex').slice(0, 12)
}
