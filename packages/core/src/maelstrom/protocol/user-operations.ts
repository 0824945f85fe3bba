/** The body of a request, without its `msg_id`. */
export interface WorkloadRequest {
  readonly type: string
  readonly [field: string]: unknown
}

/** A request and what became of it. */
export interface WorkloadOperation<
  Request = WorkloadRequest,
  Reply = { readonly [field: string]: unknown },
> {
  readonly request: Request
  /** `fail`: the node has answered with a definite error. `info`: the request may have an effect, even later. */
  readonly outcome: 'ok' | 'fail' | 'info'
  /** If it is `ok`: the fields of a node's reply without `type`, `msg_id` and `in_reply_to`, or what a system's client returned. */
  readonly reply: Reply | undefined
  readonly errorCode: number | undefined
  readonly node: string
  /** Positions in the history. An operation is before another if its `end` is less than the other's `start`. */
  readonly start: number
  readonly end: number
  /** Whether it is one of `finalRequests`. */
  readonly isFinal: boolean
}

/** Why a property is violated, and the few operations that show it. Shrinking starts from those. */
export interface WorkloadViolation<Operation = WorkloadOperation> {
  readonly message: string
  readonly operations?: readonly Operation[]
}
