import { DevalueError, parse, stringify } from 'devalue'
import { BadRequestError } from '../client/client-errors.ts'

/**
 * Serializes a user's value. JSON would silently turn a Map into `{}`, and `node:v8` an instance of a
 * class into a plain object. A replica that starts from such a snapshot would then differ from the others.
 * @param what the value's name in the error
 * @throws BadRequestError if the value would not survive the round trip
 */
export function pack(value: unknown, what: string): Uint8Array {
  try {
    return Buffer.from(stringify(value))
  } catch (cause) {
    if (!(cause instanceof DevalueError)) throw cause
    throw new BadRequestError(
      `${what}${cause.path} is not plain data: functions, symbols and instances of classes cannot be replicated`,
      { cause },
    )
  }
}

export function unpack(bytes: Uint8Array): unknown {
  return parse(new TextDecoder().decode(bytes))
}
