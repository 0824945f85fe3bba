import { posix } from 'node:path'

/* A source is a path in the repository, and a path is one in the site. Both use forward slashes. */

export const landingPath = 'index.html'
/** The landing page as one file. */
export const introductionPath = 'introduction.html'
export const labPath = 'lab.html'
export const landingSource = 'docs/introduction.md'
export const sandboxSource = 'docs/sandbox.md'
export const bookSource = 'docs/book/README.md'
export const manualSource = 'docs/README.md'
export const apiSource = 'docs/reference/api.md'
/** The pages of the API reference are generated with the site, as if they were in this folder. */
export const apiFolder = 'docs/reference/api/'

/** The pages that every footer links to, keyed by label. */
export const projectSources = {
  README: 'README.md',
  Architecture: 'ARCHITECTURE.md',
  Contributing: 'CONTRIBUTING.md',
  Changelog: 'CHANGELOG.md',
  Security: 'SECURITY.md',
}

/** Whether the site has this file. It has all Markdown files, and everything in `docs`. */
export function isPublished(source: string): boolean {
  return !source.startsWith('../') && (source.endsWith('.md') || source.startsWith('docs/'))
}

/** The path at which a source is published. */
export function pathOf(source: string): string {
  if (source === landingSource) return landingPath
  if (source === sandboxSource) return 'sandbox.html'
  const page = source.replace(/\bREADME\.md$/, 'index.md').replace(/\.md$/, '.html')
  if (page.startsWith('docs/book/')) return page.slice('docs/'.length)
  if (page.startsWith('docs/')) return `manual/${page.slice('docs/'.length)}`
  return `manual/project/${page.toLowerCase()}`
}

/** The URL of `to` on the page at `from`. It is relative, so that the site works in any folder. */
export function urlOf(to: string, from: string): string {
  return posix.relative(`/${posix.dirname(from)}`, `/${to}`)
}

export function areaOf(source: string): 'Book' | 'Manual' | 'API' {
  if (source.startsWith('docs/book/') || [landingSource, sandboxSource].includes(source))
    return 'Book'
  return source.startsWith(apiFolder) || source === apiSource ? 'API' : 'Manual'
}
