import {
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { openFolder } from '@quorate/cluster/service/empty-folder'
import { renameWithRetrySync } from '@quorate/operating-system/rename'
import { plainReason } from '@quorate/primitives/error-text'
import { UsageError } from '@quorate/primitives/usage-error'

/** Lists the files of an export, one per line, so that the next export knows which it may replace. */
const listName = '.quorate-export'

/**
 * Writes the site's files, keyed by path, into a folder that is new, empty or an earlier export. What the
 * user has put beside an earlier export, such as `CNAME` or `.git`, stays. After an error, the folder has
 * the files that it had before.
 * @throws UsageError
 */
export function exportSite(site: ReadonlyMap<string, Uint8Array>, folder: string): void {
  const present = openFolder(folder)
  const files = new Map(site).set(listName, Buffer.from(`${[...site.keys()].sort().join('\n')}\n`))
  try {
    const earlier = earlierFiles(folder, present)
    const ours = topNames([...earlier, ...files.keys()])
    const replaced = present.filter((name) => ours.includes(name))
    const foreign = replaced
      .flatMap((name) => filesIn(folder, name))
      .find((path) => !earlier.has(path) && !path.endsWith('/.DS_Store'))
    if (foreign !== undefined)
      throw new UsageError(
        `'${join(folder, foreign)}' is not from an earlier export, and would be lost: move it, or name another folder`,
      )
    replace(folder, replaced, files)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error
    throw new UsageError(`cannot write into '${folder}': ${plainReason(error)}`)
  }
}

function earlierFiles(folder: string, present: readonly string[]): ReadonlySet<string> {
  if (present.length === 0) return new Set()
  if (!present.includes(listName))
    throw new UsageError(
      `'${folder}' is not empty, and is not an earlier export: name a new or empty folder`,
    )
  return new Set([listName, ...readFileSync(join(folder, listName), 'utf8').split(/\r?\n/)])
}

/** The distinct first components of these paths. */
function topNames(paths: Iterable<string>): string[] {
  return [...new Set([...paths].map((path) => path.replace(/\/.*/, '')))]
}

/** The files at or below a path, without following links. */
function filesIn(folder: string, path: string): string[] {
  if (!lstatSync(join(folder, path)).isDirectory()) return [path]
  return readdirSync(join(folder, path)).flatMap((name) => filesIn(folder, `${path}/${name}`))
}

/** Writes all files aside, and then swaps them in by renames, which can be undone and need no space. */
function replace(
  folder: string,
  oldNames: readonly string[],
  files: ReadonlyMap<string, Uint8Array>,
): void {
  const aside = mkdtempSync(join(folder, `${listName}-`))
  const renamed: (readonly [from: string, to: string])[] = []
  const rename = (from: string, to: string) => {
    renameWithRetrySync(from, to)
    renamed.unshift([from, to])
  }
  // With a listener, Ctrl-C does not end the process in the middle of this synchronous work.
  const finishFirst = () => {}
  process.on('SIGINT', finishFirst)
  try {
    for (const [path, content] of files) {
      mkdirSync(dirname(join(aside, 'new', path)), { recursive: true })
      writeFileSync(join(aside, 'new', path), content)
    }
    mkdirSync(join(aside, 'old'))
    for (const name of oldNames) rename(join(folder, name), join(aside, 'old', name))
    for (const name of topNames(files.keys())) rename(join(aside, 'new', name), join(folder, name))
  } catch (error) {
    for (const [from, to] of renamed) renameWithRetrySync(to, from)
    throw error
  } finally {
    rmSync(aside, { recursive: true, force: true })
    process.off('SIGINT', finishFirst)
  }
}
