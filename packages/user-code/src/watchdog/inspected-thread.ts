import type { Debugger, Runtime, Session } from 'node:inspector'
import type { Probe } from './probe.ts'

type Send = (method: string, params: object, reply: (result: unknown) => void) => void

/** A thread as the watchdog sees it through the inspector, which reaches a thread even while that is in a loop. */
export class InspectedThread {
  isGone = false
  /** Called if the thread pauses, which needs `enableDebugger`. */
  onPause: (pause: Debugger.PausedEventDataType) => void = () => {}
  readonly #send: Send
  readonly #probeKey: string
  readonly #scripts = new Map<string, string>()
  #hasDebugger = false

  constructor(send: Send, probeKey: string) {
    this.#send = send
    this.#probeKey = probeKey
  }

  /** @returns undefined if the thread refuses the command, or has ended */
  post<Result>(method: string, params: object = {}): Promise<Result | undefined> {
    return new Promise((resolve) =>
      this.#send(method, params, resolve as (result: unknown) => void),
    )
  }

  /** Calls the probe. A thread that is not one of this watchdog's has none. */
  async probe<Name extends keyof Probe>(
    name: Name,
    ...args: Parameters<Probe[Name]>
  ): Promise<ReturnType<Probe[Name]> | undefined> {
    const expression = `globalThis[Symbol.for('${this.#probeKey}')]?.${name}(...${JSON.stringify(args)})`
    const options = { expression, returnByValue: true, disableBreaks: true, silent: true }
    return (await this.post<Runtime.EvaluateReturnType>('Runtime.evaluate', options))?.result.value
  }

  /** The debugger then stays enabled until the watchdog disconnects. */
  async enableDebugger(): Promise<void> {
    if (this.#hasDebugger) return
    this.#hasDebugger = true
    await this.probe('keepCoverage')
    await this.post('Debugger.enable')
  }

  readonly scriptOf = ({ location }: Debugger.CallFrame): string =>
    this.#scripts.get(location.scriptId) ?? ''

  notify(method: string, params: unknown): void {
    if (method === 'Debugger.paused') this.onPause(params as Debugger.PausedEventDataType)
    if (method !== 'Debugger.scriptParsed') return
    const { scriptId, url } = params as Debugger.ScriptParsedEventDataType
    // Each call of the probe is a script without a URL.
    if (url !== '') this.#scripts.set(scriptId, url)
  }
}

/**
 * Connects a session to the main thread, and through it to all present and future threads. It opens no port.
 * Resolves when the present threads have been reported, of which the main thread comes first.
 */
export async function inspectThreads(
  session: Session,
  probeKey: string,
  onThread: (thread: InspectedThread) => void,
): Promise<void> {
  session.connectToMainThread()
  const send: Send = (method, params, reply) => {
    if (!main.isGone) session.post(method, params, (_, result) => reply(result))
  }
  const main = new InspectedThread(send, probeKey)
  session.on('inspectorNotification', ({ method, params }) => main.notify(method, params))
  const workers = new Map<string, ReturnType<typeof relayedThread>>()
  session.on('NodeWorker.attachedToWorker', ({ params: { sessionId } }) => {
    const relay = (message: string) =>
      void main.post('NodeWorker.sendMessageToWorker', { sessionId, message })
    const worker = relayedThread(relay, probeKey)
    workers.set(sessionId, worker)
    onThread(worker.thread)
  })
  session.on('NodeWorker.receivedMessageFromWorker', ({ params: { sessionId, message } }) =>
    workers.get(sessionId)?.receive(message),
  )
  session.on('NodeWorker.detachedFromWorker', ({ params: { sessionId } }) => {
    const worker = workers.get(sessionId)
    if (worker) worker.thread.isGone = true
    workers.delete(sessionId)
  })
  onThread(main)
  await main.post('NodeWorker.enable', { waitForDebuggerOnStart: false })
}

/** The main thread relays the protocol of another thread as text. */
function relayedThread(relay: (message: string) => void, probeKey: string) {
  const replies = new Map<number, (result: unknown) => void>()
  let lastId = 0
  const thread = new InspectedThread((method, params, reply) => {
    replies.set(++lastId, reply)
    relay(JSON.stringify({ id: lastId, method, params }))
  }, probeKey)
  const receive = (message: string) => {
    const { id, result, method, params } = JSON.parse(message)
    if (id === undefined) thread.notify(method, params)
    replies.get(id)?.(result)
    replies.delete(id)
  }
  return { thread, receive }
}
