const location = '(?:region|city|site|location|zone|az|dc|data ?cent(?:er|re)|host|node|name)'
const endNamed = (words: string, ordinals: string) =>
  new RegExp(
    `^(?:(?:${location} ?)?(?:${words})(?: ?${location}){0,2}|${location} ?(?:${ordinals}))$`,
  )
const source = endNamed('from|source|src|origin|client|sender|sending|local', 'a|1')
const destination = endNamed(
  'to|destination|dest|dst|target|server|receiver|receiving|remote|peer',
  'b|2',
)
const anyLocation = new RegExp(`^${location}$`)

const latency =
  /\b(?:rtt\w*|laten\w+|ping|delay|round ?trip\w*|one ?way|owd|ms|msecs?|milli\w+|avg|average|mean|median|min|max|p ?\d+)\b/
const otherFigure =
  /\b(?:jitter|std\w*|[ms]?dev|deviation|variance|loss|lost|count|samples|timestamp|date|interval|timeout|bandwidth|throughput|[kmg]?bps|distance|km|cost)\b/

const statistic = 'avg|average|mean|median|min|max|std|mdev|p\\d+'
const quantity = 'rtt|latency|ping|delay'
/** The places where a name such as `avgrtt` or `rttms` joins two words without a separator. */
const joinedWords = new RegExp(
  `(?<=\\b(?:${statistic}))(?=${quantity})|(?<=\\b(?:${statistic})?(?:${quantity}))(?=${statistic}|[mun]s\\b)`,
  'g',
)

/** The words of a column's name in lower case: `rttMs`, `rtt_ms` and `RTT (ms)` all give `rtt ms`. */
export function wordsOf(name: string): string {
  return name
    .normalize('NFKC')
    .replace(/(?<=\p{Ll})(?=\p{Lu})/gu, ' ')
    .toLowerCase()
    .replace(/[^\p{L}\d]+/gu, ' ')
    .replace(joinedWords, ' ')
    .trim()
}

/** The columns of a header that may hold the two regions of a pair; undefined unless it names both. */
export function endColumns(
  names: readonly string[],
): { readonly from: readonly number[]; readonly to: readonly number[] } | undefined {
  const words = names.map(wordsOf)
  const matching = (pattern: RegExp) => words.flatMap((name, i) => (pattern.test(name) ? [i] : []))
  const to = matching(destination)
  if (to.length === 0) return undefined
  // In `region,peer,rtt`, the plain word stands for the source.
  const from = [matching(source), matching(anyLocation)].find((columns) => columns.length > 0)
  return from && { from, to }
}

/** Whether a column's name says that it holds latencies. */
export function namesLatency(name: string): boolean {
  const words = wordsOf(name)
  return latency.test(words) && !otherFigure.test(words)
}

/** Whether a column's name says that it holds averages. */
export function namesAverage(name: string): boolean {
  return /\b(?:avg|average|mean)\b/.test(wordsOf(name))
}

/** Whether a column's name says that it holds minimums or maximums. */
export function namesExtreme(name: string): boolean {
  return /\b(?:min|max)(?:imum)?\b/.test(wordsOf(name))
}

/** Whether a column may hold the latencies, provided that no other column says that it does. */
export function mayNameLatency(name: string): boolean {
  return /^(?:response )?(?:time|duration|value)(?: \S+)?$/.test(wordsOf(name))
}

/** The region that a matrix's column is named after: `Oslo (ms)` gives `Oslo`. */
export function regionOfColumn(name: string): string {
  return name.replace(/ ?[([]ms[)\]]$/, '')
}
