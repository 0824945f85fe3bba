import {
  copyFileSync,
  type Dirent,
  existsSync,
  linkSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { isAbsolute, join, relative, resolve, sep, toNamespacedPath } from 'node:path'
import { maxOf } from '@quorate/protocol-api'
import type { FileTree, NodeFiles } from '../messages/files.ts'

/** The working directory of one node. */
export class NodeDirectory implements NodeFiles {
  readonly path: string
  readonly #links: ReadonlyMap<string, string>

  /** @param links the project's files to link into it, by name. The simulated disk ignores them. */
  constructor(parent: string, name: string, links: ReadonlyMap<string, string> = new Map()) {
    this.path = join(parent, name)
    this.#links = links
    mkdirSync(this.path, { recursive: true })
    this.#addLinks()
  }

  /** A path as the simulated disk takes it: relative if it is inside this directory, and else absolute. */
  pathOf(absolute: string): string {
    const inside = relative(toNamespacedPath(this.path), toNamespacedPath(absolute))
    const names = inside.split(sep)
    const linked = this.#links.get(names[0] ?? '')
    if (linked !== undefined) return join(linked, ...names.slice(1))
    return names[0] === '..' || isAbsolute(inside) ? resolve(absolute) : names.join('/')
  }

  read(): FileTree {
    const tree: FileTree = new Map()
    for (const entry of this.#entries()) {
      const path = join(entry.parentPath, entry.name)
      // A link or a pipe is not read. That it exists is enough to differ from the simulated disk.
      const contents = entry.isFile() ? readFileSync(path) : new Uint8Array(0)
      tree.set(this.pathOf(path), entry.isDirectory() ? 'directory' : contents)
    }
    return tree
  }

  replace(tree: FileTree): void {
    const times = this.#modificationSeconds()
    emptyDirectory(this.path)
    this.#addLinks()
    // Paths that share an array are hard links, and a write to one must still show in the others.
    const written = new Map<Uint8Array | 'directory', string>()
    for (const [name, contents] of tree) {
      const path = join(this.path, name)
      const original = written.get(contents)
      if (contents === 'directory') mkdirSync(path)
      else if (original) linkSync(original, path)
      else writeFileSync(path, contents)
      written.set(contents, path)
    }
    if (times.size === 0) return
    // A name that a power loss has brought back gets the time of the latest write.
    const latest = maxOf([...times.values()], 0)
    for (const name of tree.keys()) {
      const seconds = times.get(name) ?? latest
      utimesSync(join(this.path, name), seconds, seconds)
    }
  }

  #entries(): Dirent[] {
    const own = readdirSync(this.path, { withFileTypes: true }).filter(
      ({ name }) => !this.#links.has(name),
    )
    const below = ({ name }: Dirent) =>
      readdirSync(join(this.path, name), { recursive: true, withFileTypes: true })
    return [...own, ...own.filter((entry) => entry.isDirectory()).flatMap(below)]
  }

  #addLinks(): void {
    for (const [name, target] of this.#links) {
      const path = join(this.path, name)
      if (existsSync(path)) continue
      // On Windows, only a link to a folder needs no privileges.
      if (process.platform === 'win32' && statSync(target).isFile()) copyFileSync(target, path)
      else symlinkSync(target, path, 'junction')
    }
  }

  /** The times that an adapter or the node has set. Any other is real, and equals the time of the last change. */
  #modificationSeconds(): Map<string, number> {
    const entries = this.#entries().flatMap(({ parentPath, name }) => {
      const path = join(parentPath, name)
      const { mtimeMs, ctimeMs } = lstatSync(path)
      return mtimeMs === ctimeMs ? [] : [[this.pathOf(path), mtimeMs / 1000] as const]
    })
    return new Map(entries)
  }
}

/** On Windows, a process that was just killed may hold its files for a moment. */
export const removal = { recursive: true, force: true, maxRetries: 5 }

export function emptyDirectory(path: string): void {
  for (const name of readdirSync(path)) rmSync(join(path, name), removal)
}
