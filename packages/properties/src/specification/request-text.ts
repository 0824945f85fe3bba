import { toHex } from '@quorate/primitives/hex'
import type { Protocol } from '@quorate/protocol-api'
import { hexText } from '../value-text.ts'
import { decodedResult } from './own-commands.ts'

/** A command or a result in a message: `write(value: 2)`. */
export function plainValueWords(value: unknown): string {
  if (value instanceof Uint8Array) return value.length === 0 ? 'no bytes' : hexText(toHex(value))
  if (typeof value === 'string') return `'${value}'`
  if (Array.isArray(value)) return `[${value.map(plainValueWords).join(', ')}]`
  if (typeof value !== 'object' || value === null) return String(value)
  const { kind, ...rest } = value as { readonly [field: string]: unknown }
  const fields = Object.entries(typeof kind === 'string' ? rest : value)
    .map(([name, field]) => `${name}: ${plainValueWords(field)}`)
    .join(', ')
  if (typeof kind !== 'string') return `{${fields}}`
  return fields === '' ? kind : `${kind}(${fields})`
}

export function resultWords(protocol: Pick<Protocol, 'result'>, bytes: Uint8Array): string {
  const result = decodedResult(protocol, bytes)
  return result
    ? plainValueWords(result.value)
    : `${plainValueWords(bytes)}, which is not an encoding of the declared result`
}
