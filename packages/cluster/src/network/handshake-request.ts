import type { Address } from './address.ts'
import { FrameDecoder } from './frame-decoder.ts'
import { writeFrame } from './frame-writer.ts'
import {
  decodeHandshake,
  encodeHandshake,
  type HandshakeMessage,
  maxHandshakeBytes,
  receivedRefusal,
} from './handshake.ts'
import { decodeIntroduction, type Introduction } from './introduction.ts'
import type { PeerRefusal } from './peer-refusal.ts'
import { dialPeer, type NodeTls } from './tls.ts'

type Reply =
  | (HandshakeMessage & { kind: 'welcome' } & Introduction)
  | (HandshakeMessage & { kind: 'joined' })
  | { kind: 'refused'; refusal: PeerRefusal; hasKind: boolean }
  | { kind: 'unanswered'; reason: string }

/** Sends one handshake message to a peer port, and closes the connection after the reply. */
export function sendHandshake(
  address: Address,
  tls: NodeTls | undefined,
  handshake: HandshakeMessage,
  timeoutMs: number,
  {
    connectTimeoutMs = timeoutMs,
    signal,
  }: { connectTimeoutMs?: number; signal?: AbortSignal } = {},
): Promise<Reply> {
  return new Promise((resolve) => {
    let reason =
      'no member answers there; check the address, and that both nodes use TLS with the same authority, or neither'
    let refusal: PeerRefusal | undefined
    let hasKind = false
    const socket = dialPeer(address, tls, () => writeFrame(socket, encodeHandshake(handshake)))
    const giveUp = () => socket.destroy()
    const deadline = setTimeout(giveUp, timeoutMs)
    signal?.addEventListener('abort', giveUp)
    // This process may have been paused, so let it see first whether the connection was made.
    const giveUpConnecting = () => setImmediate(() => socket.connecting && socket.destroy())
    const connectDeadline = setTimeout(giveUpConnecting, connectTimeoutMs)
    const decoder = new FrameDecoder(maxHandshakeBytes)
    socket.on('data', (chunk) => {
      try {
        decoder.feed(chunk as Buffer, (frame) => {
          const reply = decodeHandshake(frame)
          hasKind = reply.kind === 'refusedAs'
          if (refusal) refusal = receivedRefusal(refusal.message, reply)
          else if (reply.kind === 'welcome')
            resolve({ ...reply, ...decodeIntroduction(reply.version, reply.introduction) })
          else if (reply.kind === 'joined') resolve(reply)
          else if (reply.kind === 'refused') {
            // Its kind follows.
            refusal = receivedRefusal(reply.reason)
            return
          }
          socket.destroy()
        })
      } catch {
        socket.destroy()
      }
    })
    socket.on('error', (error) => {
      reason = error.message
    })
    socket.on('close', () => {
      signal?.removeEventListener('abort', giveUp)
      clearTimeout(deadline)
      clearTimeout(connectDeadline)
      resolve(refusal ? { kind: 'refused', refusal, hasKind } : { kind: 'unanswered', reason })
    })
  })
}
