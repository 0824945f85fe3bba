/** The site has pages for several kinds of reader. The form of a query and its words tell which kind has typed it. */

import type { QueryKind } from './search-query.ts'
import type { SearchSection } from './search-section.ts'

/** The book includes the introduction and the sandbox. `project` is the pages for contributors. */
type PageKind = 'book' | 'learn' | 'guide' | 'reference' | 'project'

/** How much each kind of page counts, for each kind of query. */
const pageBoosts: Record<QueryKind, Record<PageKind, number>> = {
  question: { book: 1.3, learn: 1.25, guide: 1, reference: 0.7, project: 0.5 },
  words: { book: 1, learn: 1.1, guide: 1, reference: 0.8, project: 0.5 },
  code: { book: 0.7, learn: 1, guide: 1, reference: 1.6, project: 1 },
}

/** The generated pages. Readers use them to look up a name, and rarely to answer a question. */
const referencePages = /^manual\/reference\/(api|commands|define-protocol|map)\b/
/** The README, and the manual's pages about the lab, the exercises and teaching. */
const learnPages = /^manual\/(learn\/|project\/index)/

/** How far the words of a query can raise or lower the book. */
const maxWordBoost = 1.4

function pageKindOf({ area, url }: SearchSection): PageKind {
  if (area === 'Book') return 'book'
  if (learnPages.test(url)) return 'learn'
  if (referencePages.test(url)) return 'reference'
  return url.startsWith('manual/project/') ? 'project' : 'guide'
}

/**
 * Returns how much each section counts for a query, whatever the section says.
 * @param matches for each word of the query, the indexes of the sections that match it
 */
export function priorOf(
  sections: readonly SearchSection[],
  kind: QueryKind,
  matches: readonly (readonly number[])[],
): (section: SearchSection) => number {
  const wordBoost = kind === 'code' ? 1 : bookBoostOf(sections.map(pageKindOf), matches)
  return (section) => {
    const pageKind = pageKindOf(section)
    const boost = pageBoosts[kind][pageKind]
    // The pages for learners stand between the book and the guides.
    if (pageKind === 'learn') return boost * Math.sqrt(wordBoost)
    if (pageKind !== 'book') return boost
    // The contents and a chapter's list of papers are short and full of keywords, but explain nothing.
    const isList = section.heading === 'Sources' || section.url.startsWith('book/index.html#')
    return isList ? 0.5 : boost * wordBoost
  }
}

/** As in a naive Bayes classifier: above 1 if the words are more common in the book than in the guides, as "miner" is. */
function bookBoostOf(kinds: readonly PageKind[], matches: readonly (readonly number[])[]): number {
  const shareOf = (ids: readonly number[], kind: PageKind) =>
    ids.filter((id) => kinds[id] === kind).length / (1 + kinds.filter((one) => one === kind).length)
  // Without this, one stray match of a rare word would decide.
  const smoothing = 0.01
  const odds = matches.reduce(
    (product, ids) =>
      (product * (shareOf(ids, 'book') + smoothing)) / (shareOf(ids, 'guide') + smoothing),
    1,
  )
  // The root weakens the odds, because the words of a query are not independent.
  return Math.min(maxWordBoost, Math.max(1 / maxWordBoost, odds ** 0.25))
}
