import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Html } from '@quorate/reports/diagram/html'
import type { Token } from 'markdown-it'
import { type BookTerms, readBookTerms } from './book-terms.ts'
import { markdownRenderer } from './markdown-renderer.ts'
import { areaOf, bookSource } from './paths.ts'
import { questionsOf } from './section-questions.ts'
import { termPopups } from './term-popups.ts'

/** A heading, and what follows it up to the next heading of any level. */
export interface Section {
  readonly level: number
  readonly id: string
  readonly heading: string
  /** Without markup, and without the book's quizzes, whose answers must stay hidden. */
  readonly text: string
  /** The text that is in bold. */
  readonly keywords: string
  /** What a beginner might ask to find the section. */
  readonly questions: readonly string[]
  /** The sources that the text links to, in order. */
  readonly links: readonly string[]
}

/** A rendered Markdown file. */
export interface Document {
  readonly source: string
  readonly title: string
  /** The title up to its colon: `Raft`. */
  readonly shortTitle: string
  /** The text of the first paragraph. */
  readonly summary: string
  readonly body: Html
  readonly sections: readonly Section[]
}

export interface Sources {
  /** Keyed by source. */
  readonly documents: ReadonlyMap<string, Document>
  /** The images and other files that the documents link to, keyed by source. */
  readonly attachments: ReadonlyMap<string, string | Uint8Array>
}

/**
 * Reads the `first` sources from the repository at `root`, and all that they link to. A missing file is
 * skipped, so that a draft can be viewed; the site's test reports the broken link.
 * @param generated the text of the sources that are not files
 */
export function readSources(
  root: string,
  first: readonly string[],
  generated: ReadonlyMap<string, string>,
): Sources {
  const documents = new Map<string, Document>()
  const attachments = new Map<string, string | Uint8Array>()
  const sources = new Set(first)
  const terms = readBookTerms(root)
  for (const source of sources) {
    if (!generated.has(source) && !existsSync(join(root, source))) continue
    try {
      const content = generated.get(source) ?? readFileSync(join(root, source))
      if (source.endsWith('.md'))
        documents.set(
          source,
          documentOf(source, String(content), terms, (linked) => sources.add(linked)),
        )
      else attachments.set(source, content)
    } catch (error) {
      throw new Error(`${source}: ${(error as Error).message}`, { cause: error })
    }
  }
  return { documents, attachments }
}

function documentOf(
  source: string,
  text: string,
  terms: BookTerms,
  onLink: (source: string) => void,
): Document {
  const markdown = markdownRenderer(source, onLink)
  if (areaOf(source) === 'Book' && source !== bookSource)
    markdown.use(termPopups, { from: source, ...terms })
  const tokens = markdown.parse(text, {})
  const sections = sectionsOf(tokens)
  const [first] = sections
  if (first?.level !== 1) throw new Error('the page has no title: start it with "# Title"')
  const paragraph = tokens.find((_, index) => tokens[index - 1]?.type === 'paragraph_open')
  return {
    source,
    title: first.heading,
    shortTitle: first.heading.replace(/: .*/, ''),
    summary: textOf(paragraph),
    body: { markup: markdown.renderer.render(tokens, markdown.options, {}) },
    sections,
  }
}

function sectionsOf(tokens: readonly Token[]): Section[] {
  const starts = tokens.flatMap(({ type }, index) => (type === 'heading_open' ? [index] : []))
  return starts.map((start, index) => {
    const [open, heading, ...rest] = tokens.slice(start, starts[index + 1])
    const inline = rest.flatMap(({ children }) => children ?? [])
    return {
      level: Number(open?.tag.slice(1)),
      id: open?.attrGet('id') ?? '',
      heading: textOf(heading),
      text: rest.map(textOf).join(' ').replace(/\s+/g, ' ').trim(),
      keywords: inline
        .filter((_, at) => inline[at - 1]?.type === 'strong_open')
        .map(textOf)
        .join(' '),
      questions: questionsOf(open),
      links: inline.flatMap(({ meta }) => (meta as { source?: string } | null)?.source ?? []),
    }
  })
}

function textOf(token: Token | undefined): string {
  switch (token?.type) {
    case 'inline':
      return (token.children ?? []).map(textOf).join('')
    case 'text':
    case 'code_inline':
      return token.content
    case 'softbreak':
    case 'hardbreak':
      return ' '
    case 'fence':
      return /^\s*figure\b/.test(token.info) ? '' : token.content
    default:
      return ''
  }
}
