import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { cacheFolder } from '@quorate/user-code/loader/cache-folder'

/** A main package of Go. */
export interface GoSource {
  readonly folder: string
  /** What `go build` is given in that folder: `.`, or the names of files. */
  readonly targets: readonly string[]
  readonly tags: readonly string[]
}

/** What the `go` command printed, or the first line that says why it failed. */
type GoResult = { readonly stdout: string } | { readonly error: string }

/** A file stands for its whole package, unless other programs lie in the same folder. */
export function goSourceAt(path: string): GoSource {
  const isFolder = statSync(path).isDirectory()
  const folder = isFolder ? path : dirname(path)
  const files = goFilesIn(folder)
  const hasMain = (name: string) => /^func main\(/m.test(readFileSync(join(folder, name), 'utf8'))
  const otherPrograms = isFolder
    ? []
    : files.filter((name) => name !== basename(path) && hasMain(name))
  if (otherPrograms.length > 0) return { folder, targets: [basename(path)], tags: [] }
  return { folder, targets: isInModule(folder) ? ['.'] : files, tags: [] }
}

/** The names of the files that `go build` considers. */
export function goFilesIn(folder: string): string[] {
  return readdirSync(folder).filter((name) => /^[^._].*(?<!_test)\.go$/.test(name))
}

function isInModule(folder: string): boolean {
  if (statSync(join(folder, 'go.mod'), { throwIfNoEntry: false }) !== undefined) return true
  return dirname(folder) !== folder && isInModule(dirname(folder))
}

/** The variables that select a target, and further flags of `go build`. */
export interface GoTarget {
  readonly env: Readonly<Record<string, string>>
  readonly flags: readonly string[]
}

/** Compiles a program, by default for this machine, and returns the path of the result. */
export async function buildGo(
  source: GoSource,
  signal: AbortSignal,
  { env, flags }: GoTarget = { env: {}, flags: [] },
): Promise<{ readonly path: string } | { readonly error: string }> {
  const hash = createHash('sha256').update(JSON.stringify([source, env, flags]))
  const path = join(cacheFolder('go'), `${hash.digest('hex').slice(0, 16)}.exe`)
  const tags = source.tags.length === 0 ? [] : [`-tags=${source.tags.join()}`]
  const args = ['build', '-buildvcs=false', ...tags, ...flags, '-o', path, ...source.targets]
  const result = await runGo(args, source.folder, signal, env)
  return 'error' in result ? result : { path }
}

export function runGo(
  args: readonly string[],
  folder: string,
  signal: AbortSignal,
  env: Readonly<Record<string, string>> = {},
): Promise<GoResult> {
  const options = { cwd: folder, env: { ...process.env, ...env }, signal, maxBuffer: 2 ** 28 }
  return new Promise((resolve, reject) => {
    execFile('go', args, options, (error, stdout, stderr) => {
      if (signal.aborted) return reject(signal.reason)
      if (error === null) return resolve({ stdout })
      if (error.code === 'ENOENT') return resolve({ error: 'the go command is not on the PATH' })
      const line = stderr.split('\n').find((text) => !/^(#|go: downloading|$)/.test(text))
      resolve({ error: line?.trim() ?? error.message })
    })
  })
}
