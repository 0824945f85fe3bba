import { bool, bytes, type Infer, natural, option, struct, text, union } from '@quorate/core/model'

/**
 * What the client library and a node send each other. The methods and their messages are those of etcd's
 * API. Only the framing differs: many calls share one write to the socket, and a write carries a name.
 *
 * Each frame follows its length in four bytes. So a client's first byte is 0, which tells it from other clients.
 * Kinds are numbered by their place, so new ones go last.
 */

export const wireVersion = 1

export const ClientFrame = union({
  /** The first frame. It is answered like a call. */
  hello: { id: natural, version: natural },
  /** The token of a user, for all later calls. */
  token: { token: text },
  /** A write that is sent again under the same name runs only once. */
  call: {
    id: natural,
    method: text,
    name: option(struct({ client: natural, sequence: natural })),
    /** A node without a leader refuses it at once. So the client knows that it was not done. */
    needsLeader: bool,
    body: bytes,
  },
  /** Opens a stream. */
  open: { id: natural, method: text },
  message: { id: natural, body: bytes },
  close: { id: natural },
})
export type ClientFrame = Infer<typeof ClientFrame>

export const NodeFrame = union({
  /** The answer to a call, or one message of a stream. */
  message: { id: natural, body: bytes },
  /** A call has failed, or a stream is over. The code is gRPC's. */
  end: { id: natural, code: natural, reason: text },
})
export type NodeFrame = Infer<typeof NodeFrame>
