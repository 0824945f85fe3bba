import {
  bool,
  bytes,
  type Infer,
  natural,
  option,
  struct,
  text,
  union,
} from '@quorate/protocol-api'

/**
 * The wire protocol between the client library and a node. Methods and messages are those of etcd's API.
 * Only the framing differs from gRPC: many calls share one socket write, and a write carries a request id.
 *
 * Each frame has a 4-byte length prefix. A library client's first byte is therefore 0, which distinguishes
 * it from other clients. Frame kinds are numbered by position, so add new ones at the end.
 */

export const wireVersion = 1

export const ClientFrame = union({
  /** The first frame. It is answered like a call. */
  hello: { id: natural, version: natural },
  /** The token of a user, for all later calls. */
  token: { token: text },
  /** `name` is the request id. A write that is retried with the same id is applied only once. */
  call: {
    id: natural,
    method: text,
    name: option(struct({ client: natural, sequence: natural })),
    /** If set, a node without a leader refuses the call at once, so the client knows that it had no effect. */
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
  /** The response to a call, or one message of a stream. */
  message: { id: natural, body: bytes },
  /** A call has failed, or a stream is over. The code is gRPC's. */
  end: { id: natural, code: natural, reason: text },
})
export type NodeFrame = Infer<typeof NodeFrame>
