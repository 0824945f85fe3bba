import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/**
 * The licences of all third-party packages that have a module in the bundle.
 * @param {Iterable<string>} modules the paths of the bundled modules
 */
export function thirdPartyNotices(modules) {
  const folders = new Set([...modules].flatMap((path) => packageFolderOf(path) ?? []))
  const notices = [...new Set([...folders].map(noticeOf))].sort()
  const heading = `Quorate's bundle contains code from the ${notices.length} packages below, under their own licences.\n`
  return [heading, ...notices].join(`\n${'-'.repeat(80)}\n`)
}

function packageFolderOf(path) {
  return /^.*[\\/]node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+/.exec(path.replace(/^\0/, ''))?.[0]
}

/** @throws Error for a package that names no licence, since we may then not ship it */
function noticeOf(folder) {
  const read = (name) => readFileSync(join(folder, name), 'utf8').trim()
  const { name, version, license, author } = JSON.parse(read('package.json'))
  const files = readdirSync(folder).filter((file) =>
    /^(licen[cs]e|copying|notice|copyright)/i.test(file),
  )
  if (files.length === 0 && !license) throw new Error(`${name} is bundled, but has no licence`)
  const text =
    files.sort().map(read).join('\n\n') ||
    `By ${author?.name ?? author ?? 'its authors'}. The package has no licence file; its manifest declares ${license}.`
  return `${name} ${version}${license ? ` (${license})` : ''}\n\n${text}\n`
}
