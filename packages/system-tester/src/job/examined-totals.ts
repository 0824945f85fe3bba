import { formatInteger } from '@quorate/primitives/quantity'
import type { Examined } from '@quorate/protocol-api/contract/verdict'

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
  if (parts.every(({ text }) => text === largest.text))
    return { count, text: `${largest.text} in each of ${runs}` }
  return { count, text: `${withSums(largest.text, parts)} in ${runs}` }
}

const integer = /\b\d+(?:,\d{3})*\b/g

/** A text may count several things, as in `9 actions of 2 holders`. It has them in the same order in every run. */
function withSums(text: string, parts: readonly Examined[]): string {
  const counts = parts.map((one) => one.text.match(integer) ?? [])
  let index = -1
  return text.replace(integer, () => {
    index += 1
    const sum = counts.reduce((all, own) => all + Number(own[index]?.replaceAll(',', '') ?? 0), 0)
    return formatInteger(sum)
  })
}
