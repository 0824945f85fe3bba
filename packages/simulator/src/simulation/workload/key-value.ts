import { HistoryRecorder } from '@quorate/properties/history'
import {
  LinearizationPoints,
  type OpenOperation,
} from '@quorate/properties/linearizability/linearization-points'
import { commandText } from '@quorate/properties/operation-text'
import { type LastRequest, Waits } from '@quorate/properties/waits'
import {
  type ClientRule,
  clientSigner,
  type Micros,
  type NodeId,
  type Outcome,
  type Reply,
  type RequestForms,
  type RequestId,
  type Signature,
  signedRequest,
} from '@quorate/protocol-api'
import { sessionExpired } from '@quorate/protocol-api/contract/output'
import {
  encodeCommand,
  type KeyValueCommand,
  type KeyValueResult,
} from '@quorate/state-machines/key-value-command'
import type { Simulator, Workload } from '../simulator.ts'
import { Answers } from './answers.ts'
import { DrawnCommands, type Encoded, sessionConfirmation } from './drawn-commands.ts'
import { defaultMaxOperations, type KeyValueSettings } from './key-value-settings.ts'
import { MatchingAnswers, resultOf } from './matching-answers.ts'

/** An operation that a scenario scripts. */
export interface Submission {
  readonly command: KeyValueCommand
  readonly lease: boolean
  /** The node to send it to, without retries. If undefined, the client finds the leader and retries. */
  readonly to: NodeId | undefined
  /** Called with every reply that the client accepts. */
  onOutcome(outcome: Outcome): void
}

/** Without `read`, the share of reads must be 0. */
type KeyValueForms = Pick<RequestForms, 'read'> & Required<Pick<RequestForms, 'write'>>

/** The state of one client. */
interface ClientState {
  readonly client: number
  /** The session of its writes. It starts a new one if the session expires. */
  session: number
  writes: number
  reads: number
  /** The outstanding operation; undefined during the think time. */
  pending: Pending | undefined
  /** Its latest operation, even if it has ended. */
  last: Pending | undefined
  /** In an open loop, when its next operation is due. */
  dueMicros: Micros
  /** The node that it sends requests to: the presumed leader. */
  node: NodeId
  /** True while it backs off after a rejection. */
  isBackingOff: boolean
  /** For a scripted client, the operations that wait for their turn. */
  readonly submitted: Submission[] | undefined
}

/** The client rule for protocols without Byzantine faults. */
export const crashFaultClients: ClientRule = { asks: 'one', matchingReplies: () => 1, signs: false }

interface Pending {
  readonly operation: number
  readonly submission: Submission | undefined
  readonly open: OpenOperation
  readonly form: unknown
  readonly request: RequestId
  readonly answers: MatchingAnswers
  readonly calledMicros: Micros
  readonly firstNode: NodeId
  /** The time from which its latency counts. */
  readonly dueMicros: Micros
  /** If it only confirms the session: the write that follows it. */
  nextWrite: Encoded | undefined
  /** How long its client took to confirm the session beforehand. */
  confirmationMicros: Micros
  attempt: number
  /** An attempt timed out, so the operation may have taken effect. */
  uncertain: boolean
}

/**
 * Closed-loop or open-loop clients of a replicated key-value store. Like real clients, they send to the
 * presumed leader, follow leader hints, time out and retry elsewhere with the same request id, and eventually
 * give up. If nodes may be Byzantine, clients wait for enough matching replies, whether they ask one node
 * or all: every node replies when it executes a request.
 *
 * A client has two streams of requests. Writes form a session with consecutive sequence numbers, and reads
 * need no session. The nodes see stream s of client c as client c + endpoints × s. Stream 0 is the first
 * session, stream 1 has the reads, and streams 2 and up are later sessions.
 */
export class KeyValueWorkload implements Workload {
  readonly history = new HistoryRecorder<KeyValueCommand, KeyValueResult>()
  /** For each session, the history indexes of its writes, in order. The first write has sequence number 1. */
  readonly writes = new Map<number, number[]>()
  /** Proves the history linearizable incrementally, from the times at which writes are applied. See `ran`. */
  readonly points = new LinearizationPoints()
  /** @internal The number of open-loop operations that became due while their client was busy. */
  queued = 0
  /** @internal The time from the first call to the first completed operation. */
  firstAnswerWaitMicros: Micros | undefined
  /** @internal The shortest time from an operation's call to its reply. */
  fastestAnswerMicros: Micros | undefined
  /** The number of operations that completed with a result. */
  completed = 0
  /** The operation limit, if it ended the run. */
  reachedLimit: number | undefined
  /** The number of operations that clients gave up on. */
  givenUp = 0
  /** For each client, the operations completed since `markProgress`. */
  readonly completedSinceMark: number[]
  /** @internal How long each client goes without an answer. */
  readonly unanswered: Waits
  /** @internal Whether a client must go on with a request that it has been retrying since this time. */
  mustRetry: (sinceMicros: Micros) => boolean = () => false
  /** @internal Once it is set, clients begin no new operation. */
  isStopping = false
  /** The node and event of each reply, so that a violation can name them. */
  readonly answers = new Answers()
  /** Called with each operation's latency, when it completes or is given up. */
  onLatency: ((micros: Micros, isGivenUp?: boolean) => void) | undefined = undefined
  /** Called with the time from each completed operation's call to its reply. */
  onCompleted: ((client: number, micros: Micros, isRead: boolean) => void) | undefined = undefined
  private firstCallMicros: Micros | undefined
  private readonly settings: KeyValueSettings
  private readonly maxOperations: number
  private readonly forms: KeyValueForms
  private readonly rule: ClientRule
  private readonly clients: ClientState[]
  private readonly commands: DrawnCommands
  /** The history indexes of the writes that were given up, and may still take effect. */
  private readonly abandoned = new Map<number, OpenOperation>()

  constructor(
    settings: KeyValueSettings,
    forms: KeyValueForms,
    rule: ClientRule = crashFaultClients,
  ) {
    this.settings = settings
    this.maxOperations = settings.maxOperations ?? defaultMaxOperations
    this.forms = forms
    this.rule = rule
    this.commands = new DrawnCommands(settings)
    this.completedSinceMark = new Array<number>(settings.clients).fill(0)
    this.unanswered = new Waits(settings.clients)
    const length = settings.clients + (settings.scriptedClients ?? 0)
    this.clients = Array.from({ length }, (_, client) => ({
      client,
      session: client,
      writes: 0,
      reads: 0,
      pending: undefined,
      last: undefined,
      dueMicros: 0,
      node: 0,
      isBackingOff: false,
      submitted: client < settings.clients ? undefined : [],
    }))
  }

  start(simulator: Simulator): void {
    const { startMicros = 0, rampUpMicros = 10_000, firstNodeOf } = this.settings
    for (const state of this.clients.slice(0, this.settings.clients)) {
      state.node =
        firstNodeOf?.(state.client) ?? simulator.workloadRandom.below(simulator.options.nodes)
      state.dueMicros = startMicros
      // Stagger the clients: starting them all at once would be an artificial pattern.
      if (this.settings.operationsPerSecond === undefined) {
        this.wait(simulator, state, startMicros + simulator.workloadRandom.below(rampUpMicros))
      } else this.rest(simulator, state, 0)
    }
  }

  /** Hands an operation to a scripted client, which sends it once its previous one has ended. */
  submit(simulator: Simulator, scriptedClient: number, submission: Submission): void {
    const state = this.clients[this.settings.clients + scriptedClient] as ClientState
    state.submitted?.push(submission)
    if (!state.pending) this.begin(simulator, state)
  }

  /** How long each outstanding or queued operation has waited so far. */
  *waits({ nowMicros }: Simulator): Generator<Micros, void> {
    const { operationsPerSecond } = this.settings
    for (const { pending, dueMicros, submitted } of this.clients) {
      if (operationsPerSecond === undefined || submitted) {
        if (pending) yield nowMicros - pending.dueMicros
        continue
      }
      // More operations become due while a client is busy. Their times are not drawn yet, so assume the mean
      // rate.
      const paceMicros = this.meanMicros(operationsPerSecond)
      const firstMicros = pending?.dueMicros ?? dueMicros
      for (let i = 0; firstMicros + i * paceMicros < nowMicros; i++)
        yield Math.round(nowMicros - firstMicros - i * paceMicros)
    }
  }

  markProgress(): void {
    this.completedSinceMark.fill(0)
  }

  /** @internal */
  lastRequestOf(client: number): LastRequest | undefined {
    const last = this.clients[client]?.last
    if (!last) return undefined
    const { request, open, calledMicros, firstNode } = last
    const node = this.rule.asks === 'one' ? firstNode : undefined
    return { request, command: commandText(open.command), calledMicros, node }
  }

  /** @internal Whether a client has sent this request. Undefined if it belongs to another workload of the run. */
  wasSent({ client, sequence }: RequestId, endpoints: number): boolean | undefined {
    const state = this.clients[client % endpoints]
    const sent =
      Math.floor(client / endpoints) === 1 ? state?.reads : this.writes.get(client)?.length
    return state && sequence <= (sent ?? 0)
  }

  /** Called when a node has applied this request. */
  ran(simulator: Simulator, { client, sequence }: RequestId): void {
    const operation = this.writes.get(client)?.[sequence - 1]
    if (operation === undefined) return
    const { pending } = this.clients[client % simulator.options.clients] as ClientState
    const open = pending?.operation === operation ? pending.open : this.abandoned.get(operation)
    if (open) this.points.takeEffect(open)
  }

  woken(simulator: Simulator, client: number): void {
    const state = this.clients[client] as ClientState
    const { pending } = state
    if (!pending) {
      this.begin(simulator, state)
      return
    }
    if (!state.isBackingOff) {
      pending.uncertain = true
      state.node = this.anotherNode(simulator, state.node)
    }
    this.again(simulator, state, pending)
  }

  replied(simulator: Simulator, client: number, reply: Reply, from: NodeId): void {
    const state = this.clients[client] as ClientState
    const { pending } = state
    const { request, outcome } = reply
    if (!pending) return
    if (request.client !== pending.request.client || request.sequence !== pending.request.sequence)
      return
    if (!pending.answers.note(from, outcome)) return
    pending.submission?.onOutcome(outcome)
    if (outcome.kind === 'done') {
      this.complete(simulator, state, pending, outcome.result, from)
      return
    }
    if (outcome.reason === sessionExpired) {
      this.abandon(simulator, state, pending)
      this.renewSession(simulator, state)
      return
    }
    const unknownLeader = outcome.leader === undefined || outcome.leader === state.node
    state.node = unknownLeader
      ? this.anotherNode(simulator, state.node)
      : (outcome.leader as NodeId)
    if (unknownLeader) {
      this.wait(simulator, state, this.backoff(simulator, pending))
      state.isBackingOff = true
    } else this.again(simulator, state, pending)
  }

  private begin(simulator: Simulator, state: ClientState): void {
    if (this.history.length >= this.maxOperations) {
      this.reachedLimit = this.maxOperations
      simulator.stopped = true
      return
    }
    const submission = state.submitted?.shift()
    if ((state.submitted || this.isStopping) && !submission) return
    const next = submission
      ? { command: submission.command, body: encodeCommand(submission.command) }
      : this.commands.draw(simulator.workloadRandom)
    if (this.settings.confirmsSession && !submission && next.command.kind !== 'get')
      this.call(simulator, state, sessionConfirmation).nextWrite = next
    else this.call(simulator, state, next, submission)
  }

  private call(
    simulator: Simulator,
    state: ClientState,
    { command, body }: Encoded,
    submission?: Submission,
  ): Pending {
    const random = simulator.workloadRandom
    const reading = command.kind === 'get'
    if (submission) state.node = submission.to ?? state.node
    else if (reading && this.settings.spreadsReads)
      state.node = random.below(simulator.options.nodes)
    if (reading) state.reads++
    else state.writes++
    const request = reading
      ? { client: state.client + simulator.options.clients, sequence: state.reads }
      : { client: state.session, sequence: state.writes }
    const signature = this.rule.signs ? signatureOf(simulator, request, body) : undefined
    const operation = this.history.call(state.client, simulator.nowMicros, command)
    this.firstCallMicros ??= simulator.nowMicros
    if (!submission) this.unanswered.begin(state.client, simulator.nowMicros)
    if (!reading) this.recordWrite(state.session, operation)
    state.pending = {
      operation,
      submission,
      open: this.points.call(command),
      form: reading
        ? this.forms.read?.(
            body,
            submission?.lease ?? random.bernoulli(this.settings.leaseShare),
            signature,
          )
        : this.forms.write(body, signature),
      request,
      answers: new MatchingAnswers(this.rule.matchingReplies(simulator.options.nodes)),
      calledMicros: simulator.nowMicros,
      firstNode: state.node,
      dueMicros:
        this.settings.operationsPerSecond === undefined || submission
          ? simulator.nowMicros
          : state.dueMicros,
      nextWrite: undefined,
      confirmationMicros: 0,
      attempt: 1,
      uncertain: false,
    }
    state.last = state.pending
    this.send(simulator, state, state.pending)
    return state.pending
  }

  private recordWrite(session: number, operation: number): void {
    const writes = this.writes.get(session)
    if (writes) writes.push(operation)
    else this.writes.set(session, [operation])
  }

  private send(simulator: Simulator, state: ClientState, pending: Pending): void {
    // After a reply the request has probably run, and only the other replies were lost. Each node repeats its own.
    const { form, request } = pending
    const servers = simulator.serversOf(form)
    if (servers && !servers.includes(state.node))
      state.node = simulator.workloadRandom.pick(servers)
    if (this.rule.asks === 'one' && !pending.answers.hasAny)
      simulator.request(state.client, this.targetOf(simulator, state, pending), form, request)
    else
      for (const node of servers ?? simulator.hosts.map(({ self }) => self))
        simulator.request(state.client, node, form, request)
    this.wait(simulator, state, this.settings.timeoutMicros)
  }

  private targetOf({ hosts }: Simulator, state: ClientState, { open }: Pending): NodeId {
    const { readNodeOf } = this.settings
    if (!readNodeOf || open.command.kind !== 'get') return state.node
    return readNodeOf(state.client, (node) => hosts[node]?.node !== undefined) ?? state.node
  }

  private again(simulator: Simulator, state: ClientState, pending: Pending): void {
    const halfwayMicros = (pending.calledMicros + simulator.nowMicros) / 2
    const givesUp =
      pending.attempt >= this.settings.attempts &&
      (pending.submission !== undefined || !this.mustRetry(halfwayMicros))
    if (givesUp || pending.submission?.to !== undefined) {
      this.abandon(simulator, state, pending)
      return
    }
    pending.attempt++
    this.send(simulator, state, pending)
  }

  private complete(
    simulator: Simulator,
    state: ClientState,
    pending: Pending,
    result: Uint8Array,
    from: NodeId,
  ): void {
    const decoded = resultOf(pending.open.command, result)
    // A malformed reply is ignored.
    if (decoded === undefined) return
    this.history.return(pending.operation, simulator.nowMicros, decoded)
    this.points.return(pending.open, decoded)
    this.answers.note(state.client, pending.calledMicros, from, simulator.moment().event)
    const answerMicros = simulator.nowMicros - pending.calledMicros + pending.confirmationMicros
    if (pending.nextWrite) {
      this.call(simulator, state, pending.nextWrite).confirmationMicros = answerMicros
      return
    }
    this.completed++
    this.firstAnswerWaitMicros ??= simulator.nowMicros - (this.firstCallMicros as Micros)
    this.fastestAnswerMicros = Math.min(answerMicros, this.fastestAnswerMicros ?? answerMicros)
    if (!state.submitted) {
      this.completedSinceMark[state.client] = (this.completedSinceMark[state.client] as number) + 1
      this.unanswered.end(state.client, simulator.nowMicros)
    }
    this.onLatency?.(simulator.nowMicros - pending.dueMicros)
    const isRead = pending.open.command.kind === 'get'
    this.onCompleted?.(state.client, answerMicros, isRead)
    state.pending = undefined
    this.rest(simulator, state, 0)
  }

  /** Waits for the think time, or in an open loop until the next operation is due. Backs off after a failure. */
  private rest(simulator: Simulator, state: ClientState, backoffMicros: Micros): void {
    const { operationsPerSecond, thinkMicros } = this.settings
    if (operationsPerSecond === undefined || state.submitted) {
      this.wait(simulator, state, thinkMicros + backoffMicros)
      return
    }
    const meanMicros = this.meanMicros(operationsPerSecond)
    state.dueMicros += Math.max(1, Math.round(simulator.workloadRandom.exponential(meanMicros)))
    if (state.dueMicros < simulator.nowMicros) this.queued++
    this.wait(simulator, state, Math.max(backoffMicros, state.dueMicros - simulator.nowMicros))
  }

  /** The average time between two operations of one client, in an open loop. */
  private meanMicros(operationsPerSecond: number): number {
    return (1_000_000 * this.settings.clients) / operationsPerSecond
  }

  /**
   * Gives up on an operation. A read changes nothing, and a write that was rejected every time did not take
   * effect. Any other write stays pending in the history.
   */
  private abandon(simulator: Simulator, state: ClientState, pending: Pending): void {
    const reading = pending.open.command.kind === 'get'
    if (reading || !pending.uncertain) {
      this.history.refuse(pending.operation)
      this.points.refuse(pending.open)
    } else this.abandoned.set(pending.operation, pending.open)
    this.givenUp++
    this.onLatency?.(simulator.nowMicros - pending.dueMicros, true)
    state.pending = undefined
    this.rest(simulator, state, this.backoff(simulator, pending))
    if (this.settings.restsAfterGivingUp && state.dueMicros > simulator.nowMicros)
      this.unanswered.cancel(state.client)
  }

  private renewSession(simulator: Simulator, state: ClientState): void {
    const endpoints = simulator.options.clients
    const stream = Math.floor(state.session / endpoints)
    state.session = state.client + endpoints * (stream === 0 ? 2 : stream + 1)
    state.writes = 0
  }

  /** Sets a client's timer, replacing the previous deadline. */
  private wait(simulator: Simulator, state: ClientState, micros: Micros): void {
    state.isBackingOff = false
    simulator.wakeAt(simulator.nowMicros + Math.max(1, micros), state.client)
  }

  private backoff(simulator: Simulator, pending: Pending): Micros {
    const { maxBackoffMicros = 1_000_000 } = this.settings
    const maxMicros = Math.min(maxBackoffMicros, 20_000 * 2 ** Math.min(pending.attempt, 6))
    return 1 + simulator.workloadRandom.below(maxMicros)
  }

  private anotherNode(simulator: Simulator, node: NodeId): NodeId {
    const { nodes } = simulator.options
    if (nodes === 1) return node
    return (node + 1 + simulator.workloadRandom.below(nodes - 1)) % nodes
  }
}

function signatureOf(simulator: Simulator, request: RequestId, body: Uint8Array): Signature {
  return simulator.signatures.sign(clientSigner(request.client), signedRequest(request, body))
}
