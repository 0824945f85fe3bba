import MiniSearch from 'minisearch'
import { bestPassage, excerptOf, type Topic } from './search-passage.ts'
import { kindOf, type QueryKind, type Reading, readingsOf } from './search-query.ts'
import type { SearchSection } from './search-section.ts'
import { stemOf, wordsOf } from './search-words.ts'

const maxResults = 20
/** How many of the best sections are read for a passage that has the query's words together. */
const maxCandidates = 50

const fieldBoosts = { heading: 3, questions: 3, keywords: 5, page: 1.5 }

/** How much each kind of page counts, for each kind of query. The book's hidden questions already give it an advantage. */
const pageBoosts: Record<QueryKind, Record<'book' | 'guide' | 'reference', number>> = {
  question: { book: 0.9, guide: 1, reference: 0.7 },
  words: { book: 0.9, guide: 1, reference: 0.8 },
  code: { book: 0.7, guide: 1, reference: 1.6 },
}

/** The generated pages and the pages for contributors. Readers use them to look up a name, and rarely to answer a question. */
const lookupPages = /^manual\/(project\/|reference\/(api|commands|define-protocol|map)\b)/

/** For a section whose heading is the query. */
const exactHeadingBoost = 1.4

/** The strength at which a match earns half of its word's weight: as in BM25, further matches add less and less. */
const halfStrength = 2

/** A section is probably about something else if no passage or question matches this share of the query's weight. */
const minLikelyShare = 0.5

export interface SearchResult extends SearchSection {
  /** The passage that fits the query best. The parts at odd positions are the matching words. */
  readonly excerpt: readonly string[]
  /** False if the section has only a small part of what the query asks. */
  readonly isLikely: boolean
}

/** A word of the query, and how well each section matches it, from 0 to 1. */
interface Matches extends Topic {
  readonly qualities: ReadonlyMap<number, number>
}

/** Indexes the sections, and returns a function that finds those with any word of a query, best first. */
export function searcherOf(sections: readonly SearchSection[]): (query: string) => SearchResult[] {
  const vocabulary = new Map<string, string>()
  const index = new MiniSearch({
    fields: ['heading', 'questions', 'keywords', 'page', 'text'],
    tokenize: wordsOf,
    processTerm: (word) => vocabulary.get(word) ?? vocabulary.set(word, stemOf(word)).get(word),
    searchOptions: { boost: fieldBoosts, combineWith: 'AND', processTerm: (stem) => stem },
  })
  index.addAll(
    sections.map((section, id) => ({
      ...section,
      id,
      page: section.page || section.heading,
      questions: section.questions.join(' '),
    })),
  )
  return (query) => {
    const words = readingsOf(query, vocabulary).map((readings) => matchesOf(readings, index))
    const kind = kindOf(query)
    const name = wordsOf(query).join()
    return sections
      .map((section, id) => ({ section, score: scoreOf(id, words) * boostOf(section, kind) }))
      .filter(({ score }) => score > 0)
      .sort(byScore)
      .slice(0, maxCandidates)
      .map(({ section, score }) => {
        const passage = bestPassage(section, words, vocabulary)
        const boost = wordsOf(section.heading).join() === name ? exactHeadingBoost : 1
        const fit = (1 + passage.share) * (1 + passage.similarity)
        return { section, passage, score: score * boost * fit }
      })
      .sort(byScore)
      .slice(0, maxResults)
      .map(({ section, passage }) => ({
        ...section,
        excerpt: excerptOf(section.text, passage),
        isLikely: passage.share >= minLikelyShare,
      }))
  }
}

function byScore(one: { score: number }, other: { score: number }): number {
  return other.score - one.score
}

function matchesOf(readings: readonly Reading[], index: MiniSearch): Matches {
  const rarityOf = (count: number) => Math.log(1 + index.documentCount / (count + 1))
  const qualities = new Map<number, number>()
  const found = new Set<string>()
  // A section that has only a synonym or a guess does less to make the word common.
  const counts = new Map<number, number>()
  for (const { stems, weight, maxErrors = 0 } of readings) {
    const results = index.search(stems.join(' '), {
      fuzzy: maxErrors,
      tokenize: (text) => text.split(' '),
    })
    for (const { id, score, terms } of results) {
      // MiniSearch's score is a sum over the stems, times their number. It favours rare ones, but a rare synonym is no better match.
      const strength = score / stems.length ** 2 / rarityOf(results.length)
      const quality = (weight * strength) / (strength + halfStrength)
      qualities.set(id, Math.max(quality, qualities.get(id) ?? 0))
      counts.set(id, Math.max(weight ** 2, counts.get(id) ?? 0))
      for (const term of terms) found.add(term)
    }
  }
  const count = [...counts.values()].reduce((sum, one) => sum + one, 0)
  return { stems: found, weight: rarityOf(count), qualities }
}

function scoreOf(id: number, words: readonly Matches[]): number {
  return words.reduce((sum, { weight, qualities }) => sum + weight * (qualities.get(id) ?? 0), 0)
}

function boostOf({ area, url, heading }: SearchSection, kind: QueryKind): number {
  const boosts = pageBoosts[kind]
  if (area !== 'Book') return lookupPages.test(url) ? boosts.reference : boosts.guide
  // The contents and a chapter's list of papers are short and full of keywords, but explain nothing.
  return heading === 'Sources' || url.startsWith('book/index.html#') ? 0.5 : boosts.book
}
