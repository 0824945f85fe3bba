import { type Html, html } from '@quorate/reports/diagram/html'
import type { Document } from './documents.ts'
import type { Page } from './page-shell.ts'
import { areaOf, pathOf, urlOf } from './paths.ts'

const numerals = ['I', 'II', 'III', 'IV', 'V', 'VI', 'VII', 'VIII']

interface Chapter {
  readonly document: Document
  readonly number: number
  /** `Part II: Known members` */
  readonly part: string
  /** The id of the part's heading in the contents. */
  readonly partId: string
}

/** The contents, and a page for each chapter that they list. */
export function bookPages(contents: Document, documents: ReadonlyMap<string, Document>): Page[] {
  const chapters = chaptersOf(contents, documents)
  const contentsPage: Page = {
    path: pathOf(contents.source),
    title: `${contents.title} · Quorate`,
    description: contents.summary,
    area: 'Book',
    content: html`<main id="site-content" class="site-book"><article class="site-text site-contents">${contents.body}</article></main>`,
  }
  return [
    contentsPage,
    ...chapters.map((chapter, index) =>
      chapterPage(chapter, contents, chapters[index - 1], chapters[index + 1]),
    ),
  ]
}

/** Each second-level heading of the contents is a part, and its links into the book are its chapters. */
function chaptersOf(contents: Document, documents: ReadonlyMap<string, Document>): Chapter[] {
  return contents.sections
    .filter(({ level }) => level === 2)
    .flatMap(({ heading, id, links }, index) =>
      links
        .filter((source) => areaOf(source) === 'Book' && source.endsWith('.md'))
        .map((source) => ({ source, part: `Part ${numerals[index]}: ${heading}`, partId: id })),
    )
    .flatMap(({ source, ...part }, index) => {
      const document = documents.get(source)
      return document ? [{ document, number: index + 1, ...part }] : []
    })
}

function chapterPage(
  { document, number, part, partId }: Chapter,
  contents: Document,
  previous: Chapter | undefined,
  next: Chapter | undefined,
): Page {
  const path = pathOf(document.source)
  const contentsUrl = urlOf(pathOf(contents.source), path)
  const turn = (rel: string, label: string, to: Document): Html =>
    html`<a rel="${rel}" href="${urlOf(pathOf(to.source), path)}"><small>${label}</small> ${to.title}</a>`
  return {
    path,
    title: `${document.title} · ${contents.title}`,
    description: document.summary,
    area: 'Book',
    content: html`<main id="site-content" class="site-book">
<p class="site-chapter"><a href="${contentsUrl}#${partId}">${part}</a> <span>Chapter ${number}</span></p>
<article class="site-text">${document.body}</article>
<nav class="site-turn" aria-label="Chapters">
${previous ? turn('prev', `Previous: chapter ${previous.number}`, previous.document) : turn('prev', 'Contents', contents)}
${next ? turn('next', `Next: chapter ${next.number}`, next.document) : turn('next', 'Contents', contents)}
</nav>
</main>`,
  }
}
