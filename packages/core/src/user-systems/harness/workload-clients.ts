import { type Micros, maxOf, microsPerSecond } from '../../model/index.ts'
import { errorCodes, MalformedReply, RequestFailed } from '../maelstrom/errors.ts'
import { type Json, jsonText } from '../protocol/json.ts'
import type { Client, HistoryEvent, Invocation, Workload } from '../protocol/workload.ts'
import type { ClientCalls, Outcome } from './client-calls.ts'
import { shortened } from './message.ts'
import { hostsOf, type TestSettings } from './settings.ts'
import type { TestTrace } from './test-trace.ts'
import type { Timeline } from './timeline.ts'

interface ClientsContext {
  readonly workload: Workload
  readonly settings: TestSettings
  readonly timeline: Timeline
  readonly trace: TestTrace
  readonly calls: ClientCalls
  malformed(node: string, why: string): void
}

/** One of the `concurrency` clients. After an operation with an unknown outcome, it goes on as a new process. */
interface Worker {
  readonly node: string
  process: number
  session: { readonly name: string; readonly client: Client } | undefined
  isBusy: boolean
  waiting: Invocation[]
  /** Called when an operation of its has ended. */
  onCompleted?: ((completion: HistoryEvent) => void) | undefined
}

const defaultTimeoutMicros = 5 * microsPerSecond
/** A refused connection fails at once, and each unknown outcome makes a history harder to check. */
const backoffMicros = 500_000
/** Libraries back off for many seconds even after a short fault. */
export const minProbingMicros = 30 * microsPerSecond
export const probeIntervalMicros = 500_000

/** Carries out a workload's operations, and records their history. */
export class WorkloadClients {
  readonly history: HistoryEvent[] = []
  /** For each event of the history, the event of the trace in which it happened. */
  readonly traceEvents: number[] = []
  /** The invocations that were not skipped. */
  readonly invoked = new Set<Invocation>()
  /** When each of them began. That is later than planned if its client was busy. */
  readonly invokedMicros = new Map<Invocation, Micros>()
  readonly #context: ClientsContext
  #workers: readonly Worker[]
  readonly #timeoutMicros: Micros
  #isFinal = false
  #onIdle: (() => void) | undefined

  constructor(context: ClientsContext) {
    const { workload, settings } = context
    this.#context = context
    this.#timeoutMicros = workload.timeoutMicros?.(settings) ?? defaultTimeoutMicros
    const { clients: nodes } = hostsOf(settings)
    this.#workers = Array.from({ length: settings.concurrency }, (_, process) =>
      newWorker(nodes[process % nodes.length] as string, process),
    )
  }

  /** A busy client keeps one invocation for later and skips the rest, so that a slow node gets no burst. */
  offer(client: number, invocation: Invocation): void {
    const worker = this.#workers[client] as Worker
    if (worker.waiting.length === 0) worker.waiting.push(invocation)
    this.#next(worker)
  }

  /** Invokes nothing more, and calls back once the operations under way have ended. */
  drain(onIdle: () => void): void {
    this.#give([], onIdle)
  }

  /** Has every client invoke all of these. */
  finish(invocations: readonly Invocation[], onIdle: () => void): void {
    this.#isFinal = true
    this.#give(invocations, onIdle)
  }

  /** Makes the final operations so far ordinary ones, since another round follows. */
  forgetFinal(): void {
    for (const { isFinal, ...event } of this.history) if (isFinal) this.history[event.index] = event
  }

  /** Asks every node again and again, until one succeeds or the time is up. That one then reads back. */
  probe(next: () => Invocation, onIdle: () => void, forMicros = minProbingMicros): void {
    const { timeline, settings, workload } = this.#context
    const endMicros = timeline.nowMicros + forMicros
    const firstProcess =
      1 +
      maxOf(
        this.#workers.map(({ process }) => process),
        0,
      )
    const readBack = workload.readBack?.(this.history) ?? []
    let isOver = false
    const completed = (worker: Worker, { type }: HistoryEvent) => {
      if (isOver) return
      isOver = type === 'ok' || timeline.nowMicros >= endMicros
      if (isOver) this.#onIdle = onIdle
      else timeline.after(probeIntervalMicros, () => ask(worker))
      if (type === 'ok') worker.waiting = [...readBack]
    }
    const ask = (worker: Worker) => isOver || this.#invoke(worker, next())
    this.#isFinal = true
    this.#workers = settings.nodeIds.map((node, i) => {
      const worker = newWorker(node, firstProcess + i)
      worker.onCompleted = (completion) => completed(worker, completion)
      return worker
    })
    for (const worker of this.#workers) ask(worker)
  }

  /** After `probe`: asks each node once more, and has one that serves for the first time read back too. */
  askEach(next: () => Invocation, onIdle: () => void): void {
    const readBack =
      this.#context.workload.readBack?.(this.history.filter(({ isFinal }) => !isFinal)) ?? []
    this.#onIdle = onIdle
    for (const worker of this.#workers) {
      const { node } = worker
      const hasServed = this.history.some(
        (event) => event.isFinal && event.type === 'ok' && event.node === node,
      )
      worker.waiting = [next()]
      worker.onCompleted = ({ type }) => {
        worker.onCompleted = undefined
        if (type === 'ok' && !hasServed) worker.waiting = [...readBack]
      }
    }
    for (const worker of this.#workers) this.#next(worker)
  }

  #give(invocations: readonly Invocation[], onIdle: () => void): void {
    this.#onIdle = onIdle
    for (const worker of this.#workers) worker.waiting = [...invocations]
    for (const worker of this.#workers) this.#next(worker)
  }

  #next(worker: Worker): void {
    if (worker.isBusy) return
    const invocation = worker.waiting.shift()
    if (invocation) return this.#invoke(worker, invocation)
    const onIdle = this.#onIdle
    if (!onIdle || this.#workers.some(({ isBusy, waiting }) => isBusy || waiting.length > 0)) return
    this.#onIdle = undefined
    onIdle()
  }

  #invoke(worker: Worker, invocation: Invocation): void {
    const { workload, settings, calls, trace, timeline } = this.#context
    worker.session ??= { name: calls.newClient(), client: workload.client(settings) }
    const { name, client } = worker.session
    const { f, value } = invocation
    worker.isBusy = true
    this.invoked.add(invocation)
    this.invokedMicros.set(invocation, timeline.testMicros)
    trace.add({
      kind: 'propose',
      who: name,
      operation: value === null ? f : `${f} ${shortened(jsonText(value))}`,
    })
    this.#record(worker, 'invoke', f, value)
    const operation = client({ f, value })
    const resume = (outcome: Outcome) => {
      let step: ReturnType<typeof operation.next>
      try {
        step = outcome instanceof Error ? operation.throw(outcome) : operation.next(outcome)
      } catch (error) {
        return this.#failed(worker, invocation, error)
      }
      if (step.done) this.#complete(worker, 'ok', f, step.value)
      else calls.call(name, worker.node, step.value, this.#timeoutMicros, resume)
    }
    resume({})
  }

  #failed(worker: Worker, { f, value }: Invocation, error: unknown): void {
    if (error instanceof MalformedReply) {
      this.#record(worker, 'info', f, value, error)
      return this.#context.malformed(worker.node, error.message)
    }
    if (!(error instanceof RequestFailed)) throw error
    const hadNoEffect = error.isDefinite || this.#context.workload.readOnly.includes(f)
    this.#complete(worker, hadNoEffect ? 'fail' : 'info', f, value, error)
  }

  #complete(
    worker: Worker,
    type: HistoryEvent['type'],
    f: string,
    value: Json,
    error?: RequestFailed,
  ): void {
    this.#record(worker, type, f, value, error)
    if (type === 'info') {
      worker.process += this.#workers.length
      worker.session = undefined
    }
    // Each further final operation on a node that does not answer would cost another timeout.
    if (this.#isFinal && error?.code === errorCodes.timeout) worker.waiting = []
    const completion = this.history.at(-1) as HistoryEvent
    const goOn = () => {
      worker.isBusy = false
      worker.onCompleted?.(completion)
      this.#next(worker)
    }
    const { workload, timeline } = this.#context
    if (workload.system && type === 'info') timeline.after(backoffMicros, goOn)
    else goOn()
  }

  #record(
    { process, node, session }: Worker,
    type: HistoryEvent['type'],
    f: string,
    value: Json,
    error?: Error,
  ): void {
    const { timeline, trace } = this.#context
    this.traceEvents.push(trace.latestOf(session?.name ?? ''))
    this.history.push({
      index: this.history.length,
      type,
      timeMicros: timeline.testMicros,
      process,
      node,
      f,
      value,
      ...(error && { error: error.message }),
      ...(error instanceof RequestFailed && { code: error.code }),
      ...(this.#isFinal && { isFinal: true }),
    })
  }
}

function newWorker(node: string, process: number): Worker {
  return { node, process, session: undefined, isBusy: false, waiting: [] }
}
