import { isUtf8 } from 'node:buffer'
import { type KeyValue, prefixEnd } from '@quorate/state-machines/etcd'
import { type HttpCall, HttpError } from './http-call.ts'

// The REST API's encoding of keys, options and entries.

/** The key in the path; with `?prefix`, all that begin with it. */
export function keysOf(call: HttpCall): { readonly key: string; readonly rangeEnd: string } {
  const written = call.path.slice('/kv/'.length)
  if (/%(?![\da-f]{2})/i.test(written)) throw new HttpError(400, 'write a % in a key as %25')
  const key = written.replace(/%(..)/g, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  )
  if (isSet(call, 'prefix')) return { key: key || '\0', rangeEnd: prefixEnd(key) }
  if (key === '')
    throw new HttpError(400, 'name a key, as in /kv/KEY, or all keys with /kv/?prefix')
  return { key, rangeEnd: '' }
}

/** Rejects unknown query parameters, so that a misspelled one is not silently ignored. */
export function allowOptions({ query }: HttpCall, ...names: string[]): void {
  const unknown = [...query.keys()].find((name) => !names.includes(name))
  if (unknown !== undefined)
    throw new HttpError(400, `unknown option '${unknown}': this request takes ${names.join(', ')}`)
}

export function isSet({ query }: HttpCall, name: string): boolean {
  const value = query.get(name) ?? 'false'
  if (['', 'true', '1'].includes(value)) return true
  if (['false', '0'].includes(value)) return false
  throw new HttpError(400, `${name} takes no value, or true or false`)
}

/** 0 if it is not given. */
export function naturalOf(text: string | null, name: string): number {
  if (text !== null && !/^\d{1,15}$/.test(text))
    throw new HttpError(400, `${name} must be a whole number from 0 on`)
  return Number(text)
}

export function entryOf({
  key,
  value,
  createRevision,
  modRevision,
  version,
  lease,
}: KeyValue): object {
  if (version === 0) return { ...textField('key', key), modRevision }
  return {
    ...textField('key', key),
    ...textField('value', value),
    createRevision,
    modRevision,
    version,
    ...(lease !== 0n && { lease: String(lease) }),
  }
}

/** Bytes that are not UTF-8 get a different field name, so that clients do not mistake them for text. */
function textField(name: string, content: string): object {
  const bytes = Buffer.from(content, 'latin1')
  return isUtf8(bytes)
    ? { [name]: bytes.toString() }
    : { [`${name}Base64`]: bytes.toString('base64') }
}
