import { readdirSync, readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { planOf } from '@quorate/simulator/experiments'
import { scenarioOf, settingsOf } from '../scenario-address.ts'
import { type SearchSection, searchSectionsPath } from '../site/search-section.ts'

/** A link that leaves this folder would break in a subfolder of a web server. */
const root = 'https://site.invalid/folder/'

/**
 * The links of a built site's pages and search results that lead to no file, no anchor or no valid run, and
 * the ids that a page repeats. Links to other sites are not followed.
 */
export function brokenLinks(folder: string): string[] {
  const read = (path: string) => readFileSync(join(folder, path), 'utf8')
  const paths = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(folder, join(entry.parentPath, entry.name)))
  const pages = paths.filter((path) => path.endsWith('.html'))
  const ids = new Map(pages.map((page) => [page, attributesIn(read(page), 'id')]))
  const sections: SearchSection[] = JSON.parse(read(searchSectionsPath))
  const links = [
    ...pages.flatMap((from) => attributesIn(read(from), 'href|src').map((url) => ({ from, url }))),
    ...sections.map(({ url }) => ({ from: searchSectionsPath, url })),
  ]
  const isBroken = ({ from, url }: (typeof links)[number]) => {
    if (/^(https?|mailto):/.test(url)) return false
    const [file = '', anchor] = new URL(url, root + from).href.split('#')
    const path = decodeURIComponent(file.replace(root, ''))
    if (!paths.includes(path)) return true
    if (anchor === undefined) return false
    return path === 'lab.html'
      ? isRefusedRun(anchor)
      : !ids.get(path)?.includes(decodeURIComponent(anchor))
  }
  return [
    ...links.filter(isBroken).map(({ from, url }) => `${from} links to ${url}`),
    ...[...ids].flatMap(([page, all]) =>
      all.filter((id, index) => all.indexOf(id) < index).map((id) => `${page} repeats #${id}`),
    ),
  ]
}

function isRefusedRun(address: string): boolean {
  if (!address.startsWith('protocol=')) return false
  try {
    planOf(scenarioOf(settingsOf(address).filter(([name]) => name !== 'at')))
    return false
  } catch {
    return true
  }
}

/** The generator escapes quotes in text, so this pattern matches only attributes. */
function attributesIn(page: string, names: string): string[] {
  const found = page.matchAll(new RegExp(`\\s(?:${names})="([^"]*)"`, 'g'))
  return [...found].map(([, value = '']) => value.replace(/&(amp|#38);/g, '&'))
}
