import { Random } from '@quorate/primitives/random'
import { scaled } from '@quorate/primitives/testing/scaled'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { TransactionEvent } from '../event-recorder.ts'
import { transactionModels } from '../report.ts'
import { type DefinedModel, definitions, hasExecution } from '../testing/executions.ts'
import { concurrent, session } from '../testing/notation.ts'
import { eventsOf, replicatedHistory, smallHistory } from '../testing/small-histories.ts'
import { checkTransactions } from '../transaction-checker.ts'

const runs = scaled(10)

const verdictOf = (events: TransactionEvent[], model: string, maxSearchSteps: number) =>
  checkTransactions(events, { consistencyModels: [model], maxSearchSteps }).verdict

/** A serial execution of 8 processes, so long that levels are searched only on request. */
function serialEvents(): TransactionEvent[] {
  const random = new Random(1)
  const state = new Map<number, number>()
  let written = 0
  return Array.from({ length: 6500 }, () => {
    const value = Array.from({ length: 8 }, () => {
      const key = random.below(1000)
      if (random.bernoulli(0.5)) return ['r', key, state.get(key) ?? null]
      state.set(key, ++written)
      return ['w', key, written]
    })
    return { type: 'ok', process: random.below(8), value }
  })
}

/** Listed by process, as in many published histories, so that the order of the events is no help. */
const hard = serialEvents().sort((a, b) => Number(a.process) - Number(b.process))
const withoutProcesses = hard.map((event, process) => ({ ...event, process }))
const steps = 8_000_000

test('a stronger level proves one whose search gives up', () => {
  expect(verdictOf(withoutProcesses, 'serializable', steps)).toBe('inconclusive')
  expect(verdictOf(hard, 'serializable', steps)).toBe('held')
})

test('a violation is found behind a part whose search gives up', () => {
  const violation = concurrent('wx1 wa1', 'wx2 wb1', 'ra1 wc1', 'rb1 wd1', 'rc1 rx2', 'rd1 rx1')
  const events = [...withoutProcesses, ...violation.filter(({ type }) => type === 'ok')]
  expect(verdictOf(events, 'serializable', steps)).toBe('violated')
})

test('parts that hold separately do not prove a level whose sessions join them', () => {
  const events = ['wx1 wa1', 'wx2 wb1', 'ra1 rx2', 'rb1 rx1'].flatMap((text, process) =>
    session(...text.split(' ')).map((event) => ({ ...event, process })),
  )
  const verdicts = Array.from({ length: 100 }, (_, i) =>
    verdictOf(events, 'strong-session-serializable', 10 * i),
  )
  expect([...new Set(verdicts)]).toEqual(['inconclusive', 'violated'])
})

test.each(transactionModels)(
  'with any limit, two histories of %s on disjoint keys never contradict a search of all executions',
  (kind) => {
    const random = new Random(fc.readConfigureGlobal().seed ?? 1)
    for (let run = 0; run < runs; run++) {
      const parts = [smallHistory(random, kind, false), replicatedHistory(random, kind)]
      const events = parts.flatMap((part, i) =>
        eventsOf(part).map((event) => ({
          ...event,
          value: (event.value as unknown[][]).map(([f, key, value]) => [f, `${i}/${key}`, value]),
        })),
      )
      for (const model of Object.keys(definitions) as DefinedModel[]) {
        const wrong = parts.every((part) => hasExecution(part, model)) ? 'violated' : 'held'
        const verdicts = [100, 200, 400, 800].map((limit) => verdictOf(events, model, limit))
        expect(verdicts, `${model}: ${JSON.stringify(events)}`).not.toContain(wrong)
      }
    }
  },
)
