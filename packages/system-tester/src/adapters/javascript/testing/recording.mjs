// What the cases of the corpus have in common. Each socket has a log of its own, since the order of events on two sockets
// depends on timing.

import { once } from 'node:events'
import net from 'node:net'

export const host = '127.0.0.1'
const socketEvents = ['connect', 'ready', 'timeout', 'end', 'finish', 'error', 'close']

/** Ports differ between runs. */
export function describe(value) {
  if (!(value instanceof Error)) return String(value)
  const cause = value.cause instanceof Error ? ` (${describe(value.cause)})` : ''
  return `${value.code ?? value.name}: ${value.message.replace(/:\d+/g, ':PORT')}${cause}`
}

/** Unlike `once`, it does not reject at an `error` event. */
export function event(emitter, name) {
  return new Promise((resolve) => emitter.once(name, resolve))
}

/** Logs the events of an emitter, and resolves at its `close`. */
export function record(log, emitter, names = socketEvents) {
  for (const name of names) {
    emitter.on(name, (value) => {
      const isShown = value instanceof Error || typeof value === 'boolean'
      log(isShown ? `${name} ${describe(value)}` : name)
    })
  }
  return event(emitter, 'close')
}

/** Resolves to all that a stream has read when it closes. */
export async function textOf(stream) {
  let text = ''
  stream.on('data', (data) => {
    text += data
  })
  await event(stream, 'close')
  return text
}

/** Resolves to what a stream has read, as soon as that ends with the suffix. A read may end at any byte. */
export function textUntil(stream, suffix) {
  let text = ''
  return new Promise((resolve) => {
    stream.setEncoding('utf8').on('data', (data) => {
      text += data
      if (text.endsWith(suffix)) resolve(text)
    })
  })
}

export async function listen(server) {
  await once(server.listen(0, host), 'listening')
  return server.address().port
}

export async function closedPort() {
  const server = net.createServer()
  const port = await listen(server)
  await once(server.close(), 'close')
  return port
}

/** A connection whose events are logged. `closed` resolves when both ends have closed. */
export async function pair(log, serverOptions = {}, clientOptions = {}) {
  const listener = net.createServer(serverOptions)
  const client = net.connect({ host, port: await listen(listener), ...clientOptions })
  const clientClosed = record(log.client, client)
  const [[server]] = await Promise.all([once(listener, 'connection'), once(client, 'connect')])
  const closed = Promise.all([clientClosed, record(log.server, server)])
  listener.close()
  return { client, server, closed }
}

/** Runs `use` with the port of a server, which it closes afterwards. */
export async function withServer(server, use) {
  try {
    await use(await listen(server), server)
  } finally {
    server.closeAllConnections()
    await once(server.close(), 'close')
  }
}

export async function outcomeOf(promise) {
  return describe(await promise.catch((error) => error))
}

/** The code of the error that a function throws or rejects with. */
export async function errorCodeOf(action) {
  try {
    await action()
    return 'no error'
  } catch (error) {
    return error.code ?? error.name
  }
}

/** Logs the events with which a process ends. */
export function recordExit(log) {
  for (const name of ['beforeExit', 'exit'])
    process.on(name, (code) => log(`${name} ${code}, exitCode ${process.exitCode}`))
}

/** Keeps the process alive until the returned function is called. */
export function keepAlive() {
  const timer = setInterval(() => {}, 3_600_000)
  return () => clearInterval(timer)
}
