// A file outside a host's directories would outlast the run and mislead the next, and it may be part of the user's project.

import type { NodeState } from '../node-state.ts'
import { beforeEachChange, isDevice, realPathOf } from './path-changes.ts'

/** Ends the test before a host changes such a file through `node:fs`. */
export function guardWrites(node: NodeState): void {
  beforeEachChange((path) => stopUnlessOwn(node, path))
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
