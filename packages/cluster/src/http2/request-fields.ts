import type { HeaderField } from '@quorate/primitives/http2/hpack-tables'
import type { Fields } from './exchange.ts'

const forbiddenInValues = /[\0\r\n]/
const required = [':method', ':scheme', ':path']
const pseudoNames = new Set([...required, ':authority'])
const http1Only = new Set([
  'connection',
  'keep-alive',
  'proxy-connection',
  'transfer-encoding',
  'upgrade',
])

/** The headers of a request; undefined if they are malformed (RFC 9113, sections 8.2 and 8.3). */
export function requestFields(list: readonly HeaderField[]): Fields | undefined {
  const fields = new Map<string, string>()
  let hasOrdinary = false
  for (const field of list) {
    const isPseudo = pseudoNames.has(field[0])
    if (isPseudo ? hasOrdinary || fields.has(field[0]) : !isOrdinary(field)) return undefined
    if (isPseudo && forbiddenInValues.test(field[1])) return undefined
    hasOrdinary = !isPseudo
    fields.set(field[0], field[1])
  }
  return required.every((name) => fields.get(name)) ? fields : undefined
}

export function isOrdinary([name, value]: HeaderField): boolean {
  if (name === 'te') return value === 'trailers'
  return /^[!-9;-@[-~]+$/.test(name) && !http1Only.has(name) && !forbiddenInValues.test(value)
}
