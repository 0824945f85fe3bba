import { posix } from 'node:path'
import { type Html, html } from '@quorate/reports/diagram/html'
import type { Document } from './documents.ts'
import type { Page } from './page-shell.ts'
import { areaOf, pathOf, urlOf } from './paths.ts'

/** A heading of the sidebar, and the pages under it. */
interface Group {
  readonly title: string
  readonly items: readonly { readonly document: Document; readonly children: readonly Document[] }[]
}

/** A page for each document outside the book, with a sidebar that follows the manual's contents. */
export function manualPages(contents: Document, all: ReadonlyMap<string, Document>): Page[] {
  const documents = [...all.values()].filter(({ source }) => areaOf(source) !== 'Book')
  const groups = groupsOf(contents, documents)
  return documents.map((document) => ({
    path: pathOf(document.source),
    title: `${document.title} · Quorate`,
    description: document.summary,
    area: areaOf(document.source),
    // The sidebar follows the text, where a phone shows it and where the keyboard need not pass through it.
    content: html`<div class="site-manual">
<main id="site-content"><a class="site-to-sidebar" href="#site-sidebar">All pages</a><article class="site-text">${document.body}</article></main>
${outline(document)}
${sidebar(contents, groups, document)}
</div>`,
  }))
}

/** A page goes under the first heading that links to it. An unlisted page goes under the page of its folder. */
function groupsOf(contents: Document, documents: readonly Document[]): Group[] {
  const unlisted = new Map(documents.map((document) => [document.source, document]))
  const take = (source: string) => {
    const document = unlisted.get(source)
    unlisted.delete(source)
    return document ?? []
  }
  const listed = contents.sections
    .filter(({ level }) => level === 2)
    .map(({ heading, links }) => ({ heading, pages: links.flatMap(take) }))
  const childrenOf = ({ source }: Document) =>
    [...unlisted.values()].filter(
      (child) => posix.dirname(child.source) === source.replace(/(\/README)?\.md$/, ''),
    )
  return listed.map(({ heading, pages }) => ({
    title: heading,
    items: pages.map((document) => ({ document, children: childrenOf(document) })),
  }))
}

function sidebar(contents: Document, groups: readonly Group[], current: Document): Html {
  const link = (to: Document) =>
    html`<a href="${urlOf(pathOf(to.source), pathOf(current.source))}"${to === current && html` aria-current="page"`}>${to.shortTitle}</a>`
  const isCurrent = ({ document, children }: Group['items'][number]) =>
    document === current || children.includes(current)
  const list = ({ items }: Group) =>
    items.map((item) => {
      const children = isCurrent(item)
        ? item.children.map((child) => html`<li>${link(child)}</li>`)
        : []
      return html`<li>${link(item.document)}${children.length > 0 && html`<ul>${children}</ul>`}</li>`
    })
  return html`<nav id="site-sidebar" aria-label="Manual">${link(contents)}${groups.map(
    (group) =>
      html`<details${group.items.some(isCurrent) && ' open'}><summary>${group.title}</summary><ul>${list(group)}</ul></details>`,
  )}</nav>`
}

/** The headings of one page. In the API reference, the third level has the exported names. */
function outline({ source, sections }: Document): Html | undefined {
  const maxLevel = areaOf(source) === 'API' ? 3 : 2
  const listed = sections.filter(({ level }) => level > 1 && level <= maxLevel)
  if (listed.length < 2) return undefined
  return html`<nav class="site-outline" aria-label="On this page"><p>On this page</p><ul>${listed.map(
    ({ level, id, heading }) =>
      html`<li data-level="${level}"><a href="#${id}">${heading}</a></li>`,
  )}</ul></nav>`
}
