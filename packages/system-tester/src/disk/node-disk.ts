import type { Random } from '@quorate/primitives/random'
import { equalBytes } from '@quorate/protocol-api'
import type { FileOperation, FileTree, NodeFiles } from '../messages/files.ts'
import { type FileSystem, SimulatedDisk } from './simulated-disk.ts'

/**
 * A node works on real files, and its adapter reports each operation to a simulated disk. After a crash, the real files
 * are replaced with what that disk has. They are compared first, which finds any write that the adapter did not see.
 */
export class NodeDisk {
  readonly #files: NodeFiles
  readonly #fileSystem: FileSystem | undefined
  #disk: SimulatedDisk
  /** The first file that differed. From then on, crashes leave the real files as they are. */
  #differingPath: string | undefined

  constructor(files: NodeFiles, fileSystem?: FileSystem) {
    this.#files = files
    this.#fileSystem = fileSystem
    this.#disk = new SimulatedDisk(fileSystem)
  }

  /** The real directory has been emptied. */
  clear(): void {
    this.#disk = new SimulatedDisk(this.#fileSystem)
  }

  /** Why a power loss cannot reach all of the node's data, as a phrase to follow the node's name. */
  get escape(): string | undefined {
    if (this.unseenChange !== undefined) return this.unseenChange
    const path = this.#disk.writtenOutside
    return path && `wrote ${path}, which is outside its working directory and so keeps all writes`
  }

  /** The same for a crash within a step. */
  get unseenChange(): string | undefined {
    return (
      this.#differingPath &&
      `changed ${this.#differingPath} in a way that the simulated disk cannot see, such as native code, mmap or a symbolic link, so it kept all its writes`
    )
  }

  apply(operation: FileOperation): void {
    this.#disk.apply(operation)
  }

  /** Undoes the rest of a step in which the node has crashed. */
  undo(operations: readonly FileOperation[]): void {
    if (this.#matches(this.#disk.treeAfter(operations)) && operations.length > 0)
      this.#files.replace(this.#disk.tree())
  }

  /** @returns a phrase for each thing that was lost or torn */
  losePower(random: Random): string[] {
    if (!this.#matches(this.#disk.tree())) return []
    const phrases = this.#disk.losePower(random)
    if (phrases.length > 0) this.#files.replace(this.#disk.tree())
    return phrases
  }

  #matches(expected: FileTree): boolean {
    const real = this.#files.read()
    this.#differingPath ??= [...real.keys(), ...expected.keys()].sort().find((path) => {
      // SQLite maps this index of its write-ahead log, and rebuilds it after a crash.
      if (path.endsWith('-shm') && real.has(path.replace(/shm$/, 'wal'))) return false
      const [one, other] = [real.get(path), expected.get(path)]
      return one instanceof Uint8Array && other instanceof Uint8Array
        ? !equalBytes(one, other)
        : one !== other
    })
    return this.#differingPath === undefined
  }
}
