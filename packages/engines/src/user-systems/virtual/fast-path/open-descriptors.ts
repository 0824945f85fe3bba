import { observe } from '../javascript/files/binding.ts'

const { closeSync } = process.getBuiltinModule('node:fs')

/** The native side of a `FileHandle`. */
interface NativeHandle {
  readonly fd: number
  close(): Promise<void>
}

/** The files that one node has open. The operating system would close them when the node is killed. */
export class OpenDescriptors {
  readonly plain = new Set<number>()
  /** By descriptor, so that a closed handle is forgotten when its number is used again. */
  readonly handles = new Map<number, NativeHandle>()

  closeAll(): void {
    for (const fd of this.plain) closeSync(fd)
    for (const handle of this.handles.values()) if (handle.fd >= 0) handle.close().catch(() => {})
  }
}

export function trackDescriptors(current: () => OpenDescriptors): void {
  observe('open', (fd: number) => current().plain.add(fd))
  observe('close', (_: undefined, fd: number) => current().plain.delete(fd))
  observe('openFileHandle', (handle: NativeHandle) => current().handles.set(handle.fd, handle))
}
