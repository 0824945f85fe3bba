import { type Caller, failures, type Method, type StreamHandler } from './method.ts'

/** Calls a method as if it were unary. A stream is sent one message, and is closed after its first response. */
export function callOnce(method: Method, request: Uint8Array, caller: Caller): Promise<Uint8Array> {
  if (method.kind === 'unary') return method.answer(request, caller)
  let handler: StreamHandler | undefined
  return new Promise<Uint8Array>((resolve, reject) => {
    const end = (error?: Error) => reject(error ?? failures.timedOut())
    caller.onCancel?.(end)
    handler = method.open({ isFull: false, onDrain: () => {}, send: resolve, end }, caller)
    handler.message(request)
  }).finally(() => handler?.ended())
}
