import { UsageError } from '@quorate/primitives/usage-error'

/** The addresses that the build cannot know. */
export interface Addresses {
  /** The folder in which the site will be published. */
  readonly site?: URL
  /** The web page of the repository, from which Git can also clone. */
  readonly repository?: URL
}

/** Changes the text of a page. */
type Edit = (page: string) => string

/** Writes the addresses into each page of the site. */
export function withAddresses(
  files: ReadonlyMap<string, Uint8Array>,
  { site, repository }: Addresses,
): Map<string, Uint8Array> {
  const edits = [
    ...(site ? [previewImage(site), linksToSite(site)] : []),
    ...(repository ? [linksToRepository(repository), installCommands(repository)] : []),
  ]
  const edited = (page: Uint8Array) =>
    Buffer.from(edits.reduce((text, edit) => edit(text), new TextDecoder().decode(page)))
  return new Map(
    [...files].map(([path, content]) => [path, path.endsWith('.html') ? edited(content) : content]),
  )
}

/** Crawlers accept only an absolute URL for the image. */
function previewImage(site: URL): Edit {
  const tags = `<meta property="og:image" content="${escaped(site.href)}preview.png">
<meta property="og:image:width" content="1200">
<meta property="og:image:height" content="630">
<meta property="og:image:alt" content="Quorate: how distributed consensus works">
<meta name="twitter:card" content="summary_large_image">`
  return (page) => page.replace('<meta name="twitter:card" content="summary">', () => tags)
}

/** The introduction as one file has only the paths of the pages that it mentions. */
function linksToSite(site: URL): Edit {
  return (page) =>
    page.replace(/(<a [^<>]*)data-path="/g, (_, start) => `${start}href="${escaped(site.href)}`)
}

function linksToRepository({ href, host, pathname }: URL): Edit {
  const link = (text: string) => `<a class="site-repository" href="${escaped(href)}">${text}</a>`
  return (page) =>
    page
      .replace(/<nav aria-label="Site">.*?(?=<\/nav>)/, (links) => links + link('Source'))
      .replace(
        /<footer class="site-footer">\n<p>[^<]*/,
        (notice) => `${notice}: ${link(escaped(host + pathname))}`,
      )
}

/** The manual installs from a clone, because the repository's files cannot know its address. */
function installCommands({ href }: URL): Edit {
  return (page) => page.replaceAll('git+file:///path/to/quorate', () => `git+${escaped(href)}.git`)
}

/** Parsing has encoded the other special characters of HTML, but a host may contain a quote. */
function escaped(url: string): string {
  return url.replaceAll('&', '&amp;').replaceAll('"', '%22')
}

/**
 * Parses the value of `--site-url`.
 * @throws UsageError
 */
export function siteUrlOf(text: string): URL {
  const url = plainUrlOf(text)
  if (!url)
    throw new UsageError(
      `--site-url: '${text}' is not the address of a folder: write it like https://example.org/quorate/`,
    )
  url.pathname = `${url.pathname.replace(/\/(index\.html)?$/, '')}/`
  return url
}

/**
 * Parses the value of `--repository-url`.
 * @throws UsageError
 */
export function repositoryUrlOf(text: string): URL {
  const url = plainUrlOf(text.replace(/(\.git)?\/*$/, ''))
  if (!url || url.pathname === '/')
    throw new UsageError(
      `--repository-url: '${text}' is not the web address of a repository: write it like https://example.org/owner/quorate`,
    )
  return url
}

/** Returns undefined unless the text is a web address without a password, a query or a fragment. */
function plainUrlOf(text: string): URL | undefined {
  const url = URL.canParse(text) ? new URL(text) : undefined
  const isPlain = url && /^https?:$/.test(url.protocol) && url.href === url.origin + url.pathname
  return isPlain ? url : undefined
}
