import type { Debugger, Runtime } from 'node:inspector'
import type { InspectedThread } from './inspected-thread.ts'
import { usersCallIn } from './stack-frames.ts'

/** A correct handler of a protocol returns within microseconds. Other code, such as a model, may really compute. */
const defaultLimitSeconds = { handler: 3, other: 30 }

const includesNode = `(...receivers) => receivers.some((one) =>
  ['receive', 'timeout', 'apply'].every((handler) => typeof one[handler] === 'function'))`

/**
 * Times one call of a user's code. Samples cannot tell one long call from many short ones, so the timer sets breakpoints
 * in the function of Quorate that the call returns to. Breakpoints or steps in the user's own function would make V8
 * interpret it, and a call within the limit would then exceed it.
 */
export class CallTimer {
  readonly isHandler: boolean
  readonly limitSeconds: number
  /** The processor time of the thread at which the call has certainly exceeded its limit. */
  readonly deadlineSeconds: number
  readonly #thread: InspectedThread
  readonly #callers: Debugger.CallFrame[]
  #breakpoints: string[] = []

  /** @param frames those of the paused thread, which must be in a user's code */
  static async started(
    thread: InspectedThread,
    frames: readonly Debugger.CallFrame[],
    nowSeconds: number,
    limitSeconds: number | undefined,
  ): Promise<CallTimer | undefined> {
    const call = usersCallIn(frames, thread.scriptOf)
    if (!call) return undefined
    // A node may be the receiver of a caller only, as when a built-in node applies a user's rule.
    const isHandler = await hasNodeAsReceiver(thread, [call.callee, ...call.callers])
    const limit = limitSeconds ?? defaultLimitSeconds[isHandler ? 'handler' : 'other']
    const timer = new CallTimer(thread, call.callers, isHandler, limit, nowSeconds)
    await timer.moveToNextCaller()
    return timer
  }

  private constructor(
    thread: InspectedThread,
    callers: readonly Debugger.CallFrame[],
    isHandler: boolean,
    limitSeconds: number,
    nowSeconds: number,
  ) {
    this.#thread = thread
    this.#callers = [...callers]
    this.isHandler = isHandler
    this.limitSeconds = limitSeconds
    this.deadlineSeconds = nowSeconds + limitSeconds
  }

  hasCaused({ hitBreakpoints = [] }: Debugger.PausedEventDataType): boolean {
    return hitBreakpoints.some((id) => this.#breakpoints.includes(id))
  }

  /** Needed if the user's code itself calls the function with the breakpoints, which then prove nothing. */
  async moveToNextCaller(): Promise<void> {
    await this.cancel()
    const start = this.#callers.shift()?.functionLocation
    if (!start) return
    const possible = await this.#thread.post<Debugger.GetPossibleBreakpointsReturnType>(
      'Debugger.getPossibleBreakpoints',
      { start, restrictToFunction: true },
    )
    const set = await Promise.all(
      (possible?.locations ?? []).map((location) =>
        this.#thread.post<Debugger.SetBreakpointReturnType>('Debugger.setBreakpoint', { location }),
      ),
    )
    this.#breakpoints = set.flatMap((one) => one?.breakpointId ?? [])
  }

  async cancel(): Promise<void> {
    await Promise.all(
      this.#breakpoints.map((breakpointId) =>
        this.#thread.post('Debugger.removeBreakpoint', { breakpointId }),
      ),
    )
  }
}

async function hasNodeAsReceiver(
  thread: InspectedThread,
  frames: readonly Debugger.CallFrame[],
): Promise<boolean> {
  const receivers = frames.flatMap(({ this: { objectId } }) => (objectId ? [{ objectId }] : []))
  const answer = await thread.post<Runtime.CallFunctionOnReturnType>('Runtime.callFunctionOn', {
    ...receivers[0],
    functionDeclaration: includesNode,
    arguments: receivers,
    silent: true,
  })
  return answer?.result.value === true
}
