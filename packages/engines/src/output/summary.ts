import { listText } from '@quorate/core/captions/caption-text'
import type { Verdict } from '@quorate/core/model/verdict'

/** A result that has no violation to explain, as the terminal and the HTML report show it. */
export interface Summary {
  readonly verdict: Verdict
  /** What follows the verdict's word. */
  readonly headline: string
  /** Sentences that belong to the headline, such as the reason for the verdict. */
  readonly notes: readonly string[]
  readonly groups: readonly SummaryGroup[]
  /** What was done and what was not, each under a label such as `Not tried`. */
  readonly rows: readonly (readonly [label: string, text: string])[]
  /** The amount of work, and where to read more. */
  readonly footer: readonly string[]
}

/** Properties of which the same thing can be said, such as that they were proved. */
export interface SummaryGroup {
  readonly heading?: string | undefined
  readonly items: readonly SummaryItem[]
}

export interface SummaryItem {
  readonly status: Verdict | 'not exercised'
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
