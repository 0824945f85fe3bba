// A line server without an 'error' listener on its sockets: one ECONNRESET ends the process.
// It keeps no files, so it lists its faults without kills, in the spelling of 0.6.0.
import net from 'node:net'
import { createInterface } from 'node:readline'
import { defineSystem } from 'quorate/system'

export default defineSystem({
  roles: {
    server: {
      count: 3,
      start({ port }) {
        net.createServer((socket) => socket.on('data', (data) => socket.write(data))).listen(port)
      },
    },
  },
  clients: 1,
  nemeses: ['partition', 'pause'],
  client({ server }) {
    let socket
    let waiting = []
    const connect = () => {
      socket = net.connect(server.port, '127.0.0.1')
      createInterface(socket).on('error', () => {}).on('line', (line) => waiting.shift()?.(line))
      socket.on('error', () => {}).on('close', () => ((socket = undefined), (waiting = [])))
    }
    return {
      ping: () =>
        new Promise((resolve) => {
          if (!socket) connect()
          waiting.push(resolve)
          socket.write('ping\n')
        }),
    }
  },
  requests: () => () => ({ type: 'ping' }),
  readOnly: ['ping'],
  finalRequests: [{ type: 'ping' }],
  model: { initial: 0, step: (state) => [state, 'ping'] },
})
