import type { Random } from '@quorate/primitives/random'
import type { FileOperation, FileTree } from '../messages/files.ts'
import { SimulatedFile } from './simulated-file.ts'

export type FileSystem = 'posix' | 'ext4'

class Directory {
  entries = new Map<string, Entry>()
  readonly durable = new Map<string, Entry>()
}

type Entry = SimulatedFile | Directory
/** A name in a directory, and what it now refers to. */
type Binding = readonly [directory: Directory, name: string, entry: Entry | undefined]

/** A change of names that reaches the disk whole or not at all. A rename has two bindings. */
interface NameChange {
  readonly text: string
  readonly bindings: readonly Binding[]
}

/** The share of power losses that keep nothing unsynced, which is the case that most bugs need. */
const loseAllShare = 0.4

/**
 * A node's working directory, with no more durability than POSIX promises: `fsync` of a file makes its contents
 * durable, and only `fsync` of its directory makes its name durable. Or as forgiving as ext4 with `data=ordered` (Pillai et
 * al., "All File Systems Are Not Created Equal", 2014): one journal has all names, and any `fsync` commits it.
 */
export class SimulatedDisk {
  /** The first file outside the directory that the node has written. */
  writtenOutside: string | undefined
  readonly #root = new Directory()
  /** What each inode refers to. For a file outside the directory, only its path is kept. */
  readonly #opened = new Map<string, Entry | string>()
  readonly #isExt4: boolean
  #unsynced: NameChange[] = []

  constructor(fileSystem: FileSystem = 'posix') {
    this.#isExt4 = fileSystem === 'ext4'
  }

  /** An operation on a path that is not known here has no effect. The real files then differ from `tree`. */
  apply(operation: FileOperation): void {
    if (operation.kind === 'open') return this.#open(operation.inode, operation.path)
    if (!('inode' in operation)) return this.#changeNames(operation)
    const entry = this.#opened.get(operation.inode)
    if (this.#isExt4 && operation.kind === 'sync') this.#persistNames(() => true)
    if (typeof entry === 'string') {
      if (operation.kind === 'write') this.writtenOutside ??= entry
    } else if (entry instanceof Directory) this.#persistNames((_, directory) => directory === entry)
    else if (operation.kind === 'write')
      entry?.write(operation.offset ?? entry.length, operation.data)
    else if (operation.kind === 'truncate') entry?.truncate(operation.size)
    else if (operation.range) entry?.syncRange(operation.range)
    else entry?.sync()
  }

  /** What the node would read. Hard links to one file share one array. */
  tree(): FileTree {
    const tree: FileTree = new Map()
    const read = new Map<Entry, Uint8Array | 'directory'>()
    for (const [path, entry] of pathsIn(this.#root)) {
      const contents =
        read.get(entry) ?? (entry instanceof Directory ? 'directory' : entry.contents())
      read.set(entry, contents)
      tree.set(path, contents)
    }
    return tree
  }

  /** What the node would read after these further operations. */
  treeAfter(operations: readonly FileOperation[]): FileTree {
    const disk = new SimulatedDisk()
    const copies = new Map<Entry | string, Entry>([[this.#root, disk.#root]])
    for (const [path, entry] of pathsIn(this.#root)) {
      const copy =
        copies.get(entry) ?? (entry instanceof Directory ? new Directory() : copyOf(entry))
      const [directory, name] = disk.#find(path) as Binding
      directory.entries.set(name, copy)
      copies.set(entry, copy)
    }
    for (const [inode, entry] of this.#opened) disk.#opened.set(inode, copies.get(entry) ?? '')
    for (const operation of operations) disk.apply(operation)
    return disk.tree()
  }

  /** @returns a phrase for each thing that was lost or torn */
  losePower(random: Random): string[] {
    const losesAll = random.bernoulli(loseAllShare)
    const cuts = new Map<Directory, number>()
    const { length } = this.#unsynced
    this.#persistNames((index, own) => {
      const directory = this.#isExt4 ? this.#root : own
      if (!cuts.has(directory)) cuts.set(directory, losesAll ? 0 : random.below(length + 1))
      return index < (cuts.get(directory) as number)
    })
    const phrases = this.#unsynced.splice(0).map(({ text }) => `lost ${text}`)
    this.#opened.clear()
    this.#root.entries = new Map(this.#root.durable)
    for (const [path, entry] of pathsIn(this.#root)) {
      // The walk reads a directory's entries only after this.
      if (entry instanceof Directory) entry.entries = new Map(entry.durable)
      else
        for (const phrase of entry.losePower(losesAll ? undefined : random, this.#isExt4))
          phrases.push(`${path}: ${phrase}`)
    }
    return phrases
  }

  #open(inode: string, path: string): void {
    const [directory, name, found] = this.#find(path) ?? []
    const entry = path === '' ? this.#root : (found ?? new SimulatedFile())
    this.#opened.set(inode, directory ? entry : path)
    if (directory && name && !found)
      this.#change(`the creation of ${path}`, [directory, name, entry])
  }

  #changeNames(operation: Exclude<FileOperation, { inode: string }>): void {
    const { kind, path } = operation
    const target = this.#find(path)
    const source = 'from' in operation ? this.#find(operation.from) : undefined
    const at = ([directory, name]: Binding, entry?: Entry): Binding => [directory, name, entry]
    if (kind === 'mkdir' && target && !target[2])
      this.#change(`the creation of ${path}`, at(target, new Directory()))
    if (kind === 'remove' && target?.[2]) this.#change(`the removal of ${path}`, at(target))
    if (!('from' in operation) || !source?.[2] || source[2] === target?.[2]) return
    // ext4's `auto_da_alloc` writes a file's data before the file replaces another.
    if (this.#isExt4 && kind === 'rename' && target?.[2] && source[2] instanceof SimulatedFile)
      source[2].sync()
    this.#change(
      `the ${kind} of ${operation.from} to ${path}`,
      ...(kind === 'rename' ? [at(source)] : []),
      ...(target ? [at(target, source[2])] : []),
    )
  }

  #change(text: string, ...bindings: Binding[]): void {
    for (const [directory, name, entry] of bindings) bind(directory.entries, name, entry)
    this.#unsynced.push({ text, bindings })
  }

  /** Makes the chosen changes durable. Each directory's changes reach the disk in order, so earlier ones become durable too. */
  #persistNames(isChosen: (index: number, directory: Directory) => boolean): void {
    const reached = new Set<Directory>()
    const durable = new Set<NameChange>()
    for (const [index, change] of [...this.#unsynced.entries()].reverse()) {
      const directories = change.bindings.map(([directory]) => directory)
      if (!directories.some((one) => reached.has(one) || isChosen(index, one))) continue
      for (const directory of directories) reached.add(directory)
      durable.add(change)
    }
    for (const { bindings } of [...durable].reverse())
      for (const [directory, name, entry] of bindings) bind(directory.durable, name, entry)
    this.#unsynced = this.#unsynced.filter((change) => !durable.has(change))
  }

  /** Undefined if the path's directory does not exist here. */
  #find(path: string): Binding | undefined {
    const names = path.split('/')
    const last = names.pop() as string
    let parent: Entry | undefined = this.#root
    for (const name of names)
      parent = parent instanceof Directory ? parent.entries.get(name) : undefined
    return parent instanceof Directory ? [parent, last, parent.entries.get(last)] : undefined
  }
}

function bind(entries: Map<string, Entry>, name: string, entry: Entry | undefined): void {
  if (entry) entries.set(name, entry)
  else entries.delete(name)
}

function* pathsIn({ entries }: Directory, prefix = ''): Generator<[string, Entry]> {
  for (const name of [...entries.keys()].sort()) {
    const entry = entries.get(name) as Entry
    yield [prefix + name, entry]
    if (entry instanceof Directory) yield* pathsIn(entry, `${prefix}${name}/`)
  }
}

function copyOf(file: SimulatedFile): SimulatedFile {
  const copy = new SimulatedFile()
  copy.write(0, file.contents())
  return copy
}
