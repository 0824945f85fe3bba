import type { Micros } from '../../model/index.ts'
import { errorCodes, MalformedReply, RequestFailed } from '../maelstrom/errors.ts'
import { type JsonObject, jsonText } from '../protocol/json.ts'
import { isClient, type Message, shortened } from './message.ts'
import type { Timeline, Timer } from './timeline.ts'

export type Outcome = JsonObject | RequestFailed | MalformedReply

interface Call {
  readonly id: number
  readonly type: string
  readonly timer: Timer
  /** Why the message that came meanwhile was not taken for the reply. */
  hint?: string
  readonly done: (outcome: Outcome) => void
}

/** The requests of all clients. Each client has at most one under way. */
export class ClientCalls {
  readonly #timeline: Timeline
  readonly #send: (src: string, dest: string, body: JsonObject) => void
  /** The `msg_id` of each client's latest request. */
  readonly #latestIds: number[] = []
  readonly #calls = new Map<string, Call>()

  constructor(timeline: Timeline, send: (src: string, dest: string, body: JsonObject) => void) {
    this.#timeline = timeline
    this.#send = send
  }

  newClient(): string {
    return `c${this.#latestIds.push(0) - 1}`
  }

  exists(name: string): boolean {
    return isClient(name) && Number(name.slice(1)) < this.#latestIds.length
  }

  call(
    client: string,
    node: string,
    request: JsonObject,
    timeoutMicros: Micros,
    done: Call['done'],
  ): void {
    const number = Number(client.slice(1))
    const id = (this.#latestIds[number] ?? 0) + 1
    this.#latestIds[number] = id
    const timer = this.#timeline.after(timeoutMicros, () =>
      this.#end(client, new RequestFailed(errorCodes.timeout, this.#calls.get(client)?.hint)),
    )
    this.#calls.set(client, { id, type: request.type as string, timer, done })
    this.#send(client, node, { ...request, msg_id: id })
  }

  /** As in Maelstrom, a message that does not answer the client's current request is ignored. */
  receive({ dest, body }: Message): void {
    const call = this.#calls.get(dest)
    if (!call) return
    if (body.in_reply_to === call.id) this.#end(dest, outcomeOf(body, call.type))
    else if (typeof body.in_reply_to !== 'number' || body.in_reply_to > call.id)
      call.hint = `the node sent ${shortened(jsonText(body))}, but a reply needs "in_reply_to":${call.id}`
  }

  #end(client: string, outcome: Outcome): void {
    const { timer, done } = this.#calls.get(client) as Call
    this.#calls.delete(client)
    this.#timeline.cancel(timer)
    done(outcome)
  }
}

function outcomeOf(body: JsonObject, requestType: string): Outcome {
  const { type, msg_id: _id, in_reply_to: _reply, ...fields } = body
  if (type === `${requestType}_ok`) return fields
  if (type !== 'error')
    return new MalformedReply(
      `the reply to ${requestType} must have "type":"${requestType}_ok" or "error", but is ${shortened(jsonText(body))}`,
    )
  if (!Number.isInteger(fields.code))
    return new MalformedReply(
      `an error must have an integer "code", but this is ${shortened(jsonText(body))}`,
    )
  return new RequestFailed(
    fields.code as number,
    typeof fields.text === 'string' ? shortened(fields.text) : '',
  )
}
