import { utf8Length, writeUtf8 } from '@quorate/primitives/utf8'
import { sha256, toHex } from '@quorate/protocol-api'

/** A hash of plain data, as 16 hexadecimal digits. It does not depend on the order of fields. */
export function fingerprint(data: unknown): string {
  const text = JSON.stringify(sorted(data))
  const bytes = new Uint8Array(utf8Length(text))
  writeUtf8(text, bytes, 0)
  return toHex(sha256(bytes)).slice(0, 16)
}

function sorted(data: unknown): unknown {
  if (Array.isArray(data)) return data.map(sorted)
  if (typeof data !== 'object' || data === null) return data
  const fields = Object.entries(data).filter(([, value]) => value !== undefined)
  fields.sort(([left], [right]) => (left < right ? -1 : 1))
  return Object.fromEntries(fields.map(([name, value]) => [name, sorted(value)]))
}
