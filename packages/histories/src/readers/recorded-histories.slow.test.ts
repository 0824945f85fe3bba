import { etcdLogs } from '@quorate/primitives/testing/etcd-logs'
import { ifPresent, outsideText } from '@quorate/primitives/testing/outside-data'
import { checkLinearizability } from '@quorate/properties/linearizability/linearizability'
import {
  type PorcupineOperation,
  porcupineTexts,
} from '@quorate/properties/linearizability/testing/porcupine-text'
import { describe, expect, it } from 'vitest'
import { pairOf } from './datum.ts'
import { type ModelledHistory, objectHistory } from './modelled-history.ts'
import { guessedObject } from './object-functions.ts'
import { guessedFormat, readHistory } from './read-history.ts'
import { verdict } from './testing/recorded-verdict.ts'

function modelled(text: string, format: string, kind: string): ModelledHistory<unknown, unknown> {
  const guessed = guessedFormat(text)
  expect(guessed).toBe(format)
  const recorded = readHistory(text, guessed)
  const object = guessedObject(recorded)
  expect(object).toBe(kind)
  return objectHistory(object, recorded)
}

/** Converts a log to the structs of porcupine's etcd model. Operations without a response return at the end. */
function inRegisterStructs(log: string): PorcupineOperation[] {
  return readHistory(log, 'jepsen').operations.map((operation, index) => {
    const { client, f, value, call, return: end, outcome, result, hasError } = operation
    const [arg1, arg2] = pairOf(value) ?? [value ?? 0, 0]
    const exists = f === 'read' && outcome === 'ok' && result !== null
    const unknown = outcome === 'info' || hasError
    return {
      ClientId: client,
      Input: { op: ['read', 'write', 'cas'].indexOf(f), arg1, arg2 },
      Call: call,
      Output: { ok: f === 'cas' && outcome === 'ok', exists, value: exists ? result : 0, unknown },
      Return: end ?? 1_000_000 + index,
    }
  })
}

it.runIf(etcdLogs.every(({ text }) => text))(
  `Jepsen's histories of etcd get porcupine's verdicts, as logs and in its structs ${ifPresent}`,
  () => {
    for (const { file, text = '', linearizable } of etcdLogs) {
      const expected = linearizable ? 'linearizable' : 'violated'
      const { history, model } = modelled(text, 'jepsen', 'register')
      expect(history.length, file).toBeGreaterThan(50)
      const result = checkLinearizability(history, model)
      expect(result.verdict, file).toBe(expected)
      if (result.verdict === 'violated') expect(result.certainty.kind, file).toBe('exact')
      const inStructs = porcupineTexts(inRegisterStructs(text)).map((structs) => verdict(structs))
      expect(new Set(inStructs), file).toEqual(new Set([expected]))
    }
  },
)

const correct = outsideText('kv-c10-ok.txt')
const faulty = outsideText('kv-c10-bad.txt')

describe.skipIf(!correct || !faulty)(
  `histories of a key-value store and ten clients ${ifPresent}`,
  () => {
    it('get the known verdict if linearizable, both per key and as a whole', () => {
      const { history, model, initial } = modelled(correct as string, 'edn', 'kv')
      expect(history).toHaveLength(337)
      expect(initial).toBe('""')
      const unpartitioned: typeof model = {
        ...model,
        partition: (operations) => [{ name: 'everything', operations }],
      }
      expect(checkLinearizability(history, model).verdict).toBe('linearizable')
      expect(checkLinearizability(history, unpartitioned).verdict).toBe('linearizable')
    })

    it('get the known verdict if violated, on the key that loses an append', () => {
      const { history, model } = modelled(faulty as string, 'edn', 'kv')
      expect(checkLinearizability(history, model)).toMatchObject({
        verdict: 'violated',
        part: 'key "0"',
        unplaced: {
          command: { kind: 'get', key: '0' },
          result: { kind: 'get', value: 'x 9 0 yx 0 0 yx 8 0 y' },
        },
        possible: {
          states: [
            '"x 9 0 yx 0 0 yx 8 0 yx 7 1 yx 0 6 yx 7 6 y"',
            '"x 9 0 yx 0 0 yx 8 0 yx 7 1 yx 0 6 yx 7 6 yx 7 7 y"',
          ],
        },
      })
    })
  },
)
