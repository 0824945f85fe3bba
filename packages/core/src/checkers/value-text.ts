import { decodeCommand } from '../machines/key-value-command.ts'
import { fromHex, toHex } from '../model/index.ts'
import { isUtf8, readUtf8 } from '../model/utf8.ts'
import { commandText } from './operation-text.ts'

/** Of a longer text or hexadecimal number, only the beginning is shown. */
const maxText = 20

/** A value or a command in the message of a violation, as diagrams print it. */
export function valueText(value: Uint8Array): string {
  return value.length === 0 ? '""' : commandWords(toHex(value))
}

/** A proposed or decided value: the text that it is, or else its bytes in hexadecimal. */
export function plainValueText(value: Uint8Array): string {
  return isUtf8(value, 0, value.length) ? readUtf8(value, 0, value.length) : `0x${toHex(value)}`
}

/**
 * Bytes, given as hexadecimal digits, in words: a command of the key-value store, if they are one.
 */
export function commandWords(hex: string): string {
  if (!/^0[1-5](?:[0-9a-f]{2})+$/.test(hex)) return hexText(hex)
  try {
    return `'${commandText(decodeCommand(fromHex(hex)))}'`
  } catch {
    return hexText(hex)
  }
}

/**
 * Bytes, given as hexadecimal digits, in words: as text if all of them are readable. Of long ones,
 * only the beginning.
 */
export function hexText(hex: string): string {
  const text = readableText(hex)
  if (text !== undefined)
    return text.length <= maxText ? `'${text}'` : `'${text.slice(0, maxText)}…'`
  return hex.length <= maxText ? hex : `${hex.slice(0, 8)}…`
}

/** The ASCII text that hexadecimal digits stand for, if they do. */
function readableText(hex: string): string | undefined {
  if (!/^(?:[2-6][0-9a-f]|7[0-9a-e])+$/.test(hex)) return undefined
  const codes = hex.match(/../g) ?? []
  return codes
    .slice(0, maxText + 1)
    .map((code) => String.fromCharCode(Number.parseInt(code, 16)))
    .join('')
}
