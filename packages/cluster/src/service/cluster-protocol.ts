import { Console } from 'node:console'
import { createHash } from 'node:crypto'
import { realpathSync } from 'node:fs'
import { oneLine, UsageError, withUsageErrors } from '@quorate/primitives/usage-error'
import { type Variant, variantNamed } from '@quorate/protocols'
import { protocolFile, registerProtocolFile } from '@quorate/protocols/define-protocol'
import { jobCode } from '@quorate/user-code/job-code'
import { exportsOf, loadProtocols } from '@quorate/user-code/loader/user-protocol'
import { watchProcess } from '@quorate/user-code/watchdog/watchdog'

/** What another process needs to load the same code. */
export interface ProtocolReference {
  /** A built-in name or an absolute path, perhaps with a planted bug. */
  readonly name: string
  /** A hash of the file and of all that it imports. */
  readonly version?: string
  /** The limit for one call of its code, if the user has set one. */
  readonly callLimitSeconds?: number | undefined
}

/** A protocol for real processes. It has the name that it declares, since data and peers outlast a path. */
export interface ClusterProtocol extends Variant {
  /** The absolute path; undefined for a built-in protocol. */
  readonly file: string | undefined
  readonly reference: ProtocolReference
}

/** @throws UsageError */
export async function loadClusterProtocol(
  name: string,
  notify?: (sentence: string) => void,
): Promise<ClusterProtocol> {
  const typed = protocolFile(name)
  if (typed === undefined) {
    const variant = withUsageErrors(() => variantNamed(name.toLowerCase()))
    return { ...variant, file: undefined, reference: { name: name.toLowerCase() } }
  }
  // A parent process takes the first output for the signal that its child is ready.
  globalThis.console = new Console(process.stderr)
  await loadProtocols([name], notify)
  const exported = await exportsOf(typed)
  const bug = name.slice(typed.length)
  const variant = withUsageErrors(() => variantNamed(registerProtocolFile(typed, exported) + bug))
  const file = realpathSync(typed)
  const version = createHash('sha256')
    .update(jobCode().files.get(typed)?.version ?? '')
    .digest('hex')
  const callLimitSeconds = jobCode().watch?.limitSeconds
  return { ...variant, file, reference: { name: file + bug, version, callLimitSeconds } }
}

/** In a node's process: loads the protocol of its cluster, or exits as a node does for wrong flags. */
export async function loadReferenced(reference: ProtocolReference): Promise<Variant> {
  const { name, version, callLimitSeconds } = reference
  watchProcess(callLimitSeconds, exitWith)
  try {
    const loaded = await loadClusterProtocol(name)
    if (loaded.reference.version === version) return loaded
    throw new UsageError(
      `${loaded.file} or a file that it imports has changed since the other nodes started: restart the whole cluster`,
    )
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
    exitWith(error)
  }
}

function exitWith({ message }: UsageError): never {
  process.stderr.write(`${oneLine(message)}\n`)
  process.exit(2)
}
