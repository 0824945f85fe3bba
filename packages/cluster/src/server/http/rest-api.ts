import { isUtf8 } from 'node:buffer'
import {
  type Compare,
  comparisons,
  comparisonTargets,
  type Field,
  flag,
  header as headerField,
  int64,
  type KeyValue,
  message,
  type Operation,
  rangeRequest,
  rangeResponse,
  transaction,
  transactionResponse,
} from '@quorate/state-machines/etcd'
import type { UnaryMethod } from '../../wire/method.ts'
import { methodAt, type OptionalService } from '../optional-service.ts'
import { serveEvents } from './event-stream.ts'
import { type HttpCall, HttpError } from './http-call.ts'
import { integerOf, itemsOf, maxConvertedBytes } from './json-mapping.ts'
import { inLargeChunks } from './response-body.ts'
import { allowOptions, entryOf, isSet, keysOf, naturalOf } from './rest-format.ts'

/** A range's response without its keys, which are decoded one by one. */
const rangeSummary = message({ header: headerField, more: flag(3), count: int64(4) })
const pairList = rangeResponse.fields.kvs as Field<readonly KeyValue[]>

/** `GET`, `PUT` and `DELETE /kv/KEY`, with the value as the body. */
export async function serveRest(call: HttpCall, service: OptionalService): Promise<void> {
  call.allow('GET', 'HEAD', 'PUT', 'DELETE')
  const { method, headers } = call.request
  if (method === 'PUT') await put(call, service)
  else if (method === 'DELETE') await remove(call, service)
  else if (method === 'GET' && (isSet(call, 'watch') || headers.accept === 'text/event-stream'))
    serveEvents(call, service)
  else await get(call, service)
}

function callKv(
  call: HttpCall,
  service: OptionalService,
  name: 'Range' | 'Txn',
  request: Uint8Array,
) {
  return (methodAt(service, `/etcdserverpb.KV/${name}`) as UnaryMethod).answer(request, call)
}

async function get(call: HttpCall, service: OptionalService): Promise<void> {
  allowOptions(call, 'prefix', 'limit', 'revision', 'stale', 'watch')
  const request = rangeRequest.encode({
    ...keysOf(call),
    limit: naturalOf(call.query.get('limit'), 'limit'),
    revision: naturalOf(call.query.get('revision'), 'revision'),
    serializable: isSet(call, 'stale'),
  })
  const response = await callKv(call, service, 'Range', request)
  const { header, count, more } = rangeSummary.decode(response)
  const revision = header?.revision ?? 0
  call.response.setHeader('quorate-revision', revision)
  const pairs = itemsOf(response, pairList)
  if (isSet(call, 'prefix')) {
    if (response.length <= maxConvertedBytes)
      return call.replyJson(200, { revision, count, more, entries: Array.from(pairs, entryOf) })
    const chunks = inLargeChunks(listPieces({ revision, count, more }, pairs))
    call.write('application/json', chunks, response.length)
    return call.end()
  }
  const [found] = pairs
  if (found === undefined) throw new HttpError(404, 'there is no such key')
  const value = Buffer.from(found.value, 'latin1')
  const type = isUtf8(value) ? 'text/plain; charset=utf-8' : 'application/octet-stream'
  call.reply(200, type, value, { etag: `"${found.modRevision}"` })
}

function* listPieces(summary: object, pairs: Iterable<KeyValue>): Generator<string, void> {
  yield `${JSON.stringify(summary).slice(0, -1)},"entries":[`
  let separator = ''
  for (const pair of pairs) {
    yield separator + JSON.stringify(entryOf(pair))
    separator = ','
  }
  yield ']}\n'
}

async function put(call: HttpCall, service: OptionalService): Promise<void> {
  allowOptions(call, 'lease')
  const { key } = keysOf(call)
  const lease = integerOf(call.query.get('lease') ?? 0, 'lease')
  const value = (await call.body()).toString('latin1')
  const { revision } = await change(call, service, { requestPut: { key, value, lease } })
  call.replyJson(200, { revision }, { etag: `"${revision}"` })
}

async function remove(call: HttpCall, service: OptionalService): Promise<void> {
  allowOptions(call, 'prefix')
  call.replyJson(200, await change(call, service, { requestDeleteRange: keysOf(call) }))
}

async function change(call: HttpCall, service: OptionalService, operation: object) {
  const compare = [...conditionOf(call, 'if-match'), ...conditionOf(call, 'if-none-match')]
  const request = transaction.encode({ compare, success: [operation as Operation] })
  const { header, succeeded, responses } = transactionResponse.decode(
    await callKv(call, service, 'Txn', request),
  )
  if (!succeeded) throw new HttpError(412, 'the condition does not hold, so nothing was changed')
  return { revision: header?.revision, deleted: responses[0]?.responseDeleteRange?.deleted }
}

/** A key's ETag is its mod revision. A missing key has ETag 0. */
function conditionOf(call: HttpCall, name: 'if-match' | 'if-none-match'): Compare[] {
  const tag = call.request.headers[name]
  if (tag === undefined) return []
  const modRevision = tag === '*' ? 0 : naturalOf(tag.replace(/^"(.*)"$/, '$1'), name)
  const result = (name === 'if-match') === (tag === '*') ? comparisons.notEqual : comparisons.equal
  return [{ ...keysOf(call), target: comparisonTargets.mod, result, modRevision } as Compare]
}
