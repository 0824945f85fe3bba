import { STATUS_CODES } from 'node:http'
import { type CallError, callErrorOf, type Method, type StreamMethod } from '../../wire/method.ts'
import { methodAt, type NodeApi } from '../optional-service.ts'
import { gatewayRoutes } from './gateway-routes.ts'
import { gatewayStatusOf, type HttpCall, HttpError } from './http-call.ts'
import { fromJson, jsonPieces, maxConvertedBytes } from './json-mapping.ts'
import { inLargeChunks } from './response-body.ts'

/** etcd's JSON gateway: every method as `POST /v3/...`. */
export async function serveGateway(call: HttpCall, service: NodeApi): Promise<void> {
  const path = gatewayRoutes.get(call.path.replace(/^\/v3(beta)?\//, ''))
  if (path === undefined) throw new HttpError(404, 'the gateway has no such method')
  const method = methodAt(service, path)
  call.allow('POST')
  if (method.kind === 'stream') return await serveStream(call, method)
  const response = await method.answer(requestOf(method, await call.body()), call)
  const line = lineOf('', jsonPieces(method.response, response), '')
  if (response.length <= maxConvertedBytes)
    return call.reply(200, 'application/json', [...line].join(''))
  call.write('application/json', inLargeChunks(line), response.length)
  call.end()
}

function requestOf({ request }: Method, body: Buffer): Uint8Array {
  return fromJson(request, body.toString().trim() || '{}')
}

function* lineOf(start: string, pieces: Iterable<string>, end: string): Generator<string, void> {
  yield start
  yield* pieces
  yield `${end}\n`
}

/**
 * The request body is a sequence of JSON objects. The response has one object per line, and one line per HTTP chunk,
 * because some clients of etcd parse each chunk as a JSON document.
 */
async function serveStream(call: HttpCall, method: StreamMethod): Promise<void> {
  const write = (content: object) =>
    call.write('application/json', [`${JSON.stringify(content)}\n`])
  const end = (error?: CallError) => {
    if (error && !call.response.headersSent)
      return call.replyJson(gatewayStatusOf(error), streamError(error))
    if (error) write(streamError(error))
    call.end()
  }
  const handler = call.openStream(method, {
    send: (response) =>
      call.write(
        'application/json',
        [() => lineOf('{"result":', jsonPieces(method.response, response), '}')],
        response.length,
      ),
    end,
  })
  const objects = new ObjectEnds()
  let hasRequest = false
  try {
    await call.readPieces((chunk) => {
      let start = 0
      for (const stop of objects.within(chunk)) {
        if (call.response.writableEnded) return
        handler.message(
          requestOf(method, Buffer.concat([call.partial.take(), chunk.subarray(start, stop)])),
        )
        hasRequest = true
        start = stop
      }
      call.partial.add(chunk.subarray(start))
    })
    const rest = call.partial.take()
    if (!hasRequest || rest.toString().trim() !== '') handler.message(requestOf(method, rest))
    handler.halfClosed?.()
  } catch (error) {
    end(callErrorOf(error))
  }
}

function streamError(error: CallError): object {
  const status = gatewayStatusOf(error)
  return {
    error: {
      grpc_code: error.code,
      http_code: status,
      message: error.message,
      http_status: STATUS_CODES[status],
    },
  }
}

/** Finds the ends of top-level objects in JSON that arrives in chunks. */
class ObjectEnds {
  #depth = 0
  #state: 'outside' | 'string' | 'escape' = 'outside'

  within(chunk: Buffer): number[] {
    const ends: number[] = []
    const text = chunk.toString('latin1')
    for (let index = 0; index < text.length; index += 1)
      if (this.#isEnd(text[index])) ends.push(index + 1)
    return ends
  }

  #isEnd(character: string | undefined): boolean {
    if (this.#state === 'escape') this.#state = 'string'
    else if (character === '"') this.#state = this.#state === 'string' ? 'outside' : 'string'
    else if (this.#state === 'string') this.#state = character === '\\' ? 'escape' : 'string'
    else if (character === '{') this.#depth += 1
    else if (character === '}') {
      this.#depth -= 1
      return this.#depth <= 0
    }
    return false
  }
}
