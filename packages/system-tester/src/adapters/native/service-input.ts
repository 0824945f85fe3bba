import type { HostOrder, StepInput } from '../../messages/lockstep.ts'
import type { SocketEvent } from '../../messages/sockets.ts'

/** The harness's `init`, which is the only request that a host without a client gets. */
interface Init {
  readonly src: string
  readonly body: { readonly type: string; readonly msg_id: number }
}

/** What a step brings to the server of a ready role. It has at most one of these members. */
interface ServiceInput {
  readonly order?: HostOrder
  readonly event?: SocketEvent
  /** The line that answers `init`. The server itself knows nothing of that request. */
  readonly initReply?: string
}

/** @param name the server's host */
export function serviceInputOf({ line }: StepInput, name: string): ServiceInput {
  if (line === undefined) return {}
  const message = JSON.parse(line) as Init | SocketEvent | { readonly order: HostOrder }
  if ('order' in message) return message
  if (!('body' in message)) return { event: message }
  const body = { type: `${message.body.type}_ok`, in_reply_to: message.body.msg_id }
  return { initReply: `${JSON.stringify({ src: name, dest: message.src, body })}\n` }
}
