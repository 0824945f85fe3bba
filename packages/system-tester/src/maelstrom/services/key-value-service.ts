import { canonicalText, type Json, type JsonObject, jsonText } from '../../messages/json.ts'
import type { Service } from '../../messages/workload.ts'
import { errorCodes } from '../errors.ts'

/** A valid request. Any JSON value can be a key, so `key` is its canonical text. */
export type KeyValueRequest = { readonly key: string } & (
  | { readonly kind: 'read' }
  | { readonly kind: 'write'; readonly value: Json }
  | { readonly kind: 'cas'; readonly from: Json; readonly to: Json; readonly creates: boolean }
)

export interface Effect {
  readonly reply: JsonObject
  /** The key's new value, if the request writes one. */
  readonly written?: Json
}

export function errorReply(name: keyof typeof errorCodes, text: string): JsonObject {
  return { type: 'error', code: errorCodes[name], text }
}

/** Makes a service that refuses malformed requests, and passes the others to `handle`. */
export function keyValueService(
  handle: (sender: string, request: KeyValueRequest) => JsonObject,
): Service {
  return (sender, body) => {
    // As in Maelstrom, a missing value is null, because many JSON encoders leave out null fields.
    const { type, value = null, from = null, to = null } = body
    if (type !== 'read' && type !== 'write' && type !== 'cas')
      return errorReply('not-supported', 'the "type" must be "read", "write" or "cas"')
    if (body.key === undefined) return errorReply('malformed-request', `a ${type} needs a "key"`)
    const key = canonicalText(body.key)
    if (type === 'read') return handle(sender, { kind: type, key })
    if (type === 'write') return handle(sender, { kind: type, key, value })
    const creates = (body.create_if_not_exists ?? false) !== false
    return handle(sender, { kind: type, key, from, to, creates })
  }
}

/** What a request does to a key that holds `current`, or that does not exist if that is undefined. */
export function effectOf(request: KeyValueRequest, current: Json | undefined): Effect {
  if (request.kind === 'write') return { reply: { type: 'write_ok' }, written: request.value }
  if (current === undefined) {
    if (request.kind === 'cas' && request.creates)
      return { reply: { type: 'cas_ok' }, written: request.to }
    return { reply: errorReply('key-does-not-exist', 'key does not exist') }
  }
  if (request.kind === 'read') return { reply: { type: 'read_ok', value: current } }
  if (canonicalText(current) === canonicalText(request.from))
    return { reply: { type: 'cas_ok' }, written: request.to }
  const text = `current value ${jsonText(current)} is not ${jsonText(request.from)}`
  return { reply: errorReply('precondition-failed', text) }
}
