import { HistoryRecorder } from '../../checkers/history.ts'
import {
  LinearizationPoints,
  type OpenOperation,
} from '../../checkers/linearizability/linearization-points.ts'
import {
  decodeResult,
  encodeCommand,
  type KeyValueCommand,
  type KeyValueResult,
} from '../../machines/key-value-command.ts'
import { KeyValueFormatError } from '../../machines/key-value-encoding.ts'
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
} from '../../model/index.ts'
import type { Workload, World } from '../world.ts'
import { Answers } from './answers.ts'
import { DrawnCommands } from './drawn-commands.ts'
import { defaultMaxOperations, type KeyValueSettings } from './key-value-settings.ts'
import { MatchingAnswers } from './matching-answers.ts'

/** An operation that a scenario scripts. */
export interface Submission {
  readonly command: KeyValueCommand
  readonly lease: boolean
  /** The one node to ask, once; undefined: the client finds the leader, and retries. */
  readonly to: NodeId | undefined
  /** Told of every answer that the client believes. */
  onOutcome(outcome: Outcome): void
}

/** What one client is doing. */
interface ClientState {
  readonly client: number
  /** The session its writes belong to; a new one after a session was lost. */
  session: number
  writes: number
  reads: number
  /** The operation it waits for: undefined while it thinks. */
  pending: Pending | undefined
  /** In an open loop, when its next operation is due. */
  dueMicros: Micros
  /** Whom it asks: the leader, as far as it knows. */
  node: NodeId
  /** It was refused, and waits before it asks again. */
  resting: boolean
  /** For a scripted client, the operations that wait for their turn. */
  readonly submitted: Submission[] | undefined
}

/** The rule for clients whose nodes do not lie. */
export const crashFaultClients: ClientRule = { asks: 'one', matchingReplies: () => 1, signs: false }

interface Pending {
  readonly operation: number
  readonly submission: Submission | undefined
  readonly open: OpenOperation
  readonly form: unknown
  readonly request: RequestId
  readonly answers: MatchingAnswers
  readonly calledMicros: Micros
  /** Since when its latency counts. */
  readonly dueMicros: Micros
  attempt: number
  /** An attempt got no answer: the operation may have taken place. */
  uncertain: boolean
}

/**
 * Clients of a replicated key-value store, in a closed or an open loop, as real ones are: they ask
 * whom they believe to lead, follow hints, time out and retry elsewhere under the same request name,
 * and give up at last. Where nodes may lie, clients ask all, and believe what enough of them say.
 *
 * A client has two streams of requests. Writes form a session, with consecutive sequence numbers;
 * reads need none. Stream s of client c is known to the nodes as client c + endpoints × s: stream 0
 * is the first session, stream 1 the reads, 2 and up the later sessions.
 */
export class KeyValueWorkload implements Workload {
  readonly history = new HistoryRecorder<KeyValueCommand, KeyValueResult>()
  /**
   * By session, the numbers that its writes have in the history, in their order. The first write
   * has sequence number 1.
   */
  readonly writes = new Map<number, number[]>()
  /** Proves the history linearizable as it grows, if it is told when writes run: see `ran`. */
  readonly points = new LinearizationPoints()
  /** Operations answered with a result. */
  completed = 0
  /** The limit of operations, once it has ended the run. */
  reachedLimit: number | undefined
  /** Operations that were never answered, and are waited for no more. */
  givenUp = 0
  /** Operations answered since `markProgress`, for each client. */
  readonly completedSinceMark: number[]
  /** Where and when each answer came from, to name it in a violation. */
  readonly answers = new Answers()
  /** Told how long a client waited for each operation, until it was answered or given up. */
  onLatency: ((micros: Micros, isGivenUp?: boolean) => void) | undefined = undefined
  private readonly settings: KeyValueSettings
  private readonly maxOperations: number
  private readonly forms: Required<Pick<RequestForms, 'read' | 'write'>>
  private readonly rule: ClientRule
  private readonly clients: ClientState[]
  private readonly commands: DrawnCommands
  /** By their numbers: the writes that were given up, and may still take place. */
  private readonly abandoned = new Map<number, OpenOperation>()

  constructor(
    settings: KeyValueSettings,
    forms: Required<Pick<RequestForms, 'read' | 'write'>>,
    rule: ClientRule = crashFaultClients,
  ) {
    this.settings = settings
    // `mostOperations` is @deprecated, but still accepted.
    this.maxOperations = settings.maxOperations ?? settings.mostOperations ?? defaultMaxOperations
    this.forms = forms
    this.rule = rule
    this.commands = new DrawnCommands(settings)
    this.completedSinceMark = new Array<number>(settings.clients).fill(0)
    const length = settings.clients + (settings.scriptedClients ?? 0)
    this.clients = Array.from({ length }, (_, client) => ({
      client,
      session: client,
      writes: 0,
      reads: 0,
      pending: undefined,
      dueMicros: 0,
      node: 0,
      resting: false,
      submitted: client < settings.clients ? undefined : [],
    }))
  }

  start(world: World): void {
    for (const state of this.clients.slice(0, this.settings.clients)) {
      state.node = world.workloadRandom.below(world.options.nodes)
      // Clients do not start all at once, which would be a pattern of its own.
      if (this.settings.operationsPerSecond === undefined) {
        this.wait(world, state, world.workloadRandom.below(10_000))
      } else this.rest(world, state, 0)
    }
  }

  /** Hands an operation to a scripted client, which sends it once its previous one has ended. */
  submit(world: World, scriptedClient: number, submission: Submission): void {
    const state = this.clients[this.settings.clients + scriptedClient] as ClientState
    state.submitted?.push(submission)
    if (!state.pending) this.begin(world, state)
  }

  /** How long each operation that is due has waited for its answer until now. */
  *waits({ nowMicros }: World): Generator<Micros, void> {
    const { operationsPerSecond } = this.settings
    for (const { pending, dueMicros, submitted } of this.clients) {
      if (operationsPerSecond === undefined || submitted) {
        if (pending) yield nowMicros - pending.dueMicros
        continue
      }
      // While a client is busy, further operations become due. Their times are not drawn yet, so
      // the average pace is assumed.
      const paceMicros = this.meanMicros(operationsPerSecond)
      const firstMicros = pending?.dueMicros ?? dueMicros
      for (let i = 0; firstMicros + i * paceMicros < nowMicros; i++)
        yield Math.round(nowMicros - firstMicros - i * paceMicros)
    }
  }

  markProgress(): void {
    this.completedSinceMark.fill(0)
  }

  /** A node has run this request. */
  ran(world: World, { client, sequence }: RequestId): void {
    const operation = this.writes.get(client)?.[sequence - 1]
    if (operation === undefined) return
    const { pending } = this.clients[client % world.options.clients] as ClientState
    const open = pending?.operation === operation ? pending.open : this.abandoned.get(operation)
    if (open) this.points.takeEffect(open)
  }

  woken(world: World, client: number): void {
    const state = this.clients[client] as ClientState
    const { pending } = state
    if (!pending) {
      this.begin(world, state)
      return
    }
    if (!state.resting) {
      pending.uncertain = true
      state.node = this.anotherNode(world, state.node)
    }
    this.again(world, state, pending)
  }

  replied(world: World, client: number, reply: Reply, from: NodeId): void {
    const state = this.clients[client] as ClientState
    const { pending } = state
    const { request, outcome } = reply
    if (!pending) return
    if (request.client !== pending.request.client || request.sequence !== pending.request.sequence)
      return
    if (!pending.answers.note(from, outcome)) return
    pending.submission?.onOutcome(outcome)
    if (outcome.kind === 'done') {
      this.complete(world, state, pending, outcome.result, from)
      return
    }
    if (outcome.reason === 'session expired') {
      this.abandon(world, state, pending)
      this.renewSession(world, state)
      return
    }
    const unknownLeader = outcome.leader === undefined || outcome.leader === state.node
    state.node = unknownLeader ? this.anotherNode(world, state.node) : (outcome.leader as NodeId)
    if (unknownLeader) {
      this.wait(world, state, this.backoff(world, pending))
      state.resting = true
    } else this.again(world, state, pending)
  }

  private begin(world: World, state: ClientState): void {
    if (this.history.length >= this.maxOperations) {
      this.reachedLimit = this.maxOperations
      world.stopped = true
      return
    }
    const random = world.workloadRandom
    const submission = state.submitted?.shift()
    if (state.submitted && !submission) return
    const { command, body } = submission
      ? { command: submission.command, body: encodeCommand(submission.command) }
      : this.commands.draw(random)
    const reading = command.kind === 'get'
    if (submission) state.node = submission.to ?? state.node
    else if (reading && this.settings.spreadsReads) state.node = random.below(world.options.nodes)
    if (reading) state.reads++
    else state.writes++
    const request = reading
      ? { client: state.client + world.options.clients, sequence: state.reads }
      : { client: state.session, sequence: state.writes }
    const signature = this.rule.signs ? signatureOf(world, request, body) : undefined
    const operation = this.history.call(state.client, world.nowMicros, command)
    if (!reading) this.noteWrite(state.session, operation)
    state.pending = {
      operation,
      submission,
      open: this.points.call(command),
      form: reading
        ? this.forms.read(
            body,
            submission?.lease ?? random.bernoulli(this.settings.leaseShare),
            signature,
          )
        : this.forms.write(body, signature),
      request,
      answers: new MatchingAnswers(this.rule.matchingReplies(world.options.nodes)),
      calledMicros: world.nowMicros,
      dueMicros:
        this.settings.operationsPerSecond === undefined || submission
          ? world.nowMicros
          : state.dueMicros,
      attempt: 1,
      uncertain: false,
    }
    this.send(world, state, state.pending)
  }

  private noteWrite(session: number, operation: number): void {
    const writes = this.writes.get(session)
    if (writes) writes.push(operation)
    else this.writes.set(session, [operation])
  }

  private send(world: World, state: ClientState, pending: Pending): void {
    const { asks } = this.rule
    if (asks === 'one') world.request(state.client, state.node, pending.form, pending.request)
    else
      for (const { self } of world.hosts)
        world.request(state.client, self, pending.form, pending.request)
    this.wait(world, state, this.settings.timeoutMicros)
  }

  private again(world: World, state: ClientState, pending: Pending): void {
    if (pending.attempt >= this.settings.attempts || pending.submission?.to !== undefined) {
      this.abandon(world, state, pending)
      return
    }
    pending.attempt++
    this.send(world, state, pending)
  }

  private complete(
    world: World,
    state: ClientState,
    pending: Pending,
    result: Uint8Array,
    from: NodeId,
  ): void {
    const decoded = resultOf(pending.open.command, result)
    // An answer that makes no sense is ignored.
    if (decoded === undefined) return
    this.history.return(pending.operation, world.nowMicros, decoded)
    this.points.return(pending.open, decoded)
    this.answers.note(state.client, pending.calledMicros, from, world.moment().event)
    this.completed++
    if (!state.submitted)
      this.completedSinceMark[state.client] = (this.completedSinceMark[state.client] as number) + 1
    this.onLatency?.(world.nowMicros - pending.dueMicros)
    state.pending = undefined
    this.rest(world, state, 0)
  }

  /** Waits until the next operation: for the time to think, or in an open loop until it is due; and longer after a failure. */
  private rest(world: World, state: ClientState, backoffMicros: Micros): void {
    const { operationsPerSecond, thinkMicros } = this.settings
    if (operationsPerSecond === undefined || state.submitted) {
      this.wait(world, state, thinkMicros + backoffMicros)
      return
    }
    const meanMicros = this.meanMicros(operationsPerSecond)
    state.dueMicros += Math.max(1, Math.round(world.workloadRandom.exponential(meanMicros)))
    this.wait(world, state, Math.max(backoffMicros, state.dueMicros - world.nowMicros))
  }

  /** The average time between two operations of one client, in an open loop. */
  private meanMicros(operationsPerSecond: number): number {
    return (1_000_000 * this.settings.clients) / operationsPerSecond
  }

  /** Gives up. A read changes nothing, and what was refused every time did not take place; anything else stays open. */
  private abandon(world: World, state: ClientState, pending: Pending): void {
    const reading = pending.open.command.kind === 'get'
    if (reading || !pending.uncertain) {
      this.history.refuse(pending.operation)
      this.points.refuse(pending.open)
    } else this.abandoned.set(pending.operation, pending.open)
    this.givenUp++
    this.onLatency?.(world.nowMicros - pending.dueMicros, true)
    state.pending = undefined
    this.rest(world, state, this.backoff(world, pending))
  }

  private renewSession(world: World, state: ClientState): void {
    const endpoints = world.options.clients
    const stream = Math.floor(state.session / endpoints)
    state.session = state.client + endpoints * (stream === 0 ? 2 : stream + 1)
    state.writes = 0
  }

  /** Lets a client wait. This replaces what it waited for before. */
  private wait(world: World, state: ClientState, micros: Micros): void {
    state.resting = false
    world.wakeAt(world.nowMicros + Math.max(1, micros), state.client)
  }

  private backoff(world: World, pending: Pending): Micros {
    const longest = Math.min(1_000_000, 20_000 * 2 ** Math.min(pending.attempt, 6))
    return 1 + world.workloadRandom.below(longest)
  }

  private anotherNode(world: World, node: NodeId): NodeId {
    const { nodes } = world.options
    if (nodes === 1) return node
    return (node + 1 + world.workloadRandom.below(nodes - 1)) % nodes
  }
}

function signatureOf(world: World, request: RequestId, body: Uint8Array): Signature {
  return world.signatures.sign(clientSigner(request.client), signedRequest(request, body))
}

/** The answer to a command; undefined for bytes that are not one. */
export function resultOf(command: KeyValueCommand, bytes: Uint8Array): KeyValueResult | undefined {
  try {
    const result = decodeResult(bytes)
    return result.kind === command.kind || result.kind === 'error' ? result : undefined
  } catch (error) {
    if (error instanceof KeyValueFormatError) return undefined
    throw error
  }
}
