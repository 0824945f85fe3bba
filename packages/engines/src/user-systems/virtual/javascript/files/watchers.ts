import type { NodeState } from '../node-state.ts'
import { binding, type Path } from './binding.ts'

interface Watcher {
  start(path: Path, ...rest: unknown[]): unknown
  unref(): void
}

/** The kernel reports changes in real time. A file of the project does not change, so watching it is harmless. */
export function replaceWatchers({ link, directories }: NodeState): void {
  const { FSEvent } = Reflect.get(process, 'binding')('fs_event_wrap')
  for (const { prototype } of [FSEvent, binding.StatWatcher] as { prototype: Watcher }[]) {
    const { start } = prototype
    prototype.start = function (this: Watcher, path, ...rest) {
      if (directories.contain(path)) link.escape('watched a file in its working directory')
      const status = start.call(this, path, ...rest)
      // A step ends only when no real handle keeps the event loop alive.
      this.unref()
      return status
    }
  }
}
