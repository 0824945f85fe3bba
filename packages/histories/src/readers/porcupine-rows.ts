import { HistoryError } from '@quorate/properties/history'
import { plainName } from './field-names.ts'
import type { Fields, JsonObject } from './json-values.ts'

/** Go's maximum time, which means that there was no response. */
const never = 0x7fff_ffff_ffff_ffffn

/** Whether an object is the JSON form of an Operation of the Go library porcupine. */
export function isPorcupineOperation(fields: Fields): boolean {
  return 'input' in fields && 'call' in fields
}

/** Renames its fields to ours: `value` is the Input, and `result` the Output. */
export function fieldsOfOperation(fields: Fields): Fields {
  const { clientid, client, process, input, output, call, return: end } = fields
  return {
    process: clientid ?? client ?? process ?? 0,
    f: functionNamed(input),
    value: input,
    result: output ?? null,
    call,
    return: end === never ? null : end,
  }
}

/** The function, if the input names one. It is used for display and by custom models. */
function functionNamed(input: unknown): string {
  if (typeof input !== 'object' || input === null) return 'call'
  const named = Object.entries(input).find(([name]) => /^(?:op|operation|kind|type)$/i.test(name))
  return typeof named?.[1] === 'string' && named[1] !== '' ? named[1] : 'call'
}

/** Whether an object is a porcupine Event: its kind is `false` for a call and `true` for a return. */
export function isPorcupineEvent({ kind, id }: Fields): boolean {
  return typeof kind === 'boolean' && id !== undefined
}

/**
 * Pairs porcupine's call and return events by `Id`. They are in time order, so their indexes serve as times.
 * @throws HistoryError if a return has no call
 */
export function operationsOfEvents(events: readonly JsonObject[]): readonly JsonObject[] {
  type Begun = { readonly line: number; fields: Fields; written: Fields }
  const open = new Map<unknown, Begun>()
  const operations: Begun[] = []
  for (const [position, { line, fields, written }] of events.entries()) {
    const { kind, id, value, clientid } = fields
    const others = Object.fromEntries(
      Object.entries(written).filter(([name]) => !['kind', 'value'].includes(plainName(name))),
    )
    if ('call' in fields || 'return' in fields || 'output' in fields || 'input' in fields) {
      throw new HistoryError(`line ${line} mixes the fields of porcupine's Event and Operation`)
    }
    const begun = open.get(id)
    if (kind === false) {
      if (begun !== undefined) {
        throw new HistoryError(
          `line ${line} calls ${String(id)} again, which has been pending since line ${begun.line}`,
        )
      }
      const call = { clientid, input: value, call: position, return: never }
      const called = { line, fields: call, written: others }
      open.set(id, called)
      operations.push(called)
    } else if (begun === undefined) {
      throw new HistoryError(
        `line ${line} returns from ${String(id)}, which no event before it calls`,
      )
    } else {
      begun.fields = { ...begun.fields, output: value, return: position }
      begun.written = { ...begun.written, ...others }
      open.delete(id)
    }
  }
  return operations
}
