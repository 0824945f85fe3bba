/** Preloaded into a server. After each fsync of a file, it writes that file's size to the file `synced-bytes`. */
import { writeFileSync } from 'node:fs'
import { type FileHandle, open } from 'node:fs/promises'

const sample = await open('.', 'r')
const prototype: FileHandle = Object.getPrototypeOf(sample)
await sample.close()

const { sync } = prototype
prototype.sync = async function (this: FileHandle) {
  const stats = await this.stat()
  await sync.call(this)
  if (stats.isFile()) writeFileSync('synced-bytes', `${stats.size}`)
}
