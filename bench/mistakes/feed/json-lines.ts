/** The feed's framing: one JSON message per line. */
import type { Socket } from 'node:net'
import { hasMistake } from '../catalog.ts'

export function send(socket: Socket, message: object): void {
  socket.write(`${JSON.stringify(message)}\n`)
}

export function onMessage<Message>(socket: Socket, listener: (message: Message) => void): void {
  let partial = ''
  socket.setEncoding('utf8').on('data', (chunk: string) => {
    const lines = (partial + chunk).split('\n')
    if (!hasMistake('partial-line')) partial = lines.pop()!
    for (const line of lines) if (line !== '') listener(JSON.parse(line))
  })
}
