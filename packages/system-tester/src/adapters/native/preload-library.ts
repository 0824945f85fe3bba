import { execFile } from 'node:child_process'
import { createHash, randomUUID } from 'node:crypto'
import {
  chmodSync,
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  utimesSync,
} from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { cacheFolder } from '@quorate/user-code/loader/cache-folder'
import type { Unsupported } from '../lockstep/adapter.ts'

const sourceFolder = fileURLToPath(new URL('./preload', import.meta.url))
/** Fortified headers define `read` and `open` inline. */
const flags = [
  '-std=gnu11',
  '-O2',
  '-shared',
  '-fPIC',
  '-fvisibility=hidden',
  '-U_FORTIFY_SOURCE',
  '-D_GNU_SOURCE',
]

/** By kind of program: the folders whose sources make its library. */
const sourceFolders = {
  Rust: ['.', 'threads', 'rust'],
  Redis: ['.', 'threads', 'sockets', 'redis'],
  PostgreSQL: ['.', 'sockets', 'shared-memory', 'postgres'],
  initdb: ['shared-memory', 'initdb'],
}

/** The path of the library that gives a native program virtual time. It is compiled on first use. */
export async function preloadLibrary(
  kind: keyof typeof sourceFolders,
  signal: AbortSignal,
): Promise<string | Unsupported> {
  const folders = sourceFolders[kind].map((name) => join(sourceFolder, name))
  const files = folders.flatMap((folder) =>
    readdirSync(folder)
      .filter((name) => /\.[ch]$/.test(name))
      .sort()
      .map((name) => join(folder, name)),
  )
  const hash = createHash('sha256').update(`${process.arch} ${flags.join()}`)
  for (const file of files) hash.update(readFileSync(file))
  const path = join(cacheFolder('c'), `${hash.digest('hex').slice(0, 16)}.so`)
  if (/[\s:]/.test(path))
    return {
      unsupported: `LD_PRELOAD cannot name ${path}: set XDG_CACHE_HOME to a path without spaces and colons.`,
    }
  if (existsSync(path)) {
    utimesSync(path, new Date(), new Date())
    return path
  }
  const temporary = `${path}.${randomUUID()}`
  const sources = files.filter((file) => file.endsWith('.c'))
  try {
    await promisify(execFile)('cc', [...flags, '-o', temporary, ...sources, '-ldl', '-lpthread'], {
      signal,
    })
    // PostgreSQL may run as another user.
    chmodSync(temporary, 0o755)
    renameSync(temporary, path)
    return path
  } catch (error) {
    signal.throwIfAborted()
    const { code, stderr = '' } = error as { code?: unknown; stderr?: string }
    const why =
      code === 'ENOENT'
        ? 'there is no cc on the PATH: install a C compiler, as with `apt install gcc`'
        : (/.*error.*/.exec(stderr)?.[0] ?? String(error))
    return {
      unsupported: `Virtual time for ${kind} needs a small C library, which could not be compiled (${why}).`,
    }
  } finally {
    rmSync(temporary, { force: true })
  }
}

/** Whether a binary can preload the library. The name of glibc's dynamic loader is at the start of such a file. */
export function isLinkedWithGlibc(bytes: Buffer): boolean {
  return bytes.subarray(0, 4096).includes('/ld-linux')
}
