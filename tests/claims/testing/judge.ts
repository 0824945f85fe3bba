// Checks generated protocols with Quorate, and tries to refute each claim with the naive checker.

import { check } from 'quorate/engines'
import { protocolOf } from './adapter.ts'
import { generateTable } from './generator.ts'
import { type Refutation, refute } from './naive-checker.ts'
import { type Claim, NotModelled } from './runs.ts'
import type { Table } from './table.ts'

export interface Judgement {
  /** The number of claims that the naive checker searched. */
  judged: number
  /** The seed and the reason for each claim that the naive checker could not search in full. */
  readonly skipped: string[]
  readonly refuted: (Refutation & { readonly seed: number; readonly world: string })[]
}

/** Runs only the model checker. `examined` has the key of each cluster on which it evaluated the invariant. */
export async function claimsAbout(
  table: Table,
): Promise<{ claims: readonly Claim[]; examined: ReadonlySet<string> }> {
  const examined = new Set<string>()
  const { claims } = await check(protocolOf(table, examined), { steps: 0, threads: 1 })
  return { claims, examined }
}

export async function judge(firstSeed: number, lastSeed: number): Promise<Judgement> {
  const judgement: Judgement = { judged: 0, skipped: [], refuted: [] }
  for (let seed = firstSeed; seed <= lastSeed; seed++) {
    const table = generateTable(seed)
    const { claims, examined } = await claimsAbout(table)
    for (const claim of claims) {
      if (claim.safety.length === 0) continue
      try {
        const refutation = refute(table, claim, examined)
        judgement.judged++
        if (refutation) judgement.refuted.push({ seed, world: claim.world, ...refutation })
      } catch (error) {
        if (!(error instanceof NotModelled)) throw error
        judgement.skipped.push(`seed ${seed}: ${error.message}`)
      }
    }
  }
  return judgement
}
