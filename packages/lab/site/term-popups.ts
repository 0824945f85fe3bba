import { posix } from 'node:path'
import { html } from '@quorate/reports/diagram/html'
import { slug } from 'github-slugger'
import type MarkdownIt from 'markdown-it'
import type { StateCore, Token } from 'markdown-it'
import { type BookTerms, isNameOf, type Term } from './book-terms.ts'
import { pathOf, urlOf } from './paths.ts'

interface Use {
  readonly term: Term
  readonly start: number
  readonly end: number
}

/**
 * A markdown-it plugin for the file `from`. The first use of each term that an earlier chapter defines
 * becomes a button, which opens the definition as a popover and needs no script. A page that is not a
 * chapter gets the terms of all chapters. A term that the page itself has in bold is not marked.
 */
export function termPopups(
  markdown: MarkdownIt,
  { from, chapters, terms }: BookTerms & { readonly from: string },
): void {
  const chapter = chapters.indexOf(from) + 1 || Number.POSITIVE_INFINITY
  const page = posix.basename(from, '.md')
  // These outlive one parse, because the explanation of a question is parsed later, by itself.
  const unmarked = new Set(
    terms.filter((term) => term.chapter < chapter && (term.onlyIn?.includes(page) ?? true)),
  )
  const unanchored = new Set(terms.filter(({ source }) => source === from))
  markdown.core.ruler.push('term-popups', (state) => {
    // Captions and a question's choices are parsed inline. A choice becomes a button, which cannot contain one.
    if (state.inlineMode) return
    const paragraphs = proseOf(state.tokens)
    for (const inline of paragraphs) inline.children = withoutSoftBreaks(inline.children ?? [])
    for (const [open, text] of paragraphs.flatMap(boldTextsOf)) {
      const term = terms.find(({ name }) => isNameOf(name, text))
      if (!term) continue
      unmarked.delete(term)
      if (unanchored.delete(term)) open.attrSet('id', anchorOf(term))
    }
    for (const inline of paragraphs) {
      let depth = 0
      inline.children = (inline.children ?? []).flatMap((token) => {
        if (token.tag === 'a' || token.tag === 'strong') depth += token.nesting
        if (token.type !== 'text' || depth > 0) return [token]
        const uses = usesIn(token.content, terms).filter(({ term }) => unmarked.delete(term))
        return withPopups(token.content, uses, from, state)
      })
    }
  })
}

/** The inline tokens before a chapter's sources, except for headings. */
function proseOf(tokens: readonly Token[]): Token[] {
  const isHeading = (index: number) => tokens[index - 1]?.type === 'heading_open'
  const end = tokens.findIndex(({ content }, index) => isHeading(index) && content === 'Sources')
  return tokens.filter(
    ({ type }, index) => type === 'inline' && !isHeading(index) && (end < 0 || index < end),
  )
}

/** Joins the lines of a paragraph, because a term may be split between two. */
function withoutSoftBreaks(tokens: readonly Token[]): Token[] {
  const joined: Token[] = []
  for (const token of tokens) {
    if (token.type === 'softbreak') Object.assign(token, { type: 'text', tag: '', content: ' ' })
    const last = joined.at(-1)
    if (last?.type === 'text' && token.type === 'text') last.content += token.content
    else joined.push(token)
  }
  return joined
}

function boldTextsOf({ children }: Token): [open: Token, text: string][] {
  return (children ?? []).flatMap((token, index) =>
    token.type === 'strong_open' ? [[token, children?.[index + 1]?.content ?? '']] : [],
  )
}

/** In order. Where two terms overlap, the longer one counts: "hash power" is no use of "hash". */
function usesIn(text: string, terms: readonly Term[]): Use[] {
  const all = terms.flatMap((term) => {
    const words = new RegExp(
      `(?<![\\w-])(?:${term.uses?.source ?? `${term.name}s?`})(?![\\w-])`,
      'gi',
    )
    return [...text.matchAll(words)].map(({ index, 0: found }) => ({
      term,
      start: index,
      end: index + found.length,
    }))
  })
  const uses: Use[] = []
  for (const use of all.sort((one, other) => one.start - other.start || other.end - one.end))
    if (use.start >= (uses.at(-1)?.end ?? 0)) uses.push(use)
  return uses
}

/** The words stay text tokens, so that the search and the page's summary get them without the definitions. */
function withPopups(text: string, uses: readonly Use[], from: string, state: StateCore): Token[] {
  const tokens: Token[] = []
  const add = (type: 'text' | 'html_inline', content: string) =>
    tokens.push(Object.assign(new state.Token(type, '', 0), { content }))
  let done = 0
  for (const { term, start, end } of uses) {
    // A line may break on either side of a button, so it shares a span with the punctuation that it touches.
    const before = /[(“‘]*$/.exec(text.slice(done, start))?.[0] ?? ''
    const after = /^(?:’s)?[.,;:?!)”]*/.exec(text.slice(end))?.[0] ?? ''
    const id = `definition-${slug(term.name)}`
    const href = `${urlOf(pathOf(term.source), pathOf(from))}#${anchorOf(term)}`
    add('text', text.slice(done, start - before.length))
    add('html_inline', '<span class="site-term">')
    add('text', before)
    add('html_inline', html`<button type="button" popovertarget="${id}">`.markup)
    add('text', text.slice(start, end))
    add('html_inline', '</button>')
    add('text', after)
    add(
      'html_inline',
      html`<span id="${id}" class="site-definition" role="note" popover><b>${term.name}</b> ${term.meaning} <a href="${href}">Defined in chapter ${term.chapter}</a></span></span>`
        .markup,
    )
    done = end + after.length
  }
  add('text', text.slice(done))
  return tokens
}

function anchorOf({ name }: Term): string {
  return `term-${slug(name)}`
}
