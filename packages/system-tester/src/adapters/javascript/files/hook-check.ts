import type { FileHandle } from 'node:fs/promises'
import type { FileOperation } from '../../../messages/files.ts'

const fs = process.getBuiltinModule('node:fs')
const { tmpdir } = process.getBuiltinModule('node:os')
const { join } = process.getBuiltinModule('node:path')
const { promisify } = process.getBuiltinModule('node:util')

type Call = (name: string, ...args: unknown[]) => unknown

const interfaces: Record<string, Call> = {
  synchronous: (name, ...args) => Reflect.get(fs, `${name}Sync`)(...args),
  callback: (name, ...args) => promisify(Reflect.get(fs, name))(...args),
  promise: (name, ...args) => Reflect.get(fs.promises, name)(...args),
}
const expectedKinds = 'mkdir truncate write write sync sync truncate rename remove'

/**
 * Tries the hooks on this version of Node.js. Comparing files finds a write that they miss, but a missed
 * sync would look like a bug of the node.
 * @param reported where the hooks put what they see
 * @returns the interface of `node:fs` whose calls they miss, if any
 */
export async function interfaceWithoutHooks(
  reported: FileOperation<string>[],
): Promise<string | undefined> {
  const folder = fs.mkdtempSync(join(tmpdir(), 'quorate-hooks-'))
  try {
    for (const [name, call] of Object.entries(interfaces)) {
      reported.length = 0
      await changeFiles(call, join(folder, name))
      const kinds = reported.map(({ kind }) => kind).filter((kind) => kind !== 'open')
      if (kinds.join(' ') !== expectedKinds) return name
    }
    return undefined
  } finally {
    fs.rmSync(folder, { recursive: true })
  }
}

async function changeFiles(call: Call, folder: string): Promise<void> {
  const [first, second] = [join(folder, 'first'), join(folder, 'second')]
  await call('mkdir', folder)
  await call('writeFile', first, 'whole')
  await call('appendFile', first, Buffer.from('synced'), { flush: true })
  const file = (await call('open', first, 'r+')) as number | FileHandle
  await (typeof file === 'number' ? call('fdatasync', file) : syncHandle(file))
  await (typeof file === 'number' ? call('close', file) : file.close())
  await call('truncate', first, 1)
  await call('rename', first, second)
  await call('unlink', second)
}

/** Yarn's Plug'n'Play replaces `FileHandle` by a class that cannot sync. */
function syncHandle(file: FileHandle): Promise<void> {
  return process.versions.pnp ? promisify(fs.fdatasync)(file.fd) : file.datasync()
}
