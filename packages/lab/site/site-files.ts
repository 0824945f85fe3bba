import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { searchSectionsPath } from '../src/site/search-section.ts'
import { bookPages } from './book-pages.ts'
import { readSources } from './documents.ts'
import { type InlineBundle, introductionFile } from './introduction-file.ts'
import { forwarderPath, landingPage } from './landing-page.ts'
import { manualPages } from './manual-pages.ts'
import { type Entry, type Page, pageText } from './page-shell.ts'
import {
  apiFolder,
  apiSource,
  bookSource,
  introductionPath,
  landingSource,
  manualSource,
  pathOf,
  projectSources,
  sandboxSource,
} from './paths.ts'
import { sandboxPage } from './sandbox-page.ts'
import { searchSections } from './search-sections.ts'

const fontLicenseFile = createRequire(import.meta.url).resolve('@fontsource/charis-sil/LICENSE')

export interface Scripts {
  /** Every page loads it. */
  readonly site: Entry
  /** The pages with figures load it. */
  readonly book: Entry
  readonly introduction: InlineBundle
}

/** What the pages are made from. */
export interface Contents {
  /** The repository. */
  readonly root: string
  /** The Markdown of the API reference, by file name. */
  readonly apiPages: Readonly<Record<string, string>>
}

/** The site's files other than the lab and the scripts, keyed by path. */
export function siteFiles(
  { root, apiPages }: Contents,
  { site, book, introduction }: Scripts,
): Map<string, string | Uint8Array> {
  const first = [
    landingSource,
    sandboxSource,
    bookSource,
    manualSource,
    apiSource,
    ...Object.values(projectSources),
  ]
  const generated = new Map(
    Object.entries(apiPages).map(([name, text]) => [apiFolder + name, text]),
  )
  const { documents, attachments } = readSources(root, first, generated)
  const contents = (source: string) => {
    const document = documents.get(source)
    if (!document) throw new Error(`${source} is missing: the site takes its contents from it`)
    return document
  }
  const landing = landingPage(contents(landingSource))
  const fontLicense = readFileSync(fontLicenseFile, 'utf8')
  const files = new Map<string, string | Uint8Array>([
    ['icon.svg', readFileSync(new URL('../icon.svg', import.meta.url))],
    [introductionPath, introductionFile(landing, introduction, fontLicense)],
    [forwarderPath, readFileSync(new URL(forwarderPath, import.meta.url))],
    ['preview.png', readFileSync(new URL('../../../docs/introduction.png', import.meta.url))],
    ['licenses/font.txt', fontLicense],
    [searchSectionsPath, JSON.stringify(searchSections(documents.values()))],
  ])
  const add = (pages: readonly Page[], entries: readonly Entry[]) => {
    for (const page of pages) files.set(page.path, pageText(page, entries))
  }
  const sandbox = sandboxPage(contents(sandboxSource))
  add([landing, sandbox, ...bookPages(contents(bookSource), documents)], [site, book])
  add(manualPages(contents(manualSource), documents), [site])
  for (const [source, content] of attachments) files.set(pathOf(source), content)
  return files
}
