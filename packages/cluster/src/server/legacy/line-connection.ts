// Legacy, and frozen: the server side of the line protocol. It stays for compatibility and gets no new
// features. It bypasses admission control, the fair scheduler and forwarding to the leader.

import { randomInt } from 'node:crypto'
import type { Socket } from 'node:net'
import type { FieldObject, Outcome, Protocol, RequestId } from '@quorate/core/model'
import { sessionExpired } from '@quorate/core/model/output'
import { corruptFailure, type StoreGuard } from '../../etcd/comparison/store-guard.ts'
import type { ProcessHost } from '../../host/process-host.ts'
import type { Transport } from '../../network/transport.ts'
import { withoutEtcdPrefix } from '../../wire/call-error-kind.ts'
import {
  formatLine,
  formatSentence,
  LineDecoder,
  LineError,
} from '../../wire/legacy/line-format.ts'
import type { Action, LineParser, LineRequest } from './line-parser.ts'
import { type LineReader, waitForTurn } from './line-reads.ts'

export interface LineConnectionOptions {
  readonly protocol: Protocol
  readonly host: ProcessHost
  readonly transport: Transport
  readonly parser: LineParser
  readonly answerTimeoutMs: number
  readonly guard: StoreGuard | undefined
  /** Whether the node is applying backpressure. `resume` is called when that ends. */
  isPaused(): boolean
  closed(connection: LineConnection): void
}

/** A request that was proposed and not yet answered. */
interface Pending {
  request: RequestId
  /** The prefix of the response: the client's request id, if it sent one. */
  readonly prefix: string
  readonly weight: number
  readonly deadlineMs: number
  readonly answer: (outcome: Outcome) => void
}

/** The limit on pending requests per connection. Further lines wait. */
const maxPending = 1_024
/** A read counts as several requests, since its response may be megabytes long. */
const weights = { read: 8, write: 1 } as const
/** No more lines are read while the client has this many unread bytes. */
const maxUnreadBytes = 1 << 20
/** Responses are written to the socket in chunks of about this many characters. */
const pieceLength = 1 << 20

/** One client's connection. `ClientPort` describes the lines. */
export class LineConnection implements LineReader {
  readonly #socket: Socket
  readonly #options: LineConnectionOptions
  readonly #decoder = new LineDecoder()
  #lines: string[] = []
  #nextLine = 0
  readonly #pending = new Set<Pending>()
  /** Reads that the protocol has confirmed, and that wait for their turn. */
  readonly #confirmed = new Map<Pending, () => string>()
  #pendingWeight = 0
  /** Whether a line without a request id is pending. The next line waits for it. */
  #inOrder = false
  #closed = false
  /**
   * The sessions for lines without a request id. Reads have their own, since a read must not use up a
   * write's sequence number.
   */
  #writer = newSession()
  #reader = newSession()
  /** The responses that are written at the end of this turn of the event loop, and their length. */
  #answers: string[] = []
  #answersLength = 0
  /** Whether the client will send no more; it may still wait for responses. */
  #ending = false
  /** Whether the client has sent bytes that cannot be split into lines; all after them is ignored. */
  #broken = false

  constructor(socket: Socket, options: LineConnectionOptions) {
    this.#socket = socket
    this.#options = options
    socket.on('data', (chunk) => this.#feed(chunk as Buffer))
    socket.on('end', () => {
      this.#ending = true
      this.#takeLines()
    })
    socket.on('drain', () => this.#takeLines())
    socket.on('error', () => {})
    socket.on('close', () => {
      this.close()
      options.closed(this)
    })
  }

  close(): void {
    this.#closed = true
    for (const { request, answer } of this.#pending) this.#options.host.forget(request, answer)
    this.#pending.clear()
    this.#confirmed.clear()
    this.#socket.destroy()
  }

  resume(): void {
    this.#takeLines()
  }

  answerRead(): boolean {
    const [next] = this.#confirmed
    if (next === undefined || this.#isFull()) return false
    const [pending, answer] = next
    this.#finish(pending, answer())
    return true
  }

  /** Times out overdue requests. Their outcome is unknown. */
  timeOutOverdue(nowMs: number): void {
    for (const pending of this.#pending) {
      if (pending.deadlineMs > nowMs) break
      if (this.#confirmed.has(pending)) continue
      this.#options.host.forget(pending.request, pending.answer)
      this.#finish(pending, formatSentence('unknown', 'no answer in time'))
      // The write may still take effect, so its sequence number must not be used again.
      this.#writer = newSession()
    }
  }

  #feed(chunk: Buffer): void {
    if (this.#broken) return
    try {
      for (const line of this.#decoder.feed(chunk)) this.#lines.push(line)
    } catch (error) {
      if (!(error instanceof LineError)) throw error
      this.#write('', formatSentence('error', error.message))
      this.#broken = true
      this.#ending = true
    }
    this.#takeLines()
  }

  #takeLines(): void {
    if (this.#confirmed.size > 0) waitForTurn(this)
    while (this.#nextLine < this.#lines.length && !this.#mustWait()) {
      const line = this.#lines[this.#nextLine] as string
      this.#nextLine += 1
      if (line !== '') this.#take(line)
    }
    if (this.#closed) return
    if (this.#nextLine === this.#lines.length) {
      this.#lines = []
      this.#nextLine = 0
      if (!this.#ending) this.#socket.resume()
      else if (this.#pending.size === 0 && this.#answers.length === 0) this.#socket.destroySoon()
    } else {
      this.#socket.pause()
    }
  }

  #mustWait(): boolean {
    return (
      this.#closed ||
      this.#inOrder ||
      this.#options.isPaused() ||
      this.#pendingWeight >= maxPending ||
      this.#isFull()
    )
  }

  #isFull(): boolean {
    return this.#answersLength + this.#socket.writableLength > maxUnreadBytes
  }

  #take(line: string): void {
    const prefix = line.startsWith('@') ? `${line.split(' ', 1)[0]} ` : ''
    let request: LineRequest
    try {
      request = this.#options.parser.parse(line)
    } catch (error) {
      if (!(error instanceof LineError)) throw error
      this.#write(prefix, formatSentence('error', error.message))
      return
    }
    const { action, name: requestId } = request
    if (action.kind === 'propose') this.#propose(action, requestId, prefix)
    else this.#write(prefix, this.#answerHere(action))
  }

  #propose(
    action: Extract<Action, { kind: 'propose' }>,
    requestId: RequestId | undefined,
    prefix: string,
  ): void {
    const { host, answerTimeoutMs, guard } = this.#options
    const { question } = action
    const session = action.effect === 'read' ? this.#reader : this.#writer
    const pending: Pending = {
      request: requestId ?? nextRequestId(session),
      prefix,
      weight: weights[action.effect],
      deadlineMs: performance.now() + answerTimeoutMs,
      answer: (outcome) => {
        if (requestId === undefined && isSessionExpired(outcome))
          this.#proposeInNewSession(pending, action)
        else if (question && outcome.kind === 'done') {
          this.#confirmed.set(pending, () => action.answer(host.application.query(question)))
          waitForTurn(this)
        } else this.#finish(pending, this.#outcomeLine(outcome, action))
      },
    }
    this.#pending.add(pending)
    this.#pendingWeight += pending.weight
    this.#inOrder = requestId === undefined
    const propose = () => {
      if (this.#pending.has(pending)) host.propose(action.command, pending.request, pending.answer)
    }
    const refuse = ({ message }: Error) => {
      const reason = withoutEtcdPrefix(message)
      if (this.#pending.has(pending)) pending.answer({ kind: 'refused', reason, leader: undefined })
    }
    // Without a leader, the protocol refuses the line at once.
    const comparing =
      host.status.leader === undefined ? undefined : guard?.untilCompared(corruptFailure)
    if (comparing) comparing.then(() => guard?.demandNoDifference()).then(propose, refuse)
    else propose()
  }

  /**
   * Proposes a line again in a new session, after the old one expired while the connection was idle.
   * This is safe: the line was proposed only once, and was refused.
   */
  #proposeInNewSession(pending: Pending, { command }: Extract<Action, { kind: 'propose' }>): void {
    this.#writer = newSession()
    pending.request = nextRequestId(this.#writer)
    // This may be called from inside a step of the node, which must end first.
    setImmediate(() => {
      if (this.#pending.has(pending)) {
        this.#options.host.propose(command, pending.request, pending.answer)
      }
    })
  }

  #finish(pending: Pending, answer: string): void {
    this.#pending.delete(pending)
    this.#confirmed.delete(pending)
    this.#pendingWeight -= pending.weight
    if (pending.prefix === '') this.#inOrder = false
    this.#write(pending.prefix, answer)
  }

  #outcomeLine(outcome: Outcome, action: Extract<Action, { kind: 'propose' }>): string {
    switch (outcome.kind) {
      case 'done':
        return action.answer(outcome.result)
      case 'refused': {
        const { reason, leader } = outcome
        const port = leader === undefined ? undefined : this.#options.transport.clientPortOf(leader)
        return formatLine([
          'refused',
          reason.replaceAll(' ', '-'),
          ...(leader === undefined ? [] : [`node=${leader}`]),
          ...(port === undefined ? [] : [`port=${port}`]),
        ])
      }
    }
  }

  #answerHere(action: Exclude<Action, { kind: 'propose' }>): string {
    const { protocol, host, transport } = this.#options
    switch (action.kind) {
      case 'status':
        return formatLine(['ok', ...statusWords(protocol, host, transport)])
      case 'block': {
        const chain = protocol.chainOf?.(host.node) ?? []
        const height = action.height ?? chain.length - 1
        const id = chain[height]
        return formatLine(id === undefined ? ['none'] : ['ok', id, String(height)])
      }
      case 'cut':
      case 'heal':
        if (!host.peers.includes(action.peer)) {
          return formatSentence('error', `node ${action.peer} is not a peer`)
        }
        transport[action.kind](action.peer)
        return formatLine(['ok'])
    }
  }

  /** Answers with one line, together with the others of this turn of the event loop. */
  #write(prefix: string, answer: string): void {
    if (this.#closed) return
    if (this.#answers.length === 0) setImmediate(() => this.#flush())
    this.#answers.push(prefix + answer)
    this.#answersLength += prefix.length + answer.length
  }

  #flush(): void {
    if (this.#closed) return
    let chunk = ''
    for (const answer of this.#answers) {
      chunk += answer
      if (chunk.length < pieceLength) continue
      this.#socket.write(chunk)
      chunk = ''
    }
    this.#socket.write(chunk)
    this.#answers = []
    this.#answersLength = 0
    this.#takeLines()
  }
}

function isSessionExpired(outcome: Outcome): boolean {
  return outcome.kind === 'refused' && outcome.reason === sessionExpired
}

interface ClientSession {
  readonly client: number
  used: number
}

/** A new session. Its client id is random, so a collision is very unlikely. */
function newSession(): ClientSession {
  return { client: randomInt(2 ** 48 - 1), used: 0 }
}

function nextRequestId(session: ClientSession): RequestId {
  session.used += 1
  return { client: session.client, sequence: session.used }
}

/**
 * The status of a node, as `name=value`: first from the host, then those fields of its state that are
 * single values.
 */
function statusWords(protocol: Protocol, host: ProcessHost, transport: Transport): string[] {
  const { node } = host
  const { recorded, durable } = host.positions
  const status: [string, string][] = [
    ['node', String(host.self)],
    ['protocol', protocol.name],
    ['role', protocol.roleOf(node)],
    ['recorded', String(recorded)],
    ['durable', String(durable)],
    ['connected', transport.connected().join(',')],
    ['dropped', String(transport.dropped)],
  ]
  const fields = node as unknown as FieldObject
  for (const field of protocol.node.state.names) {
    const value = fields[field]
    const isOne = value === null || ['number', 'string', 'boolean', 'bigint'].includes(typeof value)
    if (isOne && !status.some(([taken]) => taken === field)) status.push([field, String(value)])
  }
  return status.map(([field, value]) => `${field}=${value}`)
}
