import { formatInteger } from '@quorate/core/base/quantity'
import type { Examined } from '@quorate/core/model/verdict'

/** By property: what was examined in the runs in which it held. */
export type ExaminedByProperty = { readonly [property: string]: Examined }

/** Adds up what each property has examined in several runs: `412 reads in 30 runs`. */
export function examinedTotals(runs: readonly ExaminedByProperty[]): ExaminedByProperty {
  const names = new Set(runs.flatMap((run) => Object.keys(run)))
  const partsOf = (name: string) =>
    runs.flatMap((run) => (Object.hasOwn(run, name) ? run[name]! : []))
  return Object.fromEntries([...names].map((name) => [name, totalOf(partsOf(name))]))
}

function totalOf(parts: readonly Examined[]): Examined {
  const count = parts.reduce((sum, one) => sum + one.count, 0)
  const largest = parts.reduce((max, one) => (one.count > max.count ? one : max))
  const runs = `${formatInteger(parts.length)} runs`
  if (parts.length === 1) return { count, text: `${largest.text} in 1 run` }
  // The same three hosts in ten runs are not thirty hosts.
  if (count === largest.count * parts.length)
    return { count, text: `${largest.text} in each of ${runs}` }
  const total = largest.text.replace(formatInteger(largest.count), formatInteger(count))
  return { count, text: `${total} in ${runs}` }
}
