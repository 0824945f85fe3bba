import { once } from 'node:events'
import http from 'node:http'
import { WebSocket as PackageWebSocket, WebSocketServer } from 'ws'
import { closedPort, host, withServer } from '../recording.mjs'

/** Logs through the browser's interface, which both clients have, and resolves at the close. */
function recordWebSocket(log, socket) {
  socket.addEventListener('open', () => log('open'))
  socket.addEventListener('message', ({ data }) => log(`message of ${data.length}`))
  socket.addEventListener('error', () => log('error'))
  return new Promise((resolve) => {
    socket.addEventListener('close', ({ code, reason, wasClean }) => {
      resolve(log(`close ${code} '${reason}' ${wasClean}`))
    })
  })
}

function casesFor(name, Client) {
  const withConnection = (act) => (log) =>
    withServer(http.createServer(), async (port, httpServer) => {
      const listener = new WebSocketServer({ server: httpServer })
      const client = new Client(`ws://${host}:${port}`)
      const closed = recordWebSocket(log.client, client)
      const [[server]] = await Promise.all([once(listener, 'connection'), once(client, 'open')])
      act(client, server)
      await Promise.all([closed, recordWebSocket(log.server, server)])
    })
  return {
    [`${name}: messages, and a close by the client`]: withConnection((client, server) => {
      server.on('message', (data) => server.send(`${data}!`))
      client.addEventListener('message', () => client.close(4000, 'done'))
      client.send('large'.repeat(100_000))
    }),
    [`${name}: a ping, and a close by the server`]: withConnection((_, server) => {
      server.on('pong', () => server.close(1001)).ping()
    }),
    [`${name}: a lost connection`]: withConnection((_, server) => server.terminate()),
    async [`${name}: a refused connection`](log) {
      await once(new Client(`ws://${host}:${await closedPort()}`), 'error')
      log.client('error')
    },
  }
}

export const deterministic = {
  ...casesFor('ws', PackageWebSocket),
  ...(globalThis.WebSocket && casesFor('WebSocket', globalThis.WebSocket)),
}
