import { nativeModule } from '../module-loading.ts'
import type { NodeState } from '../node-state.ts'
import { wrapFunction } from '../wrapping.ts'
import { binding, type Path } from './binding.ts'

type WatcherClass = { readonly prototype: object }

/** The kernel reports changes in real time. A file of the project does not change, so watching it is harmless. */
export function replaceWatchers({ link, directories }: NodeState): void {
  const { FSEvent } = nativeModule<{ FSEvent: WatcherClass }>('fs_event_wrap')
  for (const { prototype } of [FSEvent, binding.StatWatcher as WatcherClass]) {
    wrapFunction<unknown, { unref(): void }>(prototype, 'start', (real, args, watcher) => {
      if (directories.contain(args[0] as Path))
        link.escape('watched a file in its working directory')
      const status = real(...args)
      // A step ends only when no real handle keeps the event loop alive.
      watcher.unref()
      return status
    })
  }
}
