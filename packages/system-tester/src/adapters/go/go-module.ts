import { createHash } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { writeAndRename } from '@quorate/operating-system/write-and-rename'
import { cacheFolder } from '@quorate/user-code/loader/cache-folder'
import type { Unsupported } from '../lockstep/adapter.ts'
import { type CompiledModule, webAssembly } from '../wasi/web-assembly.ts'
import { buildGo, type GoSource, runGo } from './go-build.ts'

const env = { GOOS: 'wasip1', GOARCH: 'wasm', CGO_ENABLED: '0' }

/** A change to a file of Go's library, for programs that contain the function. */
interface LibraryPatch {
  readonly function: string
  readonly file: string
  readonly pattern: RegExp
  readonly replacement: string
}

const patches: readonly LibraryPatch[] = [
  // Under WASI, `os/signal` waits in a busy loop, so that standard input is never polled.
  // Nodes get no signals that they could catch.
  {
    function: 'os_signal.loop',
    file: 'os/signal/signal.go',
    pattern: /^\t+(go watchSignalLoop|signalWaitUntilIdle)\(\)$/gm,
    replacement: '',
  },
  // Under WASI, `net` fakes a network within the program. This call shows the adapter that it is used.
  {
    function: 'net.socket',
    file: 'net/net_fake.go',
    pattern: /^func socket\(.*\{$/gm,
    replacement: '$& syscall.Shutdown(-1, 0)',
  },
]

/** Compiles a Go program to WebAssembly. */
export async function goModuleOf(
  source: GoSource,
  signal: AbortSignal,
): Promise<CompiledModule | Unsupported> {
  const plain = await compile(source, [], signal)
  if ('unsupported' in plain) return plain
  // This fails inside Go's library, where the adapter cannot see it.
  if (hasFunction(plain, 'os.StartProcess')) {
    return {
      unsupported:
        'The Go program can start child processes: remove that code to get virtual time.',
    }
  }
  const needed = patches.filter((patch) => hasFunction(plain, patch.function))
  if (needed.length === 0) return plain
  const overlay = await overlayOf(needed, source, signal)
  return typeof overlay === 'string'
    ? await compile(source, [`-overlay=${overlay}`], signal)
    : overlay
}

async function compile(
  source: GoSource,
  flags: readonly string[],
  signal: AbortSignal,
): Promise<CompiledModule | Unsupported> {
  let built = await buildGo(source, signal, { env, flags })
  // oxlint-disable-next-line error-text/no-matching -- The compiler names the package only in its output.
  if ('error' in built && built.error.includes('logrus')) {
    // Old versions of logrus compile for WASI only with this tag, which turns off their terminal detection.
    built = await buildGo({ ...source, tags: [...source.tags, 'appengine'] }, signal, {
      env,
      flags,
    })
  }
  if ('path' in built) return await webAssembly.compile(readFileSync(built.path))
  // oxlint-disable-next-line error-text/no-matching -- The package only chooses the advice.
  if (/\/(bbolt|boltdb\/bolt)[@/]/.test(built.error)) {
    const advice = 'for virtual time and power loss, give it a store that writes plain files'
    return { unsupported: `The Go program uses bbolt or Bolt, which need mmap: ${advice}.` }
  }
  return { unsupported: `The Go program could not be compiled with GOOS=wasip1 (${built.error}).` }
}

/** The linker keeps a function only if the program can call it. */
function hasFunction(module: CompiledModule, name: string): boolean {
  // In this section, each name follows its length.
  return webAssembly.Module.customSections(module, 'name').some((names) =>
    Buffer.from(names).includes(String.fromCharCode(name.length) + name),
  )
}

/** Writes the file with which `go build -overlay` applies the patches, and returns its path. */
async function overlayOf(
  needed: readonly LibraryPatch[],
  source: GoSource,
  signal: AbortSignal,
): Promise<string | Unsupported> {
  const root = await runGo(['env', 'GOROOT'], source.folder, signal)
  if ('error' in root) return { unsupported: `Go's library was not found (${root.error}).` }
  const replacements: Record<string, string> = {}
  for (const { file, pattern, replacement } of needed) {
    const path = join(root.stdout.trim(), 'src', file)
    const original = existsSync(path) ? readFileSync(path, 'utf8') : ''
    const patched = original.replace(pattern, replacement)
    if (patched === original) {
      return {
        unsupported: `Virtual time does not know this version of Go's ${file}: try another Go.`,
      }
    }
    replacements[path] = cachedFile(patched, '.go')
  }
  return cachedFile(JSON.stringify({ Replace: replacements }), '.json')
}

/** Writes a file under the hash of its text, and atomically, since tests may run side by side. */
function cachedFile(text: string, extension: string): string {
  const path = join(cacheFolder('go'), createHash('sha256').update(text).digest('hex') + extension)
  writeAndRename(path, text)
  return path
}
