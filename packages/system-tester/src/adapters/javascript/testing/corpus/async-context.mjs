import { AsyncLocalStorage } from 'node:async_hooks'
import { randomBytes } from 'node:crypto'
import { lookup } from 'node:dns'
import { stat } from 'node:fs'
import http from 'node:http'
import net from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { gzip } from 'node:zlib'
import { host, listen, withServer } from '../recording.mjs'

const storage = new AsyncLocalStorage()

/** Starts an operation within a context, and resolves to the context of its callback. */
function contextAfter(start) {
  return new Promise((resolve) => {
    storage.run('kept', start, () => resolve(storage.getStore() ?? 'lost'))
  })
}

const ofSocketEvent = (name) => async () => {
  const server = net.createServer((socket) => socket.end('!'))
  const port = await listen(server)
  const context = await contextAfter((done) => net.connect(port, host).on(name, done).resume())
  server.close()
  return context
}

const ofRequest = (send) => (log) =>
  withServer(
    http.createServer((_, response) => response.end()),
    async (port) => log.client(await contextAfter((done) => send(`http://${host}:${port}`, done))),
  )

export const deterministic = {
  setTimeout: () => contextAfter((done) => setTimeout(() => done(), 1)),
  setImmediate: () => contextAfter((done) => setImmediate(() => done())),
  setInterval: () =>
    contextAfter((done) => {
      const timer = setInterval(() => done(clearInterval(timer)), 1)
    }),
  'an awaited timer': () => contextAfter((done) => sleep(1).then(done)),
  'a file operation': () => contextAfter((done) => stat('.', done)),
  zlib: () => contextAfter((done) => gzip('text', done)),
  randomBytes: () => contextAfter((done) => randomBytes(1, done)),
  'dns.lookup': () => contextAfter((done) => lookup('localhost', done)),
  "a socket's connect": ofSocketEvent('connect'),
  "a socket's data": ofSocketEvent('data'),
  "a socket's close": ofSocketEvent('close'),
  'http.get': ofRequest((url, done) => http.get(url, (reply) => reply.resume().on('end', done))),
  fetch: ofRequest((url, done) => fetch(url).then(done)),
}
