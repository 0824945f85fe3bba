import MiniSearch from 'minisearch'
import { priorOf } from './search-audience.ts'
import { bestPassage, excerptOf, type Topic } from './search-passage.ts'
import { kindOf, type Reading, readingsOf } from './search-query.ts'
import type { SearchSection } from './search-section.ts'
import { stemOf, wordsOf } from './search-words.ts'

const maxResults = 20
/** How many of the best sections are read for a passage that has the query's words together. */
const maxCandidates = 50

const fieldBoosts = { heading: 3, questions: 3, keywords: 5, page: 1.5 }

/** A section counts this much less for each better section of its page, so that one page does not fill the first results. */
const samePageFactor = 0.75

/** For a section whose heading or file name is the query. */
const exactHeadingBoost = 1.4
/** For a section that quotes a pasted message. Fewer words are as likely to be a term as a message. */
const quotation = { boost: 1.5, minWords: 3 }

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
      keywords: `${section.keywords} ${fileNameOf(section)}`,
      questions: section.questions.join(' '),
    })),
  )
  return (query) => {
    const words = readingsOf(query, vocabulary).map((readings) => matchesOf(readings, index))
    const prior = priorOf(
      sections,
      kindOf(query),
      words.map(({ qualities }) => [...qualities.keys()]),
    )
    const ranked = sections
      .map((section, id) => ({ section, score: scoreOf(id, words) * prior(section) }))
      .filter(({ score }) => score > 0)
      .sort(byScore)
      .slice(0, maxCandidates)
      .map(({ section, score }) => {
        const page = section.page || fileNameOf(section)
        const passage = bestPassage({ ...section, page }, words, vocabulary)
        const fit = (1 + passage.share) * (1 + passage.similarity)
        return { section, passage, score: score * literalBoostOf(section, query) * fit }
      })
      .sort(byScore)
    return ranked
      .map((result, rank) => {
        const isSamePage = ({ section }: typeof result) =>
          pathOf(section) === pathOf(result.section)
        const better = ranked.slice(0, rank).filter(isSamePage)
        return { ...result, score: result.score * samePageFactor ** better.length }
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

function literalBoostOf(section: SearchSection, query: string): number {
  const names = [section.heading, fileNameOf(section)]
  if (names.some((name) => wordsOf(name).join() === wordsOf(query).join())) return exactHeadingBoost
  // The manual quotes a message without its prefix, such as "etcdserver: ".
  const message = wordsOf(query.replace(/^.*: /, ''))
  const isQuoted =
    message.length >= quotation.minWords && wordsOf(section.text).join().includes(message.join())
  return isQuoted ? quotation.boost : 1
}

/** The path of a section's page. */
function pathOf({ url }: SearchSection): string {
  return url.replace(/#.*/, '')
}

/**
 * The name of the page's file, or nothing for a section that does not open its page. A title such as "Can you break the
 * bank?" lacks the name by which readers know the page.
 */
function fileNameOf({ url }: SearchSection): string {
  return /([\w-]+)(?<!index)\.html$/.exec(url)?.[1] ?? ''
}
