import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import type { FailureCause, HostOrder } from '../messages/lockstep.ts'
import { joinWaitingData, turnsOf } from './connections/waiting-data.ts'
import type { DelaySchedule } from './delays.ts'
import { factIn, factMarker } from './fact-lines.ts'
import { HeldFacts } from './held-facts.ts'
import { isClient, type Message } from './message.ts'
import type { TestTrace } from './test-trace.ts'
import type { Timeline, Timer } from './timeline.ts'

/** A running program, in real or in virtual time. */
export interface NodeProcess {
  /**
   * Writes a line to its standard input.
   * @param turnContinues whether the next line belongs to the same turn of its event loop
   */
  write(line: string, turnContinues?: boolean): void
  setPaused(isPaused: boolean): void
  /** Only virtual time has clock faults. */
  setClock?(jumpMicros: Micros, driftPpm: number): void
  /** How long each sync takes from now on. Only virtual time has slow disks. */
  setSyncMicros?(micros: Micros): void
  /** After this, it calls its node no more. */
  kill(): void
}

/** What a node needs from its run. */
export interface NodeContext {
  readonly timeline: Timeline
  readonly trace: TestTrace
  readonly delays: DelaySchedule
  spawn(node: NodeUnderTest): NodeProcess
  /** A process has started, and must be sent `init`. */
  started(node: NodeUnderTest): void
  crashed(node: NodeUnderTest): void
  printed(node: NodeUnderTest, line: string): void
  /** @param text what follows the marker of a fact */
  reported(node: NodeUnderTest, text: string): void
  /** @internal Whether it has a ready role, whose log would only crowd a diagram. */
  isService(node: NodeUnderTest): boolean
  logEndsInOldTerm(node: NodeUnderTest): boolean
  /** The order in which a resumed node reads what has arrived. */
  resumeOrder(node: NodeUnderTest, messages: Message[]): Message[]
  logged?: ((node: string, text: string) => void) | undefined
  /**
   * @internal The node's process has ended by itself.
   * @returns false if that is a violation
   */
  exited(node: NodeUnderTest, why: string, cause: FailureCause): boolean
  /** @param why words that follow the node's name */
  failed(node: NodeUnderTest, why: string, cause: FailureCause): void
}

const maxLineLength = 64 << 20
/** Of a longer log, only the end is kept. */
const maxLogLength = 8 << 20
const maxFactLength = 4_096
const maxMessagesPerSecond = 50_000
/** After a long pause, a node answers minutes' worth of messages at once. That is no flood. */
const maxRepliesPerQueuedMessage = 10

/** One node, through all its restarts. It splits the output of its process into lines, and keeps its log. */
export class NodeUnderTest {
  readonly name: string
  /** The number of processes that it has had. */
  starts = 0
  /** How many messages it has got from other nodes and from services. */
  peerMessages = 0
  /** @internal The nodes and services from which it has got messages. */
  readonly senders = new Set<string>()
  /** Whether its current process has got any of them. */
  hasHeardPeer = false
  /** When it got the first client request after which it has printed nothing. */
  silentSinceMicros: Micros | undefined
  /** @internal Whether it has got a request after its set-up. */
  hasHadRequest = false
  /** @internal In virtual time: whether its last step has left a timer running. */
  hasTimer = false
  /** Since when, on the timeline's own clock, it has been neither down nor paused nor waiting for its disk. */
  runningSinceMicros: Micros | undefined

  /** In virtual time: whose message its current step handles, and whether it has written since. */
  step: { readonly sender: string; hasWritten: boolean } | undefined

  /** How many of its syncs a slow disk has delayed. */
  delayedSyncs = 0

  readonly #context: NodeContext
  readonly #heldFacts = new HeldFacts()
  #isBlocked = false
  #process: NodeProcess | undefined
  #isPaused = false
  readonly #inbox: Message[] = []
  /** The messages that have left the inbox and are not yet delivered. */
  readonly #released = new Set<Message>()
  /** Present while a host has not noticed that a socket is ready. */
  #latePoll: Timer | undefined
  /** Until the set-up is over, only its client is heard. Other nodes and services are heard from `init` on. */
  #setUp: { readonly client: string; hasInit: boolean } | undefined
  /** What the harness has told the process, and the process has not heard yet. */
  readonly #orders: HostOrder[] = []
  #unfinishedLogLine = ''
  #unfinishedLine = ''
  #log = ''
  #isLogCut = false
  #second = { number: 0, messages: 0 }
  /** How many more messages it may send in reply to those that were queued while it was paused. */
  #backlogReplies = 0

  constructor(name: string, context: NodeContext) {
    this.name = name
    this.#context = context
  }

  get log(): string {
    return this.#isLogCut ? `(the beginning of this log was dropped)\n${this.#log}` : this.#log
  }

  /** @internal */
  get hasProcess(): boolean {
    return this.#process !== undefined
  }

  /** @internal Whether it has a process, whose set-up is over. */
  get isReady(): boolean {
    return this.hasProcess && this.#setUp === undefined
  }

  /** @internal The refusal of a port on which nobody listens comes from the caller's own host, and so is no input. */
  get hasHadInput(): boolean {
    return this.hasHadRequest || this.senders.size > Number(this.senders.has(this.name))
  }

  /** What it has printed since its last line break. */
  get unfinishedLine(): string {
    return this.#unfinishedLine
  }

  /** The sockets whose data or new connection has not reached the process yet. */
  get unreadSockets(): Set<number> {
    const events = [...this.#inbox, ...this.#released].map(({ segment }) => segment?.event)
    return new Set(
      events.flatMap((one) => (one?.type === 'data' || one?.type === 'accept' ? [one.socket] : [])),
    )
  }

  setCondition(condition: 'up' | 'down' | 'paused'): void {
    const context = this.#context
    // A node that a fault has stopped is expected to be silent.
    if (condition !== 'up') this.silentSinceMicros = this.runningSinceMicros = undefined
    else if (!this.#isBlocked) this.runningSinceMicros ??= context.timeline.nowMicros
    if (condition === 'down') {
      if (!this.#process) return
      context.trace.add({ kind: 'crash', who: this.name })
      context.crashed(this)
      return this.kill()
    }
    if (!this.#process) {
      this.starts += 1
      this.hasHeardPeer = false
      context.trace.add({ kind: 'start', who: this.name })
      this.#process = context.spawn(this)
      context.started(this)
    }
    if (this.#isPaused === (condition === 'paused')) return
    this.#isPaused = condition === 'paused'
    this.#process.setPaused(this.#isPaused)
    if (this.#isPaused) return
    this.#heldFacts.resumed(context.timeline.nowMicros)
    this.#backlogReplies = maxRepliesPerQueuedMessage * this.#inbox.length
    this.#release(context.resumeOrder(this, this.#inbox.splice(0)))
    this.#releaseOrders()
  }

  /** @internal The process hears an order between two steps. Like a signal, it waits while the process cannot run. */
  tell(order: HostOrder): void {
    if (this.#process) this.#orders.push(order)
    this.#releaseOrders()
  }

  #releaseOrders(): void {
    if (this.#orders.length === 0) return
    const { timeline, trace } = this.#context
    timeline.after(0, () => {
      const order = this.#isPaused || this.#isBlocked ? undefined : this.#orders.shift()
      if (order === undefined) return
      this.step = undefined
      trace.add({ kind: 'timeout', who: this.name, work: order }, order)
      this.#process?.write(JSON.stringify({ order }))
      this.#releaseOrders()
    })
  }

  beginStep(): void {
    this.#heldFacts.beginStep()
  }

  /** It waits for its disk, and reads nothing until the step has ended. */
  block(): void {
    this.#isBlocked = true
    this.runningSinceMicros = undefined
    this.delayedSyncs += 1
  }

  /** @param waitsForDisk whether one of its asynchronous syncs waits for a slow disk */
  endStep(hasPendingWork = false, waitsForDisk = false): void {
    const { nowMicros } = this.#context.timeline
    const mayReplaceEntries = hasPendingWork && this.#context.logEndsInOldTerm(this)
    for (const text of this.#heldFacts.endStep({ nowMicros, mayReplaceEntries, waitsForDisk }))
      this.#context.reported(this, text)
    if (this.#isBlocked) {
      this.#release(this.#inbox.splice(0))
      this.#releaseOrders()
    }
    this.#isBlocked = false
    if (waitsForDisk) this.runningSinceMicros = undefined
    else if (this.#process && !this.#isPaused) this.runningSinceMicros ??= nowMicros
  }

  beginSetUp(client: string): void {
    this.#setUp = { client, hasInit: false }
  }

  endSetUp(client: string): void {
    if (this.#setUp?.client !== client) return
    this.#setUp = undefined
    this.#release(this.#inbox.splice(0))
  }

  #release(waiting: readonly Message[]): void {
    const { timeline, delays } = this.#context
    const messages = joinWaitingData(this.#withInitFirst(waiting))
    const sharesTurns = messages.some(({ segment }) => segment) && delays.allows('poll', this.name)
    for (const turn of sharesTurns ? turnsOf(messages) : messages.map((message) => [message])) {
      for (const message of turn) {
        this.#released.add(message)
        timeline.after(0, () => {
          this.#released.delete(message)
          this.#take(message, message !== turn.at(-1))
        })
      }
    }
  }

  /** A segment that came before `init` would go back to the inbox, and the later segments of its stream would overtake it. */
  #withInitFirst(messages: readonly Message[]): readonly Message[] {
    const setUp = this.#setUp
    if (setUp?.hasInit !== false || !messages.some(({ segment }) => segment)) return messages
    const isInit = ({ from }: Message) => Number(from === setUp.client)
    return messages.toSorted((one, other) => isInit(other) - isInit(one))
  }

  setClock(jumpMicros: Micros, driftPpm: number): void {
    this.#process?.setClock?.(jumpMicros, driftPpm)
  }

  setSyncMicros(micros: Micros): void {
    this.#process?.setSyncMicros?.(micros)
  }

  kill(): void {
    this.#process?.kill()
    this.#heldFacts.clear()
    this.#isBlocked = false
    this.#process = undefined
    this.#isPaused = false
    this.#inbox.length = 0
    this.#orders.length = 0
    this.#context.timeline.cancel(this.#latePoll)
    this.#latePoll = undefined
    this.#unfinishedLine = ''
    this.#unfinishedLogLine = ''
  }

  receive(message: Message): void {
    // A stream must not overtake its own earlier data.
    if (message.segment && this.#released.size > 0) return this.#release([message])
    if (message.segment && this.#process && this.#inbox.length === 0) this.#drawLatePoll()
    this.#take(message, false)
  }

  #drawLatePoll(): void {
    const { timeline, delays } = this.#context
    const micros = this.#latePoll ? 0 : delays.pollMicros(this.name)
    if (micros === 0) return
    this.#latePoll = timeline.after(micros, () => {
      this.#latePoll = undefined
      this.#release(this.#inbox.splice(0))
    })
  }

  #take(message: Message, turnContinues: boolean): void {
    const { trace } = this.#context
    const { line } = message
    if (!this.#process)
      return trace.add({ kind: 'lost', who: this.name, lostBecause: 'down' }, line, message)
    const setUp = this.#setUp
    const isEarly =
      setUp && message.from !== setUp.client && (!setUp.hasInit || isClient(message.from))
    const isLate = this.#latePoll && message.segment
    if (this.#isPaused || this.#isBlocked || isEarly || isLate)
      return void this.#inbox.push(message)
    if (setUp && !setUp.hasInit) {
      setUp.hasInit = true
      this.#release(this.#inbox.splice(0))
    }
    trace.add({ kind: 'deliver', who: this.name }, line, message)
    if (isClient(message.from)) {
      this.silentSinceMicros ??= this.#context.timeline.testMicros
      this.hasHadRequest ||= setUp === undefined
    } else {
      this.peerMessages += 1
      this.senders.add(message.from)
      this.hasHeardPeer = true
    }
    this.step = { sender: message.from, hasWritten: false }
    // Maelstrom numbers the messages that it delivers. A forwarded one may have its number already.
    this.#process.write(
      /^\s*\{\s*"id"|"id"\s*:\s*\d+\s*\}\s*$/.test(line)
        ? line
        : `{"id":${trace.length},${line.trimStart().slice(1)}`,
      turnContinues,
    )
  }

  onStdout(text: string): void {
    const lines = text.split('\n')
    if (lines.length > 1) this.silentSinceMicros = undefined
    lines[0] = this.#unfinishedLine + lines[0]
    this.#unfinishedLine = lines.pop() as string
    const process = this.#process
    for (const line of lines) {
      // A fault may strike at a send.
      if (this.#process !== process) return
      this.#count()
      this.#context.printed(this, line)
    }
    if (this.#unfinishedLine.length > maxLineLength)
      this.#context.failed(
        this,
        `printed more than ${maxLineLength >> 20} MB without a line break`,
        { kind: 'stuck' },
      )
  }

  onStderr(text: string): void {
    this.#context.logged?.(this.name, text)
    if (!this.#context.isService(this)) this.#context.trace.log(this.name, text)
    this.#log += text
    this.#readFacts(text)
    if (this.#log.length <= 2 * maxLogLength) return
    this.#log = this.#log.slice(-maxLogLength)
    this.#isLogCut = true
  }

  /** @param why words that follow its name */
  onFailure(why: string, cause: FailureCause = { kind: 'exit' }): void {
    const hasEnded = cause.kind === 'exit' || cause.kind === 'signal'
    if (!hasEnded || !this.#context.exited(this, why, cause)) this.#context.failed(this, why, cause)
  }

  #readFacts(text: string): void {
    const all = this.#unfinishedLogLine + text
    const end = all.lastIndexOf('\n') + 1
    this.#unfinishedLogLine = all.slice(end).slice(-maxFactLength)
    for (let at = all.indexOf(factMarker); at >= 0 && at < end; ) {
      const lineEnd = all.indexOf('\n', at)
      const before = all.slice(all.lastIndexOf('\n', at) + 1, at)
      const fact = factIn(before, all.slice(at + factMarker.length, lineEnd))
      if (!this.#heldFacts.hold(fact)) this.#context.reported(this, fact)
      at = all.indexOf(factMarker, lineEnd)
    }
  }

  #count(): void {
    const number = Math.floor(this.#context.timeline.nowMicros / microsPerSecond)
    if (number !== this.#second.number) this.#second = { number, messages: 0 }
    if (this.#backlogReplies > 0) this.#backlogReplies -= 1
    else this.#second.messages += 1
    if (this.#second.messages > maxMessagesPerSecond)
      this.#context.failed(
        this,
        `flooded the network with more than ${maxMessagesPerSecond / 1_000},000 messages in one second. Do messages go round in a circle?`,
        { kind: 'stuck' },
      )
  }
}
