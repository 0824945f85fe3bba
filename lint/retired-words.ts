/** Words that the project no longer uses, and what to write instead. docs/reference/glossary.md explains the terms. */
const retired: readonly (readonly [pattern: RegExp, instead: string])[] = [
  [/(?<!as )\b(un)?usual\b/, 'default, or standard'],
  [/\bliars?\b/, 'Byzantine node'],
  [/\btwo faces\b/, 'equivocate'],
  [/(?<!#)\bfilm(s|ed|ing)?\b|\breels?\b/, 'recording'],
  [/\bcameras?\b/, 'recorder'],
  [/\bglances?\b/, 'summary'],
  [/\bvariety\b/, 'swarm settings'],
  [/\bluck\b/, 'randomness, or seed'],
  [/\bstand(ing)?-ins?\b|\bstand(ing)?·in\b/, 'fast path'],
  [/\bdoors?\b/, 'server, or listener'],
  [/\breception\b/, 'admission control'],
  [/\bintake\b/, 'receive budget'],
  [/\brosters?\b/, 'membership'],
  [/(?<!twitter:)\bcards?\b/, 'member identity'],
  [/\bfound(ers?|ing)\b/, 'initial member, or bootstrap'],
  [/\bpatience\b/, 'timeout'],
  [/\brivals?\b/, 'conflict'],
  [/\bfinders?\b/, 'miner'],
  [/\b(un)?lawful\b(?!-blocks)/, 'valid, or invalid'],
  [/\b(un)?locking[ ·]scripts?\b/, 'scriptPubKey, or scriptSig'],
  [/\b(legacy|witness|taproot)[ ·]digests?\b/, 'sighash'],
  [/\bparcels?\b/, 'packet'],
  [/(?<!by-)\bhearsay\b/, 'relayed order'],
  [/(?<![\w·])(most|longest|largest|maximum)·(?!work|chain|outage|gap|wait)/, 'maxX for a limit'],
  [/·places?\b|\bplaces?·|\b(const|let) places?\b/, 'index, slot or location'],
  [/\bmillis\b/, 'Ms'],
]

/** Names that programs, files or JSON documents of earlier releases use, and that have no alias. */
const keptNames = new Set([
  'largestDriftPpm',
  'largestJumpMicros',
  'longestContinuation',
  'longestOrder',
  'longestPrefix',
  'longestTimeoutMs',
  'longestTimerSteps',
  'lockingScript',
  'maximumAmount',
  'maximumCount',
  'maximumFaulty',
  'unlockingScript',
  'usualSeconds',
])

export interface RetiredWord {
  /** Counted from 1. */
  readonly line: number
  readonly message: string
}

/** The retired words in a text, whether in prose or inside an identifier. */
export function retiredWordsIn(text: string): RetiredWord[] {
  return text.split('\n').flatMap((line, index) => {
    const words = splitIdentifiers(line)
    return retired.flatMap(([pattern, instead]) => {
      const found = pattern.exec(words)?.[0].replaceAll('·', ' ').trim()
      if (found === undefined) return []
      return { line: index + 1, message: `"${found}" is retired: write ${instead}.` }
    })
  })
}

/** `mostBytes` becomes `most·bytes`, so that a pattern can tell an identifier from prose. */
function splitIdentifiers(line: string): string {
  return line
    .replace(/\w+/g, (name) => (keptNames.has(name) ? '' : name))
    .replace(/(?<=[a-z])(?=[A-Z])/g, '·')
    .toLowerCase()
}
