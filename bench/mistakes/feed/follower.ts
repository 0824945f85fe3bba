/** Keeps a copy of the primary's feed in memory, and serves reads from that copy. */
import { connect, createServer } from 'node:net'
import { hasMistake } from '../catalog.ts'
import { onMessage, send } from './json-lines.ts'

type Update = { type: 'entry'; text: string } | { type: 'heartbeat' }

const idleTimeoutMs = 3000
const reconnectDelayMs = 500

const texts: string[] = []

follow()
createServer((socket) => {
  socket.on('error', () => socket.destroy())
  onMessage<{ id: number }>(socket, ({ id }) => send(socket, { id, result: texts }))
}).listen(Number(process.env.PORT), '127.0.0.1')

function follow(): void {
  const socket = connect(Number(process.env.PRIMARY_PORT), '127.0.0.1')
  send(socket, { type: 'subscribe', from: texts.length })
  onMessage<Update>(socket, (update) => {
    if (update.type === 'entry') texts.push(update.text)
  })
  if (!hasMistake('no-heartbeat')) socket.setTimeout(idleTimeoutMs, () => socket.destroy())
  socket.on('error', (error) => console.error(`lost the primary: ${error.message}`))
  socket.on(hasMistake('reconnect-on-end') ? 'end' : 'close', () =>
    setTimeout(follow, reconnectDelayMs),
  )
}
