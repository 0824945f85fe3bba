import { readdirSync, readFileSync } from 'node:fs'
import { basename } from 'node:path'
import { parseProcStat } from '@quorate/operating-system/proc-stat'
import { ProcessGroups } from '../../job/process-groups.ts'
import { isExecutable, type NodeCommand } from '../launch/launch.ts'
import type { Adapter, AdapterSettings, Unsupported } from '../lockstep/adapter.ts'
import { LinkedProcess } from '../lockstep/linked-process.ts'
import { remoteProgram } from '../lockstep/remote-node.ts'
import { isLinkedWithGlibc, preloadLibrary } from '../native/preload-library.ts'

/** Even a stripped binary has the paths of the standard library, for its panics. */
export function isRustBinary(bytes: Buffer): boolean {
  return ['library/std/src/', 'library\\std\\src\\'].some((path) => bytes.includes(path))
}

/** Runs each node in a process of its own, with a library that replaces functions of the C library. */
export async function rustAdapter(
  { bin, args }: NodeCommand,
  bytes: Buffer,
  settings: AdapterSettings,
  signal: AbortSignal,
): Promise<Adapter | Unsupported> {
  if (process.platform !== 'linux') return { unsupported: 'Virtual time for Rust needs Linux.' }
  if (!isExecutable(bin)) return { unsupported: `${basename(bin)} is not executable.` }
  if (!isLinkedWithGlibc(bytes))
    return {
      unsupported: `${basename(bin)} is not dynamically linked with glibc: for virtual time, build it for a target that ends in -linux-gnu.`,
    }
  const library = await preloadLibrary('Rust', signal)
  if (typeof library !== 'string') return library
  const groups = new ProcessGroups()
  const command = { executable: bin, args, env: { LD_PRELOAD: library } }
  const program = remoteProgram((node, receive) => {
    const child = new LinkedProcess(groups, command, node.directory)
    const link = child.start(node, receive, 'bypassed the C library to write its standard output')
    const escapeInStep = () =>
      isBlocked(child.pid)
        ? 'blocked in a system call that the adapter does not replace'
        : undefined
    return { ...link, escapeInStep }
  }, settings)
  return { program, close: () => groups.close() }
}

/** Whether all threads sleep, and none of them in a call on the link to the harness, which is descriptor 3. */
function isBlocked(pid: number | undefined): boolean {
  try {
    return readdirSync(`/proc/${pid}/task`).every((thread) => {
      const fileOf = (name: string) => readFileSync(`/proc/${pid}/task/${thread}/${name}`, 'utf8')
      return parseProcStat(fileOf('stat')).state === 'S' && !/^\d+ 0x3 /.test(fileOf('syscall'))
    })
  } catch {
    // The process has ended, or the kernel does not tell.
    return false
  }
}
