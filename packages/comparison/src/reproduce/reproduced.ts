import { formatInteger } from '@quorate/primitives/quantity'
import type { Reproduction, Row } from '../published-results/reproduction.ts'

/** A published result, and what was measured for it. */
export interface Reproduced {
  readonly reproduction: Reproduction
  readonly rows: readonly Row[]
}

/** Whether there is a published figure to compare ours with. */
export function isCompared({ theirs }: Row): boolean {
  return Number.isFinite(theirs)
}

/** A figure to five digits, as many as published tables have. */
export function figure(value: number): string {
  if (!Number.isFinite(value)) return '–'
  if (Number.isInteger(value)) return formatInteger(value)
  const [integer = '', fraction] = String(Number(value.toPrecision(5))).split('.')
  const grouped = Number.isSafeInteger(Number(integer)) ? formatInteger(Number(integer)) : integer
  return fraction === undefined ? grouped : `${grouped}.${fraction}`
}

/** How many published figures there are, and how many of them agree with ours. */
export function tally(results: readonly Reproduced[]) {
  const rows = results.flatMap((result) => result.rows)
  const known = rows.filter(isCompared)
  const agreeing = known.filter(({ agrees }) => agrees).length
  const explained = known.filter(({ agrees, finding }) => !agrees && finding !== undefined).length
  const compared = known.length
  return { compared, agreeing, explained, different: compared - agreeing - explained }
}
