import { shortened } from '@quorate/primitives/shortened-text'
import { isUtf8, readUtf8 } from '@quorate/primitives/utf8'
import { fromHex, toHex } from '@quorate/protocol-api'
import { decodeCommand } from '@quorate/state-machines/key-value-command'
import { commandText } from './operation-text.ts'

/** Longer strings and hexadecimal numbers are truncated. */
const maxTextLength = 20

/** A value or a command in the message of a violation, as diagrams print it. */
export function opaqueText(value: Uint8Array): string {
  return value.length === 0 ? '""' : commandWords(toHex(value))
}

/** Formats a proposed or decided value as text, or else in hexadecimal. */
export function plainValueText(value: Uint8Array): string {
  return isUtf8(value, 0, value.length) ? readUtf8(value, 0, value.length) : `0x${toHex(value)}`
}

/** Formats hex-encoded bytes as a command of the key-value store, if they are one. */
export function commandWords(hex: string): string {
  if (!/^0[1-5](?:[0-9a-f]{2})+$/.test(hex)) return hexText(hex)
  try {
    return `'${commandText(decodeCommand(fromHex(hex)))}'`
  } catch {
    return hexText(hex)
  }
}

/** Formats hex-encoded bytes as text if all are printable. Long values are truncated. */
export function hexText(hex: string): string {
  const text = readableText(hex)
  if (text !== undefined) return `'${shortened(text, maxTextLength)}'`
  return hex.length <= maxTextLength ? hex : `${hex.slice(0, 8)}…`
}

/** Decodes hexadecimal digits as ASCII text, if they are text. */
function readableText(hex: string): string | undefined {
  if (!/^(?:[2-6][0-9a-f]|7[0-9a-e])+$/.test(hex)) return undefined
  const codes = hex.match(/../g) ?? []
  return codes
    .slice(0, maxTextLength + 1)
    .map((code) => String.fromCharCode(Number.parseInt(code, 16)))
    .join('')
}
