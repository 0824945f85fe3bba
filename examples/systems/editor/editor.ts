// The editor's side: a document that works offline, and reconnects.
import { WebSocket } from 'ws'
import { Doc } from 'yjs'
import { synchronize } from './synchronize.ts'

const reconnectMs = 1_000

export function openDocument(url: string): Doc {
  const document = new Doc()
  const connect = () => {
    const socket = new WebSocket(url, { handshakeTimeout: 5_000 })
    socket.on('open', () => synchronize(document, socket))
    socket.on('error', (error) => console.log(`lost the server: ${error.message}`))
    socket.on('close', () => setTimeout(connect, reconnectMs))
  }
  connect()
  return document
}
