import { decode, fromHex, type Type } from '@quorate/protocol-api'

/** The message or command that a step carries in hexadecimal. Undefined if it is not of this type. */
export function decodePayload(type: Type<unknown>, hex: string): unknown {
  try {
    return decode(type, fromHex(hex))
  } catch {
    return undefined
  }
}
