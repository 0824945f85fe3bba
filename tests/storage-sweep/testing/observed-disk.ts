import { Disk, DiskFile } from '@quorate/cluster/storage/disk'

/** A call of the storage code to the file system. */
export interface DiskCall {
  readonly name: string
  readonly path: string
  /** Of a write. */
  readonly bytes: Uint8Array | undefined
}

/** Takes the place of a call. It may look at the files before and after it calls `run`, or throw instead. */
export type DiskObserver = (call: DiskCall, run: () => Promise<unknown>) => Promise<unknown>

type Method = (this: object, ...parameters: unknown[]) => Promise<unknown>

const observers = new Map<string, DiskObserver>()
const paths = new WeakMap<object, string>()
let isInstalled = false

/** Passes the calls about the paths below a folder to an observer, until `work` has ended. The files are real. */
export async function observeDisk<Result>(
  folder: string,
  observer: DiskObserver,
  work: () => Promise<Result>,
): Promise<Result> {
  if (!isInstalled) install()
  observers.set(folder, observer)
  try {
    return await work()
  } finally {
    observers.delete(folder)
  }
}

/** Replicas take no `Disk` as an option, so the methods are replaced in the classes. */
function install(): void {
  isInstalled = true
  for (const name of ['open', 'rename', 'remove', 'syncDirectory']) observe(Disk.prototype, name)
  for (const name of ['write', 'sync', 'truncate']) observe(DiskFile.prototype, name)
}

function observe(prototype: object, name: string): void {
  const original: Method = Reflect.get(prototype, name)
  const replacement: Method = async function (...parameters) {
    const path = paths.get(this) ?? String(parameters[0])
    const bytes = name === 'write' ? (parameters[0] as Uint8Array) : undefined
    // A crash state is what `kill -9` leaves, which no fsync changes. Syncs would be most of the sweep's time.
    const run = async () =>
      name.startsWith('sync') ? undefined : await original.apply(this, parameters.slice(0, 2))
    const observer = [...observers].find(([folder]) => `${path}/`.startsWith(`${folder}/`))?.[1]
    const result = await (observer ? observer({ name, path, bytes }, run) : run())
    if (name === 'open') paths.set(result as object, path)
    return result
  }
  Reflect.set(prototype, name, replacement)
}
