import { RpcError, rpcCodes } from '../rpc-error.ts'
import { asRpcError } from './error-translation.ts'
import { jsonText } from './json-text.ts'
import { reasonForOmitting } from './omitted-methods.ts'
import { checkRepeatedKeys } from './repeated-keys.ts'
import { RpcArguments } from './rpc-arguments.ts'
import type { Signature } from './signature.ts'

/** One method, as clients call it. */
interface RpcMethod<Context> extends Signature {
  readonly run: (context: Context, args: RpcArguments) => unknown
}

export type RpcMethods<Context> = { readonly [name: string]: RpcMethod<Context> }

/** A serialized response. */
export interface RpcAnswer {
  /** The HTTP status; 204 means that there is no response. */
  readonly status: number
  readonly text: string
}

type Identified = { readonly id: unknown; readonly isVersion2: boolean; readonly hasId: boolean }
type Result = { readonly value: unknown } | { readonly error: RpcError }

const maxCallsInBatch = 10_000
/** A batch whose responses are longer than this is cut off with an error. */
const maxBatchAnswer = 64_000_000

/** Answers JSON-RPC as Bitcoin Core does: versions 1.x and 2.0, single calls and batches. */
export class JsonRpc<Context> {
  /** The calls that have not returned yet. */
  readonly running = new Set<{ readonly method: string; readonly startedAtMs: number }>()
  readonly #methods: RpcMethods<Context>
  readonly #schedule: (call: () => unknown) => unknown

  /** @param schedule starts each call (default: at once) */
  constructor(methods: RpcMethods<Context>, schedule = (call: () => unknown) => call()) {
    this.#schedule = schedule
    this.#methods = methods
  }

  async answer(body: string, context: Context): Promise<RpcAnswer> {
    let request: unknown
    try {
      request = JSON.parse(body)
    } catch {
      return failure(new RpcError('parseError', 'Parse error'))
    }
    const repeated = checkRepeatedKeys(body, request)
    if (Array.isArray(request))
      return repeated ? failure(repeated) : await this.#batch(request, context)
    if (typeof request !== 'object' || request === null) {
      return failure(new RpcError('parseError', 'Top-level object parse error'))
    }
    const { identified, result } = repeated
      ? { identified: identify(request), result: { error: repeated } }
      : await this.#call(request, context)
    // Version 2.0 reports errors only in the body, and sends no response to a notification.
    if (identified.isVersion2 && !identified.hasId) return { status: 204, text: '' }
    const status = 'error' in result && !identified.isVersion2 ? statusOf(result.error) : 200
    return { status, text: answerText(identified, result) }
  }

  async #batch(calls: readonly unknown[], context: Context): Promise<RpcAnswer> {
    if (calls.length > maxCallsInBatch) {
      return failure(new RpcError('invalidRequest', `a batch has at most ${maxCallsInBatch} calls`))
    }
    const answers: string[] = []
    let length = 0
    for (const call of calls) {
      const { identified, result } = await this.#call(call, context)
      if (identified.isVersion2 && !identified.hasId) continue
      const answer = answerText(identified, result).trimEnd()
      length += answer.length
      if (length > maxBatchAnswer) {
        return failure(new RpcError('invalidRequest', 'the answers of this batch are too long'))
      }
      answers.push(answer)
    }
    if (answers.length === 0 && calls.length > 0) return { status: 204, text: '' }
    return { status: 200, text: `[${answers.join(',')}]\n` }
  }

  async #call(
    request: unknown,
    context: Context,
  ): Promise<{ readonly identified: Identified; readonly result: Result }> {
    const identified = identify(request)
    try {
      return { identified, result: { value: await this.#runRequest(request, context) } }
    } catch (error) {
      return { identified, result: { error: asRpcError(error) } }
    }
  }

  async #runRequest(request: unknown, context: Context): Promise<unknown> {
    if (typeof request !== 'object' || request === null || Array.isArray(request)) {
      throw new RpcError('invalidRequest', 'Invalid Request object')
    }
    const { method, params, jsonrpc } = request as { readonly [name: string]: unknown }
    if (jsonrpc !== undefined && jsonrpc !== null && typeof jsonrpc !== 'string') {
      throw new RpcError('invalidRequest', 'jsonrpc field must be a string')
    }
    if (method === undefined || method === null) {
      throw new RpcError('invalidRequest', 'Missing method')
    }
    if (typeof method !== 'string') throw new RpcError('invalidRequest', 'Method must be a string')
    if (params !== undefined && typeof params !== 'object') {
      throw new RpcError('invalidRequest', 'Params must be an array or object')
    }
    return await this.run(method, params, context)
  }

  /**
   * Calls one method.
   * @param params by position or by name
   */
  async run(method: string, params: unknown, context: Context): Promise<unknown> {
    const known = Object.hasOwn(this.#methods, method) ? this.#methods[method] : undefined
    if (known === undefined) {
      const reason = reasonForOmitting(method)
      throw new RpcError('methodNotFound', `Method not found${reason ? `: ${reason}` : ''}`)
    }
    const call = { method, startedAtMs: performance.now() }
    this.running.add(call)
    try {
      return await this.#schedule(() =>
        known.run(context, RpcArguments.ofCall(method, known, params)),
      )
    } catch (error) {
      throw asRpcError(error)
    } finally {
      this.running.delete(call)
    }
  }
}

function identify(request: unknown): Identified {
  const { id, jsonrpc } = (request ?? {}) as { readonly id?: unknown; readonly jsonrpc?: unknown }
  return { id: id ?? null, isVersion2: jsonrpc === '2.0', hasId: id !== undefined }
}

function failure(error: RpcError): RpcAnswer {
  const nobody = { id: null, isVersion2: false, hasId: false }
  return { status: statusOf(error), text: answerText(nobody, { error }) }
}

function statusOf({ code }: RpcError): number {
  if (code === rpcCodes.invalidRequest) return 400
  return code === rpcCodes.methodNotFound ? 404 : 500
}

function answerText({ id, isVersion2 }: Identified, result: Result): string {
  const error =
    'error' in result ? { code: result.error.code, message: result.error.message } : null
  const value = 'error' in result ? null : (result.value ?? null)
  const said = error === null ? { result: value } : { error }
  const answer = isVersion2 ? { jsonrpc: '2.0', ...said, id } : { result: value, error, id }
  return `${jsonText(answer)}\n`
}
