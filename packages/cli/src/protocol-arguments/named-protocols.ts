import type { Protocol } from '@quorate/protocol-api'
import { chainStateOf } from '@quorate/protocol-api/contract/chain-state'
import { protocolFile } from '@quorate/protocols/define-protocol'
import { impureCallWarning } from '@quorate/user-code/loader/impure-call-warning'
import { loadedFiles, loadProtocols } from '@quorate/user-code/loader/user-protocol'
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

/** A chain's state differs silently, and a check sees only the calls that happen. So such a chain always gets the warning. */
export function warnOfImpureState(protocol: Protocol | undefined): void {
  if (protocol && chainStateOf(protocol))
    warnOfImpureCalls(loadedFiles(), 'the nodes may get different states')
}

export function warnOfImpureCalls(files: readonly string[], consequence?: string): void {
  for (const file of files) {
    const warning = impureCallWarning(file, consequence)
    if (warning) printNotice(warning)
  }
}
