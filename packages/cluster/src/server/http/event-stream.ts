import { type Event, eventTypes, type Field, type KeyValue } from '@quorate/state-machines/etcd'
import {
  type WatchCreateRequest,
  type WatchResponse,
  watchRequest,
  watchResponse,
} from '../../wire/etcd-api.ts'
import type { CallError, StreamMethod } from '../../wire/method.ts'
import { methodAt, type OptionalService, requireService } from '../optional-service.ts'
import { type HttpCall, HttpError } from './http-call.ts'
import { itemsOf } from './json-mapping.ts'
import { allowOptions, entryOf, keysOf, naturalOf } from './rest-format.ts'

const eventList = watchResponse.fields.events as Field<readonly Event[]>

/**
 * Serves a watch as server-sent events. Only the last event of a revision has an id, so `Last-Event-ID`
 * resumes without a gap.
 */
export function serveEvents(call: HttpCall, service: OptionalService): void {
  allowOptions(call, 'watch', 'prefix', 'from')
  const startRevision = startOf(call)
  const createRequest = {
    ...keysOf(call),
    startRevision,
    progressNotify: true,
  } as WatchCreateRequest
  const write = (text: string) => call.write('text/event-stream', [text])
  const end = (error?: CallError) => {
    if (error && !call.response.headersSent) return call.fail(error)
    if (error) write(`event: error\ndata: ${JSON.stringify({ error: error.message })}\n\n`)
    call.end()
  }
  const onResponse = ({ header, created, canceled, cancelReason }: WatchResponse) => {
    const { compacted } = requireService(service).store.history
    const isFromPast = created && startRevision > 0
    // oxlint-disable-next-line error-text/no-matching -- the prefix is part of etcd's API
    const denial = cancelReason.replace(/.* desc = /, '')
    if (denial !== '') end(new HttpError(403, denial))
    else if (canceled || (isFromPast && startRevision < compacted))
      end(new HttpError(410, `the revisions before ${compacted} are compacted`))
    else write(`id: ${isFromPast ? startRevision - 1 : header?.revision}\n\n`)
  }
  // A partitioned node must not look like an idle store.
  call.needsLeader = true
  const method = methodAt(service, '/etcdserverpb.Watch/Watch') as StreamMethod
  const send = (response: Uint8Array) => {
    if (itemsOf(response, eventList).next().done) onResponse(watchResponse.decode(response))
    else call.write('text/event-stream', eventTexts(itemsOf(response, eventList)), response.length)
  }
  call.openStream(method, { send, end }).message(watchRequest.encode({ createRequest }))
}

function startOf({ request, query }: HttpCall): number {
  const last = request.headers['last-event-id']
  return last ? naturalOf(String(last), 'Last-Event-ID') + 1 : naturalOf(query.get('from'), 'from')
}

function* eventTexts(events: Iterable<Event>): Generator<string, void> {
  let last: Event | undefined
  for (const event of events) {
    if (last) yield eventText(last, event)
    last = event
  }
  if (last) yield eventText(last, undefined)
}

function eventText({ type, kv }: Event, next: Event | undefined): string {
  const pair = kv as KeyValue
  const id = next?.kv?.modRevision === pair.modRevision ? '' : `id: ${pair.modRevision}\n`
  return `event: ${type === eventTypes.put ? 'put' : 'delete'}\n${id}data: ${JSON.stringify(entryOf(pair))}\n\n`
}
