import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { appFolder } from '@quorate/lab'
import { UsageError } from '@quorate/primitives/usage-error'
import { maxOf } from '@quorate/protocol-api'
import { isCheckout } from '@quorate/user-code/loader/library-name'

/** The site's static files, keyed by path: `index.html`. In a checkout, they are rebuilt if they are out of date. */
export function appFiles(): Map<string, Uint8Array> {
  const folder = fileURLToPath(isCheckout ? appFolder : new URL('lab/', import.meta.url))
  if (isCheckout) buildIfOld(folder)
  else if (!existsSync(join(folder, 'index.html')))
    throw new UsageError('this installation has no lab: install quorate again')
  const paths = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
  return new Map(
    paths.map((path) => [
      path.slice(folder.length).replaceAll('\\', '/'),
      // Read eagerly, so that an open page keeps working while the checkout is rebuilt.
      readFileSync(path),
    ]),
  )
}

function buildIfOld(folder: string): void {
  const root = fileURLToPath(new URL('../../../../', import.meta.url))
  const page = statSync(join(folder, 'index.html'), { throwIfNoEntry: false })
  if (page && page.mtimeMs >= maxOf(sourceTimes(root))) return
  process.stderr.write(
    `The lab is ${page ? 'older than its sources' : 'not built yet'}: building it takes up to half a minute.\n`,
  )
  const vite = join(root, 'node_modules/vite/bin/vite.js')
  const words = [vite, 'build', join(root, 'packages/lab'), '--logLevel', 'error']
  const { status, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8' })
  if (status !== 0) throw new UsageError(`the lab cannot be built: ${stderr.trim()}`)
}

/** When each file that the site is built from was last changed. */
function sourceTimes(root: string): number[] {
  const folders = ['packages', 'docs', 'examples/chains', 'scripts/reference']
  const pages = readdirSync(root).filter((name) => name.endsWith('.md'))
  return [
    ...folders.flatMap((folder) => timesIn(join(root, folder))),
    ...pages.map((name) => statSync(join(root, name)).mtimeMs),
  ]
}

function timesIn(folder: string): number[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(entry.parentPath, entry.name)
    if (entry.isDirectory())
      return /^(dist|node_modules|testing|bundle.*|\.venv|__pycache__)$/.test(entry.name)
        ? []
        : timesIn(path)
    return /\.test\.tsx?$/.test(entry.name) ? [] : [statSync(path).mtimeMs]
  })
}
