import { randomBytes } from 'node:crypto'
import type { Socket } from 'node:net'
import type { NodeId } from '@quorate/protocol-api'
import { FrameDecoder } from './frame-decoder.ts'
import { writeFrame } from './frame-writer.ts'
import {
  challengeBytes,
  clusterRefusal,
  decodeHandshake,
  encodeHandshake,
  type HandshakeMessage,
  type Hello,
  handshakeTimeoutMs,
  introductionFor,
  introductionRefusal,
  isProven,
  joinTimeoutMs,
  type LocalNode,
  type Meeting,
  magic,
  maxHandshakeBytes,
  type PeerAuthorizer,
  prove,
  refusalOf,
  version,
} from './handshake.ts'
import { decodeIntroduction } from './introduction.ts'
import { PeerRefusal } from './peer-refusal.ts'

export interface IncomingConnectionOptions {
  readonly party: LocalNode
  readonly gate: PeerAuthorizer | undefined
  readonly maxFrameBytes: number
  /** The keep-alive interval. */
  readonly keepAliveMs: number
  /** Why this peer is refused now; undefined if it is not. */
  refuses(hello: Hello): string | undefined
  /** Rejects if this connection may not join the cluster. */
  checkJoin?(): Promise<void>
  /** Called once the peer is authenticated. Its messages follow. */
  opened(connection: IncomingConnection, hello: Hello): void
  /** Receives one message. It throws if the bytes are malformed. */
  receive(peer: NodeId, frame: Uint8Array): void
  /** Called when the peer was disconnected because it sent an invalid frame or message. */
  misbehaved(peer: NodeId, error: Error): void
  closed(connection: IncomingConnection): void
}

const longChunkBytes = 8 << 10
const sliceMs = 5

/** A connection that a peer has opened, for its messages to this node. */
export class IncomingConnection {
  readonly #options: IncomingConnectionOptions
  readonly #socket: Socket
  readonly #decoder = new FrameDecoder(maxHandshakeBytes)
  readonly #challenge = randomBytes(challengeBytes)
  #hello: Hello | undefined
  #isOpen = false
  #isPaused = false
  /** The time spent on large chunks since this connection last yielded to the event loop. */
  #busyMs = 0
  /** Ends the connection if the handshake takes too long, even if the peer keeps sending. */
  #deadline: NodeJS.Timeout
  #alive: NodeJS.Timeout | undefined

  constructor(socket: Socket, options: IncomingConnectionOptions) {
    this.#socket = socket
    this.#options = options
    this.#deadline = setTimeout(() => this.close(), handshakeTimeoutMs)
    socket.on('data', (chunk) => this.#take(chunk as Buffer))
    socket.on('error', () => {})
    socket.on('close', () => {
      clearTimeout(this.#deadline)
      clearInterval(this.#alive)
      options.closed(this)
    })
  }

  /** The peer, once it is authenticated. */
  get peer(): NodeId | undefined {
    return this.#isOpen ? this.#hello?.from : undefined
  }

  pause(): void {
    this.#isPaused = true
    this.#socket.pause()
  }

  resume(): void {
    this.#isPaused = false
    this.#socket.resume()
  }

  close(): void {
    this.#decoder.stop()
    this.#socket.destroy()
  }

  /**
   * Node.js reads up to 2 MB of a socket in one turn. A node that is catching up yields periodically, so
   * that it stays responsive.
   */
  #take(chunk: Uint8Array): void {
    if (chunk.length < longChunkBytes) return this.#feed(chunk)
    const startMs = performance.now()
    this.#feed(chunk)
    this.#busyMs += performance.now() - startMs
    if (this.#busyMs < sliceMs) return
    this.#busyMs = 0
    this.#socket.pause()
    setImmediate(() => this.#isPaused || this.#socket.resume())
  }

  #feed(chunk: Uint8Array): void {
    try {
      this.#decoder.feed(chunk, (frame) => {
        if (this.#isOpen) this.#options.receive((this.#hello as Hello).from, frame)
        else this.#onHandshake(frame)
      })
    } catch (error) {
      const { peer } = this
      this.close()
      if (peer !== undefined) this.#options.misbehaved(peer, error as Error)
    }
  }

  /**
   * Handles one handshake message.
   * @throws if the connection cannot be used
   */
  #onHandshake(frame: Uint8Array): void {
    const { party, gate } = this.#options
    const handshake = decodeHandshake(frame)
    if (this.#hello === undefined) {
      if (handshake.kind === 'join' || handshake.kind === 'joinAsListed')
        return void this.#join(handshake)
      if (handshake.kind !== 'hello') throw new Error(`'${handshake.kind}' before 'hello'`)
      return this.#onHello(handshake)
    }
    const hello = this.#hello
    if (handshake.kind !== 'proof') throw new Error(`'${handshake.kind}' instead of 'proof'`)
    if (!isProven(party.keys, hello.from, 'proof', hello, this.#challenge, handshake.proof)) {
      return this.#refuse(
        new PeerRefusal('other', `you cannot prove that you are node ${hello.from}`),
      )
    }
    const meeting = this.#meetingWith(hello)
    const refusal =
      introductionRefusal(meeting, decodeIntroduction(meeting.version, handshake.introduction)) ??
      refusalOf(hello, party, gate !== undefined)
    if (refusal !== undefined) return this.#refuse(refusal)
    this.#isOpen = true
    this.#decoder.maxBytes = this.#options.maxFrameBytes
    clearTimeout(this.#deadline)
    const alive = encodeHandshake({ kind: 'alive' })
    this.#alive = setInterval(() => writeFrame(this.#socket, alive), this.#options.keepAliveMs)
    this.#options.opened(this, hello)
  }

  #onHello(hello: Hello): void {
    const { party, gate } = this.#options
    if (hello.magic === magic) gate?.dialled?.(hello.cluster, hello.from)
    const isUnknown = gate?.standingOf?.(hello.from) === 'unknown'
    // One end may be an emptied member, whose flags have an outdated node number or lack a restored cluster's name.
    // Only the identities can tell it so. These two mismatches are therefore refused after the proof.
    const mayBeOutdated = isUnknown || gate?.standingOf?.(hello.to) === 'former member'
    const to = mayBeOutdated ? party.self : hello.to
    const mayLackName = gate?.isRestored || gate?.mayBelongTo?.(hello.cluster, hello.from)
    const cluster = mayLackName ? party.cluster : hello.cluster
    const refusal = refusalOf({ ...hello, to, cluster }, party, gate !== undefined)
    if (refusal !== undefined) return this.#refuse(refusal)
    const reason = this.#options.refuses(hello)
    if (reason !== undefined) return this.#refuse(new PeerRefusal('other', reason))
    this.#hello = hello
    const meeting = this.#meetingWith(hello)
    writeFrame(
      this.#socket,
      encodeHandshake({
        kind: 'welcome',
        version: meeting.version,
        clientPort: party.clientPort,
        challenge: this.#challenge,
        proof: prove(party.keys, 'welcome', hello, this.#challenge),
        introduction: introductionFor(
          meeting,
          isUnknown ? gate?.identityWithoutIds?.() : undefined,
        ),
      }),
    )
  }

  #meetingWith(hello: Hello): Meeting {
    const { party, gate } = this.#options
    const agreed = Math.min(hello.version, version)
    return { party, gate, peer: hello.from, version: agreed, isOutgoing: false }
  }

  async #join(handshake: HandshakeMessage & { kind: 'join' | 'joinAsListed' }): Promise<void> {
    const { party, gate } = this.#options
    const refusal = clusterRefusal({ cluster: party.cluster, ...handshake }, party)
    if (refusal !== undefined || gate === undefined)
      return this.#refuse(
        refusal ?? new PeerRefusal('other', 'the members of this cluster are fixed'),
      )
    this.#decoder.stop()
    clearTimeout(this.#deadline)
    this.#deadline = setTimeout(() => this.close(), joinTimeoutMs)
    try {
      await this.#options.checkJoin?.()
      writeFrame(
        this.#socket,
        encodeHandshake({
          kind: 'joined',
          identity: await gate.join(handshake.request, handshake.kind === 'joinAsListed'),
        }),
      )
      this.#socket.end()
    } catch (error) {
      this.#refuse(
        error instanceof PeerRefusal ? error : new PeerRefusal('other', (error as Error).message),
      )
    }
  }

  #refuse({ kind, message }: PeerRefusal): void {
    this.#decoder.stop()
    writeFrame(this.#socket, encodeHandshake({ kind: 'refused', reason: message }))
    writeFrame(this.#socket, encodeHandshake({ kind: 'refusedAs', refusalKind: kind }))
    this.#socket.end()
  }
}
