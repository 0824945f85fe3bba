import type { PropertyStatus, Verdict } from '@quorate/protocol-api/contract/verdict'
import { listText } from '@quorate/protocol-api/text/caption-text'
import { cutAtWord } from './text-layout.ts'

/** A result that has no violation to explain, as the terminal and the HTML report show it. */
export interface Summary {
  readonly verdict: Verdict
  /** What follows the verdict's word. */
  readonly headline: string
  /** Sentences that belong to the headline, such as the reason for the verdict. */
  readonly notes: readonly string[]
  readonly groups: readonly SummaryGroup[]
  /** What was done and what was not, each under a label such as `Not tried`. An empty label continues the last. */
  readonly rows: readonly (readonly [label: string, text: string])[]
  /** The amount of work, and where to read more. */
  readonly footer: readonly string[]
}

/** Properties of which the same thing can be said, such as that they were proved. */
export interface SummaryGroup {
  readonly heading?: string | undefined
  readonly items: readonly SummaryItem[]
  /** Whether short items stand side by side (default: only under a heading). */
  readonly sharesLines?: boolean
}

export interface SummaryItem {
  readonly status: PropertyStatus
  readonly text: string
  /** What narrows this item alone. It follows the text on the same line. */
  readonly limit?: string | undefined
}

/** Builds a summary whose lists name at most `maxItems` items each, so that the renderer can make it fit. */
export type SummaryOf = (maxItems: number) => Summary

/** `a, b and c`, or `a, b and 5 more` if there are more than `maxItems` items. */
export function shortList(
  items: readonly string[],
  maxItems: number,
  conjunction: 'and' | 'or' = 'and',
): string {
  if (items.length <= maxItems) return listText(items, conjunction)
  return listText([...items.slice(0, maxItems), `${items.length - maxItems} more`], conjunction)
}

/** The same for phrases that have commas of their own: `a; b; and 5 more`. */
export function shortPhrases(phrases: readonly string[], maxItems: number): string {
  const shown = phrases.slice(0, maxItems).map((phrase) => shortText(phrase, maxItems))
  const more = phrases.length - shown.length
  return [...shown, ...(more > 0 ? [`and ${more} more`] : [])].join('; ')
}

/** A text of any length, such as a user's, cut in proportion to the room that the summary has. */
export function shortText(text: string, maxItems: number): string {
  return cutAtWord(text, 50 * maxItems)
}

/**
 * Joins the items that have the same limit, and counts those for which there is no room. A property is never shown
 * without its limit. Items without a limit are cut first, since a reader needs them least.
 */
export function shortItems(items: readonly SummaryItem[], maxItems: number): SummaryItem[] {
  const named = items.map((item) => ({ ...item, text: shortText(item.text, maxItems) }))
  const plain = named.filter(({ limit }) => !limit)
  const limits = [...new Set(named.flatMap(({ limit }) => limit ?? []))]
  const limited = limits.slice(0, maxItems).map((limit) => {
    const same = named.filter((item) => item.limit === limit)
    const texts = same.map(({ text }) => (same.length > 1 ? `‘${text}’` : text))
    const { status } = same[0] as SummaryItem
    return { status, text: shortList(texts, maxItems), limit: shortText(limit, maxItems + 1) }
  })
  const shown = leadingItems(plain, maxItems)
  const hidden = named.filter(({ limit }) => limit && limits.indexOf(limit) >= maxItems)
  const counted = ([first, ...others]: readonly SummaryItem[], limit?: string): SummaryItem[] =>
    first ? [{ status: first.status, text: `${others.length + 1} more`, limit }] : []
  return [
    ...shown,
    ...counted(plain.slice(shown.length)),
    ...limited,
    ...counted(hidden, 'for which --details says more'),
  ]
}

/** As many as fill a line or two of a terminal, unless the summary has room for all. */
function leadingItems(items: readonly SummaryItem[], maxItems: number): readonly SummaryItem[] {
  const widthOf = (some: readonly SummaryItem[]) =>
    some.reduce((sum, { text }) => sum + text.length + 5, 0)
  const room = 76 * (maxItems > 12 ? maxItems : Math.ceil(maxItems / 6))
  if (widthOf(items) <= room) return items
  return items.filter((_, i) => i === 0 || widthOf(items.slice(0, i + 1)) <= room - 12)
}
