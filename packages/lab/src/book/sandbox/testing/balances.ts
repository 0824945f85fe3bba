/**
 * A sentence that compares two runs can consist of true clauses, and still mislead by what it leaves out. So this reads
 * from the sentence who has the money in the end, and compares that with the nodes' balances.
 */

import { withoutMarkup } from './claims.ts'
import type { JudgedRun } from './judged-run.ts'

const payees = { Ann: 'A', Ben: 'B' } as const
const names = ['Ann', 'Ben'] as const

/** The payees who have a final payment, according to this text. Undefined if the text does not speak of that. */
function paidAccordingTo(text: string): string | undefined {
  const isPaid = (name: string) =>
    new RegExp(`spent the \\$100 twice|${name}’s payment became final|${name} waited`).test(text)
  const isTakenBack = (name: string) =>
    new RegExp(
      `${name} lost|${name}’s (payment was undone|final payment is pending|payment became final only at)`,
    ).test(text)
  if (!names.some((name) => isPaid(name) || isTakenBack(name)) && !/no payment is final/.test(text))
    return undefined
  return names.filter((name) => isPaid(name) && !isTakenBack(name)).join()
}

/** The sentence may be silent about the money only if both runs end with the same single payee or none, and nobody has lost a payment. */
export function wrongBalances(sentence: string, runs: readonly JudgedRun[]): string[] {
  const text = withoutMarkup(sentence)
  const halves = text.split(', whereas ')
  const paid = runs.map((run) => names.filter((name) => run.depthOf(payees[name]) >= 6))
  return runs.flatMap((run, index) => {
    const said = paidAccordingTo(halves[index] ?? text)
    const mayBeSilent =
      String(paid[0]) === String(paid[1]) &&
      paid[index]?.length === run.replay.finalMicros.size &&
      run.replay.finalMicros.size < 2
    const isRight = said === undefined ? mayBeSilent : said === String(paid[index])
    return isRight ? [] : `${run.protocol}: the balances contradict "${text}"`
  })
}
