import type { Protocol } from '@quorate/protocol-api'
import {
  hasOrder,
  listModel,
  monitorVerdicts,
  parsedValue,
  printedOperations,
  storeModel,
  type WordModel,
} from '@quorate/protocol-checker/explanation/testing/printed-evidence'
import { assertHeld, type CheckReport, type RunResult } from 'quorate/engines'
import { expect } from 'vitest'

/**
 * Expects that the evidence which `assertHeld` prints is enough by itself.
 * @returns what kind of evidence the violated property has
 */
export function judgeExplanation(
  result: CheckReport | RunResult,
  { model, monitors = [] }: Pick<Protocol, 'model' | 'monitors'>,
): 'operations' | 'events' | 'other' {
  const { property, lanes = [] } = result.explanation ?? {}
  const report = messageOf(() => assertHeld(result))
  if (property === 'linearizability') {
    const operations = printedOperations(report)
    const isList = operations.some(({ request }) => request === 'read')
    const words = (model ? onWords(model) : isList ? listModel : storeModel) as WordModel<unknown>
    expect(hasOrder(operations, words), report).toBe(false)
    // Otherwise the operations would be rejected for another reason, such as a write that was left out.
    const excused = operations.map((one) =>
      one.isMarked ? { ...one, result: undefined, end: Infinity } : one,
    )
    expect(hasOrder(excused, words), report).toBe(true)
    return 'operations'
  }
  const monitor = monitors.find((one) => one.property === property)
  if (!monitor) return 'other'
  const nodes = lanes.filter(({ role }) => role === 'node')
  const roles =
    nodes[0]?.nodeRole === undefined ? undefined : nodes.map(({ nodeRole }) => `${nodeRole}`)
  const names = nodes.map(({ name }) => name)
  const verdicts = monitorVerdicts(report, monitor, names, roles)
  expect(verdicts.indexOf(true), report).toBe(verdicts.length - 1)
  expect(verdicts, report).toContain(true)
  return 'events'
}

function onWords(model: NonNullable<Protocol['model']>): WordModel<unknown> {
  return {
    initial: model.initial,
    step: (state, request, client) => model.step(state, parsedValue(request), client),
  }
}

function messageOf(act: () => void): string {
  try {
    act()
  } catch (error) {
    return `${(error as Error).message}\n`
  }
  return ''
}
