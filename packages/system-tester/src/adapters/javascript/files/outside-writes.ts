// A file outside a host's directories would outlast the run and mislead the next, and it may be part of the user's project.

import type { NodeState } from '../node-state.ts'
import { absolute } from './node-directories.ts'
import { beforeEachChange, isDevice, realPathOf } from './path-changes.ts'

const { basename } = process.getBuiltinModule('node:path')

/**
 * Ends the test before a host changes such a file through `node:fs`.
 * @param links the names of the role's files in the working directory
 */
export function guardWrites(node: NodeState, links: readonly string[]): void {
  const linked = links.map(absolute)
  beforeEachChange((path) => {
    // A power loss would bring the link back, in place of what the host has synced.
    if (linked.includes(absolute(path)))
      node.link.stop(
        `was about to change ${basename(path)}, which is one of its role's files. Let the program keep its data under another name`,
      )
    stopUnlessOwn(node, path)
  })
}

/** The same for native code that is about to write to this path. */
export function stopWriteOutside(node: NodeState, path: string): void {
  if (node.link.isHost && !isDevice(path)) stopUnlessOwn(node, realPathOf(path))
}

function stopUnlessOwn({ link, directories }: NodeState, path: string): void {
  if (directories.contain(path)) return
  link.stop(
    `was about to change ${path}, which is outside its working directory and would outlast the run. ` +
      'Give the program a relative path, or one in os.tmpdir()',
  )
}
