import type { NodeOptions } from '../config/node-options.ts'
import { UnprotectedPeersError } from '../config/unprotected-peers.ts'
import { CorruptStoreError } from '../etcd/comparison/corrupt-file.ts'
import { ChangedStateError } from '../host/replay-check.ts'
import { NotAMemberError } from '../members/member-identity.ts'
import { NodeKeysError } from '../network/node-keys.ts'
import { DirectoryInUseError } from '../storage/directory-lock.ts'
import { LogDamageError } from '../storage/log-format.ts'

export const exitCodes = { unusable: 2, internal: 70 } as const

const explained = [
  LogDamageError,
  DirectoryInUseError,
  NodeKeysError,
  NotAMemberError,
  CorruptStoreError,
  ChangedStateError,
  UnprotectedPeersError,
]
const pathCodes = [
  'EACCES',
  'EPERM',
  'EROFS',
  'ENOENT',
  'ENOTDIR',
  'EEXIST',
  'EISDIR',
  'ENAMETOOLONG',
]

/** One line and an exit code for an error that the user can fix; undefined for any other. */
export function explainFailure(
  error: unknown,
  { directory, bind, etcd }: Pick<NodeOptions, 'directory' | 'bind' | 'etcd'>,
): { readonly line: string; readonly exitCode: number } | undefined {
  if (!(error instanceof Error)) return undefined
  const unusable = (line: string) => ({ line, exitCode: exitCodes.unusable })
  if (explained.some((kind) => error instanceof kind)) return unusable(error.message)
  const { code = '', syscall, path, port } = error as NodeJS.ErrnoException & { port?: number }
  // With etcd's flags a node listens on several hosts, and only the error says which one failed.
  const { address, hostname } = error as { address?: string; hostname?: string }
  const host = (etcd && (address ?? hostname)) ?? bind
  if (code === 'ENOSPC' || code === 'EDQUOT') {
    // The flags are right, so a supervisor should try again.
    const line = `the disk of ${directory} is full (${code}): make room and start the node again; nothing acknowledged is lost`
    return { line, exitCode: exitCodes.internal }
  }
  if (code === 'EADDRINUSE') {
    return unusable(
      `port ${port} of ${host} is in use (${code}): stop what listens there, or choose another port`,
    )
  }
  if (port !== undefined && code === 'EACCES') {
    return unusable(`this user may not listen on port ${port} (${code}): choose one above 1023`)
  }
  if (syscall === 'listen' || syscall === 'getaddrinfo') {
    return unusable(
      `cannot listen on ${host} (${code}): give ${etcd ? 'the --listen flags' : '--bind'} an address of this machine`,
    )
  }
  return path !== undefined && pathCodes.includes(code)
    ? unusable(`cannot use ${path}: ${error.message}`)
    : undefined
}
