import { expansionOf, synonymsOf } from './search-synonyms.ts'
import { isFlag, stemOf, wordPattern, wordsOf } from './search-words.ts'

/** One way in which a section can match a word of the query. */
export interface Reading {
  /** The section must have all of them. */
  readonly stems: readonly string[]
  /** 1 for the word itself, and less for a guess. */
  readonly weight: number
  /** How many letters may differ. */
  readonly maxErrors?: number
}

/** `code` is a flag, a command or a name from the API. `question` asks for an explanation, and not for instructions. */
export type QueryKind = 'code' | 'question' | 'words'

const weights = { synonym: 0.55, completion: 0.5, correction: 0.7 }

/** A shorter word is one error away from too many others. */
const minCorrectedLetters = 4

/** The words that make a question of a topic. The single letters are what an apostrophe leaves. */
const stopWords = new Set(
  `a about actually after all also am an and another any anybody anyone anything are aren as at basically be because been
  before being between both but by can cannot cant could d define definition did didn difference do does doesn doesnt don
  dont dummies each else ever everybody everyone exactly explain explained explains explanation for from get gets going got
  had happen happened happens has have how i if im in into is isn isnt it its just know like ll lot lots m may me mean
  meaning means might much must my necessary need needed needs no not of okay on only or other our out please purpose re
  really s should simple simply so some somebody someone something still stuff such t tell than that the their them
  themselves then there these they thing things this those to too understand up us use used ve versus very vs want was way
  we were what whats when where whether which while who why will with wont would you your`.split(
    /\s+/,
  ),
)

/** Each turns an American spelling into the British one, or back. */
const spellingRules: readonly (readonly [RegExp, string])[] = [
  [/(?<=...[iy])z(?=$|[aei])/, 's'],
  [/(?<=...[iy])s(?=[aei])/, 'z'],
  [/(?<=behavi|col|fav|flav|hon|lab|neighb|rum)or/, 'our'],
  [/(?<=behavi|col|fav|flav|hon|lab|neighb|rum)our/, 'or'],
  [/(?<=cancel|duel|label|level|model|signal|travel)(?=ed|ing)/, 'l'],
  [/(?<=cent|met|fib)er(?=s?$)/, 're'],
  [/(?<=defen|licen|offen)s/, 'c'],
  [/(?<=licen)c/, 's'],
  [/(?<=catalog|analog)(?=s?$)/, 'ue'],
  [/(?<=acknowledg|judg)m/, 'em'],
  [/^gray/, 'grey'],
]

/** The words of a question that say what it is about. */
export function topicWordsOf(question: string): string[] {
  return wordsOf(question).filter((word) => !stopWords.has(word))
}

export function kindOf(query: string): QueryKind {
  const text = query.trim()
  const isName = /^\w*[a-z]{2}[A-Z]\w*$|\w\(|\w_\w/.test(text) && !/^hotstuff$/i.test(text)
  if (isName || /(^|\s)--\w|^(npx )?quorate \w/.test(text)) return 'code'
  const isQuestion =
    /^(why|whats?|when|where|which|who|how|can|could|should|will|would|is|are|do|does|explain)\b|\b(vs|difference|explained)\b|\?$/i
  const isTask = /\bhow (to|(do|can) i)\b/i
  return isQuestion.test(text) && !isTask.test(text) ? 'question' : 'words'
}

/**
 * For each word of a query that matters, the ways in which a section can match it.
 * @param vocabulary the stem of each word that the site has
 */
export function readingsOf(query: string, vocabulary: ReadonlyMap<string, string>): Reading[][] {
  // A flag that the site does not have stands for its parts.
  const typed = query.toLowerCase().match(wordPattern) ?? []
  const all = [...new Set(typed.flatMap((word) => (vocabulary.has(word) ? word : wordsOf(word))))]
  // "How does Raft work?" is not about proof of work.
  const isFiller = (word: string) =>
    stopWords.has(word) ||
    (/^work(s|ing)?$/.test(word) && all[0] === 'how' && !all.includes('proof'))
  const words = all.every(isFiller) ? all : all.filter((word) => !isFiller(word))
  const known = new Set(vocabulary.values())
  return words.map((word) => {
    const reading = (weight: number) => (text: string) => ({
      stems: text.split(' ').map(stemOf),
      weight,
    })
    const spellings = spellingsOf(word)
    const expansion = expansionOf(word)
    // "back up" and "block chain" are also written as one word.
    const compound = word + (all[all.indexOf(word) + 1] ?? '')
    const exact = [...new Set([...spellings, compound, expansion ?? word])].map(reading(1))
    const meant = [...exact, ...synonymsOf(word).map(reading(weights.synonym))]
    const isKnown = meant.some(({ stems }) => stems.every((stem) => known.has(stem)))
    // The reader may still be typing the last word.
    const mayBePrefix = word.length > 1 && !expansion && (!isKnown || word === all.at(-1))
    const completions = mayBePrefix ? completionsOf(spellings, vocabulary) : []
    if (isKnown || completions.length > 0) return [...meant, ...completions]
    return correctionsOf(word)
  })
}

function completionsOf(
  prefixes: readonly string[],
  vocabulary: ReadonlyMap<string, string>,
): Reading[] {
  const stems = new Set<string>()
  for (const [word, stem] of vocabulary)
    if (prefixes.some((prefix) => word.startsWith(prefix))) stems.add(stem)
  return [...stems].map((stem) => ({ stems: [stem], weight: weights.completion }))
}

/** The words that are one typing error away, or two for a long word. */
function correctionsOf(word: string): Reading[] {
  if (word.length < minCorrectedLetters || isFlag(word)) return []
  const reading = (text: string) => ({ stems: [stemOf(text)], weight: weights.correction })
  return spellingsOf(word).flatMap((spelling) => [
    { ...reading(spelling), maxErrors: word.length < 8 ? 1 : 2 },
    // MiniSearch counts two swapped letters as two errors.
    ...swapsOf(spelling).map(reading),
  ])
}

/** The text has British spelling, and names in code often have American spelling, so a query tries both. */
function spellingsOf(word: string): string[] {
  const others = spellingRules.map(([pattern, replacement]) => word.replace(pattern, replacement))
  return [...new Set([word, ...others])]
}

/** The word with each pair of adjacent letters swapped. */
function swapsOf(word: string): string[] {
  return Array.from(
    { length: word.length - 1 },
    (_, at) => word.slice(0, at) + word.charAt(at + 1) + word.charAt(at) + word.slice(at + 2),
  )
}
