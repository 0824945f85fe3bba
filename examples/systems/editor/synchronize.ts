// Both ends of a connection run this. Each says what it has, gets what it lacks, and then gets every further update.
import type { WebSocket } from 'ws'
import { applyUpdate, type Doc, encodeStateAsUpdate, encodeStateVector } from 'yjs'

const kinds = { stateVector: 0, update: 1 }
const pingIntervalMs = 5_000

export function synchronize(document: Doc, socket: WebSocket): void {
  const send = (kind: number, body: Uint8Array) =>
    socket.send(Buffer.concat([Uint8Array.of(kind), body]))
  const forward = (update: Uint8Array, origin: unknown) => {
    if (origin !== socket) send(kinds.update, update)
  }
  document.on('update', forward)
  socket.on('message', (message: Buffer) => {
    const body = message.subarray(1)
    if (message[0] === kinds.update) applyUpdate(document, body, socket)
    else send(kinds.update, encodeStateAsUpdate(document, body))
  })
  send(kinds.stateVector, encodeStateVector(document))

  // After a power loss of the other end, an idle connection would seem open for ever.
  let hasAnswered = true
  socket.on('pong', () => {
    hasAnswered = true
  })
  const pings = setInterval(() => {
    if (!hasAnswered) return socket.terminate()
    hasAnswered = false
    socket.ping()
  }, pingIntervalMs)

  socket.on('close', () => {
    clearInterval(pings)
    document.off('update', forward)
  })
}
