import type { ReversalSummary } from '@quorate/protocol-api/contract/presentation'
import type { ChainRules } from '../declaration.ts'
import { RuleError, type Rules } from '../rules.ts'
import { chanceText, isMeasured } from './chance-text.ts'
import { studyPayments } from './payment-study.ts'
import type { ReversalChances } from './reversal-chances.ts'

/** The lab's first picture waits for the chances, and needs them for only one of the report's eight shares. */
const scope = { blocks: 100_000, budgetFactor: 1 / 2 }

/** The lab records a run again for each jump back and each new fault, so it asks for the same chances many times. */
const lastSummaries = new WeakMap<
  ChainRules,
  { key: string; summary: ReversalSummary | undefined }
>()

/** The chances of a reversal for the lab. Undefined if a rule fails, which a run that gets so far reports itself. */
export function reversalSummaryOf(rules: Rules, hashShare: number): ReversalSummary | undefined {
  const key = JSON.stringify([rules.nodes, rules.parameters, hashShare])
  if (lastSummaries.get(rules.declared)?.key !== key)
    lastSummaries.set(rules.declared, { key, summary: measure(rules, hashShare) })
  return lastSummaries.get(rules.declared)?.summary
}

function measure(rules: Rules, hashShare: number): ReversalSummary | undefined {
  try {
    const { depths, attackers } = studyPayments(rules, 1, { ...scope, hashShares: [hashShare] })
    const { byDepth, followsMostWork } = attackers[0] as ReversalChances
    const chances = byDepth
      .filter((_, i) => depths[i] === i + 1)
      .map((chance) => ({
        chance: isMeasured(chance) ? chance.value : chance.high,
        isUpperBound: !isMeasured(chance),
        text: chanceText(chance),
      }))
    return { chances, followsMostWork }
  } catch (error) {
    if (error instanceof RuleError) return undefined
    throw error
  }
}
