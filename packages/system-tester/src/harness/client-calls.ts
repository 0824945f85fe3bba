import type { Micros } from '@quorate/protocol-api'
import { errorCodes, MalformedReply, RequestFailed } from '../maelstrom/errors.ts'
import { type JsonObject, jsonText } from '../messages/json.ts'
import { excerptOf, isClient, type Message } from './message.ts'
import type { Timeline, Timer } from './timeline.ts'

export type Outcome = JsonObject | RequestFailed | MalformedReply

/** The host of a system's client reports that a connection was refused during the call, and that it sent no data. */
export class ConnectionRefused extends RequestFailed {}

type OnOutcome = (outcome: Outcome) => void

interface Call {
  readonly id: number
  readonly type: string
  readonly timer: Timer
  /** Why the message that came meanwhile was not taken for the reply. */
  hint?: string
  readonly done: OnOutcome
}

/** What a caller does in place of `done` if it wants the reply even after the timeout. */
interface LateCallbacks {
  timedOut(error: RequestFailed): void
  readonly replied: OnOutcome
}

/** The requests of all clients. Each client waits for at most one reply at a time. */
export class ClientCalls {
  readonly #timeline: Timeline
  readonly #send: (src: string, dest: string, body: JsonObject) => void
  /** The `msg_id` of each client's latest request. */
  readonly #latestIds: number[] = []
  readonly #calls = new Map<string, Call>()
  /** By client and `msg_id`: the calls that have timed out, and whose reply is still wanted. */
  readonly #overdue = new Map<string, Pick<Call, 'type' | 'done'>>()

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
    done: OnOutcome,
    late?: LateCallbacks,
  ): void {
    const number = Number(client.slice(1))
    const id = (this.#latestIds[number] ?? 0) + 1
    this.#latestIds[number] = id
    const type = request.type as string
    const timer = this.#timeline.after(timeoutMicros, () => {
      const error = new RequestFailed(errorCodes.timeout, this.#calls.get(client)?.hint)
      this.#calls.delete(client)
      if (!late) return done(error)
      this.#overdue.set(`${client} ${id}`, { type, done: late.replied })
      late.timedOut(error)
    })
    this.#calls.set(client, { id, type, timer, done })
    this.#send(client, node, { ...request, msg_id: id })
  }

  /** As in Maelstrom, a message that answers no open request is ignored. */
  receive({ dest, body }: Message): void {
    const { in_reply_to: id } = body
    const call = this.#calls.get(dest)
    if (call && id === call.id) {
      this.#calls.delete(dest)
      this.#timeline.cancel(call.timer)
      call.done(outcomeOf(body, call.type))
    } else if (typeof id === 'number' && id <= (call?.id ?? id)) {
      const overdue = this.#overdue.get(`${dest} ${id}`)
      this.#overdue.delete(`${dest} ${id}`)
      overdue?.done(outcomeOf(body, overdue.type))
    } else if (call)
      call.hint = `the node sent ${excerptOf(jsonText(body))}, but a reply needs "in_reply_to":${call.id}`
  }
}

function outcomeOf(body: JsonObject, requestType: string): Outcome {
  const { type, msg_id: _id, in_reply_to: _reply, ...fields } = body
  if (type === `${requestType}_ok`) return fields
  if (type !== 'error')
    return new MalformedReply(
      `the reply to ${requestType} must have "type":"${requestType}_ok" or "error", but is ${excerptOf(jsonText(body))}`,
    )
  if (!Number.isInteger(fields.code))
    return new MalformedReply(
      `an error must have an integer "code", but this is ${excerptOf(jsonText(body))}`,
    )
  const Failure = fields.refused === true ? ConnectionRefused : RequestFailed
  return new Failure(
    fields.code as number,
    typeof fields.text === 'string' ? excerptOf(fields.text) : '',
  )
}
