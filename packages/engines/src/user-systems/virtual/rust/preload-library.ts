import { execFile } from 'node:child_process'
import { createHash, randomUUID } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { cacheFolder } from '../../../user-files/cache-folder.ts'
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

/** The path of the library that gives a native program virtual time. It is compiled on first use. */
export async function preloadLibrary(signal: AbortSignal): Promise<string | Unsupported> {
  const files = readdirSync(sourceFolder)
    .sort()
    .map((name) => join(sourceFolder, name))
  const hash = createHash('sha256').update(`${process.arch} ${flags.join()}`)
  for (const file of files) hash.update(readFileSync(file))
  const path = join(cacheFolder('rust'), `${hash.digest('hex').slice(0, 16)}.so`)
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
    renameSync(temporary, path)
    return path
  } catch (error) {
    signal.throwIfAborted()
    const { code, stderr = '' } = error as { code?: unknown; stderr?: string }
    const why =
      code === 'ENOENT'
        ? 'there is no cc on the PATH'
        : (/.*error.*/.exec(stderr)?.[0] ?? String(error))
    return {
      unsupported: `Virtual time for Rust needs a small C library, which could not be compiled (${why}).`,
    }
  } finally {
    rmSync(temporary, { force: true })
  }
}
