import {
  constants,
  copyFileSync,
  lchownSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  rmSync,
  utimesSync,
} from 'node:fs'
import { join } from 'node:path'
import { removal } from '../../job/node-directory.ts'
import type { NativeCommand } from '../launch/launch.ts'

/** A copied file gets this time, in seconds since 1970, which any write replaces. */
const copiedSeconds = 1

/** The data directory of one host. A run changes few of its thousand files, so only those are copied again. */
export class DataDirectory {
  readonly path: string
  /** The pairs of user and database with which a client has connected since the directory was last reset. */
  readonly admitted = new Set<string>()
  readonly #owner: NativeCommand['user']
  /** By path: the inode of each copied file, since the server also renames files. */
  readonly #inodes = new Map<string, number>()

  constructor(path: string, owner: NativeCommand['user']) {
    this.path = path
    this.#owner = owner
  }

  /** Makes it equal to a template. It must be the same template each time. */
  reset(template: string): void {
    this.admitted.clear()
    this.#resetFolder(template, this.path)
  }

  #resetFolder(from: string, to: string): void {
    if (mkdirSync(to, { recursive: true, mode: 0o700 }) !== undefined) this.#setOwner(to)
    const entries = readdirSync(from, { withFileTypes: true })
    const names = new Set(entries.map(({ name }) => name))
    for (const name of readdirSync(to)) if (!names.has(name)) rmSync(join(to, name), removal)
    for (const entry of entries) {
      const paths = [join(from, entry.name), join(to, entry.name)] as const
      if (entry.isDirectory()) this.#resetFolder(...paths)
      else this.#resetFile(...paths)
    }
  }

  #resetFile(from: string, to: string): void {
    const status = lstatSync(to, { throwIfNoEntry: false })
    if (status?.mtimeMs === 1_000 * copiedSeconds && status.ino === this.#inodes.get(to)) return
    if (status) rmSync(to)
    copyFileSync(from, to, constants.COPYFILE_EXCL)
    this.#setOwner(to)
    utimesSync(to, copiedSeconds, copiedSeconds)
    this.#inodes.set(to, lstatSync(to).ino)
  }

  #setOwner(path: string): void {
    if (this.#owner) lchownSync(path, this.#owner.uid, this.#owner.gid)
  }
}
