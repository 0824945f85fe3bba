/** Gives each published text the next position in a durable feed, and streams the feed to its subscribers. */
import { createServer, type Socket } from 'node:net'
import { openLog } from '../append-only-log.ts'
import { hasMistake } from '../catalog.ts'
import { createMutex } from '../mutex.ts'
import { onMessage, send } from './json-lines.ts'

type Request = { type: 'publish'; id: number; text: string } | { type: 'subscribe'; from: number }

const heartbeatIntervalMs = 1000

const log = await openLog<string>('feed.log')
const subscribers = new Set<Socket>()
const exclusively = createMutex()
let length = log.recovered.length

createServer((socket) => {
  if (!hasMistake('no-error-listener')) socket.on('error', () => socket.destroy())
  socket.on('close', () => subscribers.delete(socket))
  onMessage<Request>(socket, (request) => {
    if (request.type === 'publish')
      void exclusively(() => publish(socket, request.id, request.text))
    else if (hasMistake('backlog-race')) void subscribe(socket, request.from)
    else void exclusively(() => subscribe(socket, request.from))
  })
}).listen(Number(process.env.PORT), '127.0.0.1')

if (!hasMistake('no-heartbeat'))
  setInterval(() => broadcast({ type: 'heartbeat' }), heartbeatIntervalMs)

function broadcast(message: object): void {
  for (const subscriber of subscribers) send(subscriber, message)
}

async function publish(socket: Socket, id: number, text: string): Promise<void> {
  await log.append(text)
  broadcast({ type: 'entry', text })
  send(socket, { id, result: length++ })
}

async function subscribe(socket: Socket, from: number): Promise<void> {
  const backlog = (await log.read()).slice(from)
  if (socket.destroyed) return
  for (const text of backlog) send(socket, { type: 'entry', text })
  subscribers.add(socket)
}
