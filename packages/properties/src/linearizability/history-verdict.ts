import {
  type Examined,
  examined,
  type Judgement,
  judge,
} from '@quorate/protocol-api/contract/verdict'
import type { History } from '../history.ts'

/** The commands of the built-in models that succeed in every state, unless they name a version. */
const blindWrites: ReadonlySet<unknown> = new Set(['write', 'put', 'append', 'delete'])

/** Any history of only blind writes and pending operations is linearizable, so those are no evidence. */
export function judgeHistory(
  history: History<unknown, unknown>,
  outcome: { readonly verdict: string; readonly reason?: string },
): Judgement & { readonly examined: Examined } {
  const observations = history.filter(({ command, return: end }) => {
    const { kind, version } = Object(command)
    return end !== undefined && (!blindWrites.has(kind) || version !== undefined)
  })
  const finding = {
    violation: outcome.verdict === 'violated' ? 'no order explains the results' : undefined,
    undecided: outcome.reason,
    examined: examined(observations.length, 'result'),
  }
  const advice = 'no result could have been wrong; record a history in which reads complete'
  return { ...judge([finding], advice), examined: finding.examined }
}
