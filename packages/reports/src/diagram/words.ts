/** The units that reports print after a number: times, sizes, bandwidths and multipliers. */
const unit =
  '(?:[nµum]?s|min|h|(?:second|minute|hour|day|byte)s?|(?:[kMGTP]i?)?(?:B|bit)|M|million)'
const breakingSpace = new RegExp(`(?<!\\d) | (?!${unit}(?![\\w-]))`)

/** Splits a text where a line may break: at every space, except between a number and its unit. */
export function wordsOf(text: string): string[] {
  return text.split(breakingSpace)
}
