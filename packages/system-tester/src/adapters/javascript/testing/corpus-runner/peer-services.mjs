import http from 'node:http'
import http2 from 'node:http2'
import net from 'node:net'

const ignoreErrors = (socket) => socket.on('error', () => {})

/** The servers that the second process can run. Each TCP server writes `!` when it has accepted a connection. */
export const peerServices = {
  echo: () => net.createServer((socket) => ignoreErrors(socket).pipe(socket).write('!')),
  neverReads: () =>
    net.createServer({ pauseOnConnect: true }, (socket) => ignoreErrors(socket).write('!')),
  unfinishedResponse: () => http.createServer((_, response) => response.write('!')),
  unfinishedHttp2Response: () => http2.createServer((_, response) => response.write('\0')),
}
