import type { ServerHttp2Stream } from 'node:http2'
import { wrapFunction } from '../../wrapping.ts'

/** A server stream takes the `date` header from the real clock. This supplies one with the virtual time. */
export function replaceDateHeader(prototype: object): void {
  const { respond } = prototype as ServerHttp2Stream
  // A write before `respond` calls the same function under a private key.
  const keys = Reflect.ownKeys(prototype).filter((key) => valueAt(prototype, key) === respond)
  for (const key of keys) addDate(prototype, key, 0)
  for (const key of ['respondWithFile', 'respondWithFD']) addDate(prototype, key, 1)
}

function valueAt(owner: object, key: PropertyKey): unknown {
  return Object.getOwnPropertyDescriptor(owner, key)?.value
}

/** @param index the position of the headers among the method's arguments. The options follow them. */
function addDate(prototype: object, key: PropertyKey, index: number): void {
  wrapFunction(prototype, key, (real, args) => {
    const { sendDate } = Object(args[index + 1])
    if (sendDate ?? true) args[index] = withDate(args[index])
    return real(...args)
  })
}

/** @param headers an object, or a list in which names and values alternate */
function withDate(headers: unknown = {}): unknown {
  // Node.js has the error for any other value.
  if (typeof headers !== 'object' || headers === null) return headers
  const date = new Date().toUTCString()
  if (!Array.isArray(headers)) return { ...headers, date: Reflect.get(headers, 'date') ?? date }
  const hasDate = headers.some((name, index) => index % 2 === 0 && /^date$/i.test(name))
  // `assign` also copies the list of sensitive headers, whose key is a symbol.
  return hasDate ? headers : Object.assign([...headers, 'date', date], headers)
}
