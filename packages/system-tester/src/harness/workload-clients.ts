import { type Micros, maxOf, microsPerSecond } from '@quorate/protocol-api'
import { operationsOf } from '../history/operations.ts'
import { RecordedHistory } from '../history/recorded-history.ts'
import { errorCodes, MalformedReply, RequestFailed } from '../maelstrom/errors.ts'
import { echo } from '../maelstrom/workloads/echo.ts'
import { kafka } from '../maelstrom/workloads/kafka.ts'
import { broadcast, gSet } from '../maelstrom/workloads/sets.ts'
import { type JsonObject, jsonText } from '../messages/json.ts'
import type { Client, HistoryEvent, Invocation, Workload } from '../messages/workload.ts'
import { type ClientCalls, ConnectionRefused, type Outcome } from './client-calls.ts'
import { withoutLateReplies } from './late-replies.ts'
import { excerptOf } from './message.ts'
import { hostsOf, type TestSettings } from './settings.ts'
import type { PlannedRequest } from './system-test-plan.ts'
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
  /** Its number in a plan. */
  readonly client: number
  readonly node: string
  process: number
  session: { readonly name: string; readonly client: Client } | undefined
  isBusy: boolean
  waiting: Invocation[]
  /** Called when an operation of its has ended. */
  onCompleted?: ((completion: HistoryEvent) => void) | undefined
}

/** @internal */
export interface SentRequest {
  readonly request: PlannedRequest
  /** The latest event of its operation. */
  latest?: HistoryEvent
}

/** An operation that has been invoked. */
interface OpenOperation extends Invocation {
  readonly process: number
  readonly node: string
  /** The name of the client that sends its requests. */
  readonly sender: string
  readonly steps: ReturnType<Client>
  readonly sent: SentRequest
}

interface UnrecordedOperation {
  readonly completion: HistoryEvent
  /** Appends the operation to the history after all. */
  record(): void
}

/** What an event says about its operation. */
type Result = Pick<HistoryEvent, 'type' | 'value'> & { readonly error?: Error }

/**
 * Maelstrom defines the verdict of `echo` and the stable latencies of the sets by the replies that come in time. The
 * client of `kafka` has positions, which a late reply would move while the client does something else.
 */
const ignoreLateReplies: readonly Workload[] = [echo, broadcast, gSet, kafka]

const defaultTimeoutMicros = 5 * microsPerSecond
/** A refused connection fails at once, and each unknown outcome makes a history harder to check. */
const backoffMicros = 500_000
/** Libraries back off for many seconds even after a short fault. */
export const minProbingMicros = 30 * microsPerSecond
export const probeIntervalMicros = 500_000

/** Carries out a workload's operations, and records their history. */
export class WorkloadClients {
  readonly #recorded = new RecordedHistory()
  readonly history: readonly HistoryEvent[] = this.#recorded.events
  /** For each event of the history, the event of the trace in which it happened. */
  readonly traceEvents: readonly number[] = this.#recorded.traceEvents
  /** The invocations that were not skipped. */
  readonly invoked = new Set<Invocation>()
  /** When each of them began. That is later than planned if its client was busy. */
  readonly invokedMicros = new Map<Invocation, Micros>()
  /** @internal All invocations, including the final ones, as a plan would have them. */
  readonly sent: SentRequest[] = []
  /** When, on the timeline's own clock, a late reply last completed an operation. */
  lateReplyMicros: Micros = Number.NEGATIVE_INFINITY
  readonly #context: ClientsContext
  /** The operations that their node's current process may still answer, even if they have timed out. */
  readonly #open = new Set<OpenOperation>()
  #countsLateReplies: boolean
  #workers: readonly Worker[]
  readonly #timeoutMicros: Micros
  #isFinal = false
  #onIdle: (() => void) | undefined

  constructor(context: ClientsContext) {
    const { workload, settings } = context
    this.#context = context
    this.#countsLateReplies = !ignoreLateReplies.includes(workload)
    this.#timeoutMicros = workload.timeoutMicros?.(settings) ?? defaultTimeoutMicros
    const { clients: nodes } = hostsOf(settings)
    this.#workers = Array.from({ length: settings.concurrency }, (_, process) =>
      newWorker(nodes[process % nodes.length] as string, process),
    )
  }

  /** @internal False if no client is left to send a request. */
  get canSend(): boolean {
    return this.#workers.length > 0
  }

  get hasOpenRequests(): boolean {
    return this.#open.size > 0
  }

  /** A node's new process will not answer the requests that were sent before it started. */
  restarted(node: string): void {
    for (const operation of this.#open) if (operation.node === node) this.#open.delete(operation)
  }

  /** The final requests cannot be expected to see a write that is acknowledged after they have begun. */
  ignoreLateReplies(): void {
    this.#countsLateReplies = false
  }

  /** A busy client keeps one invocation for later and skips the rest, so that a slow node gets no burst. */
  offer(client: number, invocation: Invocation): void {
    const worker = this.#workers[client] as Worker
    if (worker.waiting.length === 0) worker.waiting.push(invocation)
    this.#next(worker)
  }

  /** Invokes nothing more, and calls back once the operations under way have ended. */
  drain(onIdle: () => void): void {
    this.#give(() => [], onIdle)
  }

  /** @internal From now on, only the clients on these nodes send requests. */
  keepOnly(nodes: readonly string[]): void {
    this.#workers = this.#workers.filter(({ node }) => nodes.includes(node))
  }

  /** Has every client invoke all of these. */
  finish(invocations: readonly Invocation[], onIdle: () => void): void {
    this.#isFinal = true
    this.#give(() => invocations, onIdle)
  }

  /**
   * @internal Spreads these invocations over the clients, and then removes their operations from the history. Late
   * replies must be ignored by then.
   */
  sendUnrecorded(
    invocations: readonly Invocation[],
    done: (operations: UnrecordedOperation[]) => void,
  ): void {
    const { history, traceEvents } = this
    const [from, restore] = [history.length, this.checkpoint()]
    const recorder = ({ index, isFinal: _, ...event }: HistoryEvent) => {
      const traceEvent = traceEvents[index] as number
      return () => this.#recorded.add({ ...event, isFresh: true }, traceEvent)
    }
    this.#isFinal = true
    // Each client gets its turn at the first request, which may be the only one of its type.
    const offset = this.sent.length
    const shareOf = (index: number) =>
      invocations.filter((_, i) => (i + offset) % this.#workers.length === index)
    this.#give(shareOf, () => {
      const operations = operationsOf(history.slice(from)).map(({ invocation, completion }) => {
        const recorders = [invocation, completion].map(recorder)
        const record = () => {
          for (const add of recorders) add()
        }
        return { completion, record }
      })
      restore()
      done(operations)
    })
  }

  /** Makes the final operations so far ordinary ones, since another round follows. */
  forgetFinal(): void {
    this.#recorded.forgetFinal()
  }

  /** @internal Returns a function that forgets what has happened since. Late replies must be ignored by then. */
  checkpoint(): () => void {
    return this.#recorded.checkpoint()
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
      const hasServed = withoutLateReplies(this.history).some(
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

  #give(invocationsOf: (index: number) => readonly Invocation[], onIdle: () => void): void {
    if (this.#workers.length === 0) return onIdle()
    this.#onIdle = onIdle
    for (const [index, worker] of this.#workers.entries())
      worker.waiting = [...invocationsOf(index)]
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
    const sent = { request: { atMicros: timeline.testMicros, client: worker.client, f, value } }
    this.sent.push(sent)
    trace.add({
      kind: 'propose',
      who: name,
      operation: value === null ? f : `${f} ${excerptOf(jsonText(value))}`,
    })
    const { process, node } = worker
    const operation = { f, value, process, node, sender: name, steps: client({ f, value }), sent }
    this.#open.add(operation)
    this.#record(operation, { type: 'invoke', value })
    const late = {
      timedOut: (error: RequestFailed) =>
        this.#complete(worker, operation, this.#failureOf(operation, error), true),
      replied: (outcome: Outcome) => this.#completeLate(operation, outcome),
    }
    const resume = (outcome: Outcome) => {
      const step = this.#advance(operation, outcome)
      if ('request' in step)
        return calls.call(name, node, step.request, this.#timeoutMicros, resume, late)
      this.#open.delete(operation)
      this.#complete(worker, operation, step, false)
    }
    resume({})
  }

  /** Gives an operation the outcome of its latest request. */
  #advance(operation: OpenOperation, outcome: Outcome): Result | { readonly request: JsonObject } {
    const { steps } = operation
    try {
      const step = outcome instanceof Error ? steps.throw(outcome) : steps.next(outcome)
      return step.done ? { type: 'ok', value: step.value } : { request: step.value }
    } catch (error) {
      if (error instanceof MalformedReply) return { type: 'info', value: operation.value, error }
      if (!(error instanceof RequestFailed)) throw error
      return this.#failureOf(operation, error)
    }
  }

  #failureOf({ f, value }: Invocation, error: RequestFailed): Result {
    const hadNoEffect = error.isDefinite || this.#context.workload.readOnly.includes(f)
    return { type: hadNoEffect ? 'fail' : 'info', value, error }
  }

  #complete(worker: Worker, operation: OpenOperation, result: Result, hasTimedOut: boolean): void {
    const { workload, timeline, malformed } = this.#context
    const { type, error } = result
    const completion = this.#record(operation, result)
    if (error instanceof MalformedReply) return malformed(worker.node, error.message)
    // A process has one operation at a time, and a late reply opens a timed-out operation again.
    if (type === 'info' || (hasTimedOut && this.#countsLateReplies))
      worker.process += this.#workers.length
    if (type === 'info') worker.session = undefined
    // Each further final operation on a node that does not answer would cost another timeout.
    if (this.#isFinal && completion.code === errorCodes.timeout) worker.waiting = []
    const goOn = () => {
      worker.isBusy = false
      worker.onCompleted?.(completion)
      this.#next(worker)
    }
    if (workload.system && type === 'info') timeline.after(backoffMicros, goOn)
    else goOn()
  }

  /** Replaces the timeout of an operation, if the late reply says how the operation has ended. */
  #completeLate(operation: OpenOperation, outcome: Outcome): void {
    this.#open.delete(operation)
    if (!this.#countsLateReplies) return
    const { timeline, malformed } = this.#context
    const result = this.#advance(operation, outcome)
    if ('request' in result) return
    const { error } = result
    if (error instanceof MalformedReply) return malformed(operation.node, error.message)
    if (error instanceof RequestFailed && !error.isDefinite) return
    this.lateReplyMicros = timeline.nowMicros
    this.#record(operation, result, this.#recorded.removeLatestOf(operation.process))
  }

  /** @param timeout the event that this one replaces */
  #record(
    { process, node, f, sender, sent }: OpenOperation,
    { type, value, error }: Result,
    timeout?: HistoryEvent,
  ): HistoryEvent {
    const { timeline, trace } = this.#context
    const isFinal = timeout ? timeout.isFinal : this.#isFinal
    sent.latest = this.#recorded.add(
      {
        type,
        timeMicros: timeline.testMicros,
        process,
        node,
        f,
        value,
        ...(error && { error: error.message }),
        ...(error instanceof RequestFailed && { code: error.code }),
        ...(timeout && { timedOutMicros: timeout.timeMicros }),
        ...(type === 'info' && error instanceof ConnectionRefused && { isRefused: true }),
        ...(isFinal && { isFinal: true }),
      },
      trace.latestOf(sender),
    )
    return sent.latest
  }
}

function newWorker(node: string, process: number): Worker {
  return { client: process, node, process, session: undefined, isBusy: false, waiting: [] }
}
