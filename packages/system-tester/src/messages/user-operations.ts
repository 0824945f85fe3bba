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
  /**
   * How the request ended. `fail` means that the node answered with a definite error. `info` means that the outcome is
   * unknown: the request may have taken effect, or may still take effect later.
   */
  readonly outcome: 'ok' | 'fail' | 'info'
  /**
   * The reply, if the outcome is `ok`. If you test a program that speaks Maelstrom's protocol, this is the body of the
   * reply without `type`, `msg_id` and `in_reply_to`. If you test a system, it is the value that the client's function
   * returned.
   */
  readonly reply: Reply | undefined
  readonly errorCode: number | undefined
  readonly node: string
  /**
   * `start` and `end` are positions in the history. One operation precedes another if its `end` is less than the other
   * operation's `start`.
   */
  readonly start: number
  readonly end: number
  /** When the operation began, in virtual milliseconds since the start of the test. Reports use the same clock. */
  readonly startMs: number
  /** When it ended. Like `end`, this is `Infinity` if the outcome is unknown. */
  readonly endMs: number
  /** Whether the request is one of `finalRequests`. */
  readonly isFinal: boolean
}

/** Why a property is violated, and the few operations that show it. Shrinking starts from those operations. */
export interface WorkloadViolation<Operation = WorkloadOperation> {
  readonly message: string
  readonly operations?: readonly Operation[]
}
