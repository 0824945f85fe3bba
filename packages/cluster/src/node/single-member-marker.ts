import { existsSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { NodeOptionsError } from '../config/node-options.ts'

// A directory for `quorate etcd` may learn its members only at its first start. If its revision came from the clock, no
// other restore has the same store, so its peers would refuse it and the cluster would wait for ever. The empty file
// `single-member` lets that first start say so at once. Safety does not depend on it: peers compare their backups' digests.

const markerPath = (directory: string) => join(directory, 'single-member')

export function markSingleMember(directory: string): void {
  writeFileSync(markerPath(directory), '')
}

/** @throws NodeOptionsError if a restored directory cannot begin a cluster of this size */
export function checkRestoredSize(directory: string, members: number): void {
  if (members === 1 || !existsSync(markerPath(directory))) return
  throw new NodeOptionsError(
    `${directory} was restored as the only member, with a revision from the clock, but --initial-cluster lists ${members} members, which all need the same revision: empty the directory of every member, and run 'quorate restore' again with --name and --initial-cluster. It then prints the --bump-revision to give on every machine`,
  )
}

export function removeSingleMemberMarker(directory: string): void {
  rmSync(markerPath(directory), { force: true })
}
