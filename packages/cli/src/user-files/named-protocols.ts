import { protocolFile } from '@quorate/core/user-protocols'
import { impureCallWarning } from '@quorate/engines/user-files/impure-call-warning'
import { loadedFiles, loadProtocols } from '@quorate/engines/user-files/user-protocol'
import { printNotice } from '../process/terminal-job.ts'

/** Loads those of a command's protocols that are in files, and prints the warnings of each file once. */
export async function loadNamedProtocols(names: readonly string[]): Promise<void> {
  const earlier = loadedFiles()
  await loadProtocols(
    names.filter((name) => !earlier.includes(protocolFile(name) ?? name)),
    printNotice,
  )
  warnOfImpureCalls(loadedFiles().slice(earlier.length))
}

export function warnOfImpureCalls(files: readonly string[]): void {
  for (const file of files) {
    const warning = impureCallWarning(file)
    if (warning) printNotice(warning)
  }
}
