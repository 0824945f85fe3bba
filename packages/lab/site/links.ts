import { posix } from 'node:path'
import type MarkdownIt from 'markdown-it'
import type { Token } from 'markdown-it'
import { apiFolder, isPublished, labPath, pathOf, urlOf } from './paths.ts'

/** Where a link leads: its URL on the page, and the source that the site must publish for it. */
interface Target {
  readonly url: string
  readonly source?: string
}

/** Resolves a link in the Markdown file `from`. Returns undefined for a file that the site does not have. */
function targetOf(href: string, from: string): Target | undefined {
  if (href.startsWith('lab:')) {
    const address = href.slice('lab:'.length)
    return { url: urlOf(labPath, pathOf(from)) + (address && `#${address}`) }
  }
  const isToApi = href.startsWith('api:')
  if (!isToApi && /^(#|\/\/|[a-z][\w+.-]*:)/i.test(href)) return { url: href }
  const [file = '', fragment] = href.split('#')
  const source = isToApi
    ? `${apiFolder}${file.slice('api:'.length)}.md`
    : posix.join(posix.dirname(from), decodeURIComponent(file))
  if (!isPublished(source)) return undefined
  const url = encodeURI(urlOf(pathOf(source), pathOf(from)))
  return { url: fragment === undefined ? url : `${url}#${fragment}`, source }
}

/**
 * A markdown-it plugin that points the links and images of the file `from` at the site's files. It notes
 * each one's source in `meta.source`, and reports it to `onLink`.
 */
export function siteLinks(
  markdown: MarkdownIt,
  { from, onLink }: { readonly from: string; readonly onLink: (source: string) => void },
): void {
  const rewrite = (token: Token, attribute: string): boolean => {
    // GitHub has neither the lab nor the API pages. It follows `[text](lab.md "lab:ADDRESS")` or
    // `[text](api.md "api:PAGE")` to the manual, and the site follows the title.
    const title = token.attrGet('title') ?? ''
    const isOnlyOnSite = /^(lab|api):/.test(title)
    if (isOnlyOnSite) token.attrs = null
    const target = targetOf(isOnlyOnSite ? title : (token.attrGet(attribute) ?? ''), from)
    if (!target) return false
    token.attrSet(attribute, target.url)
    token.meta = { source: target.source }
    if (target.source !== undefined) onLink(target.source)
    return true
  }
  markdown.core.ruler.push('site-links', ({ tokens }) => {
    let isPlainText = false
    for (const token of tokens.flatMap(({ children }) => children ?? [])) {
      if (token.type === 'image') rewrite(token, 'src')
      if (token.type === 'link_open') isPlainText = !rewrite(token, 'href')
      if (token.tag === 'a') token.hidden = isPlainText
    }
  })
}
