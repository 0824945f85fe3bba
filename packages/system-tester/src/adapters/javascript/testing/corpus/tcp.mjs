import { createHash } from 'node:crypto'
import dns from 'node:dns'
import { once } from 'node:events'
import net from 'node:net'
import {
  closedPort,
  describe,
  event,
  host,
  listen,
  pair,
  record,
  textOf,
  textUntil,
} from '../recording.mjs'

/** Writes until the buffers of both ends are full, however large they are. */
async function fill(socket, done) {
  const chunk = Buffer.alloc(1 << 20)
  do {
    await new Promise(setImmediate)
    socket.write(chunk, (error) => error && done(error))
  } while (socket.writableLength < 32 << 20)
}

export const deterministic = {
  async 'a request, a reply and an orderly close'(log) {
    const { client, server, closed } = await pair(log)
    void textUntil(server, 'llo').then((text) => server.end(`${text} too`))
    client.write('héllo', () => log.client('written'))
    log.client(await textOf(client))
    await closed
    log.client(`read ${client.bytesRead}, wrote ${client.bytesWritten}`)
    log.server(`read ${server.bytesRead}, wrote ${server.bytesWritten}`)
  },

  async 'writes in every encoding, before the connection is made'(log) {
    const listener = net.createServer()
    const client = net.connect(await listen(listener), host)
    const closed = record(log.client, client)
    log.client(`${client.readyState} ${client.pending}`)
    const writeAll = () => {
      for (const encoding of ['utf8', 'latin1', 'ascii', 'utf16le', 'hex', 'base64']) {
        client.write('c3a9éé', encoding)
      }
      client.write(new Uint8Array([1, 2, 3]).subarray(1))
      client.write('')
    }
    writeAll()
    client.once('ready', () => {
      writeAll()
      client.end()
    })
    const [server] = await once(listener, 'connection')
    log.server(await textOf(server.setEncoding('hex')))
    await Promise.all([closed, once(listener.close(), 'close')])
  },

  async addresses(log) {
    const { client, server, closed } = await pair(log)
    log.client(`${client.localAddress} ${client.localFamily} ${client.remoteAddress}`)
    log.server([Object.keys(server.address()), server.remoteAddress, server.remoteFamily])
    log.server(client.localPort === server.remotePort && client.remotePort === server.localPort)
    client.end().resume()
    server.resume()
    await closed
    log.client(JSON.stringify(await dns.promises.lookup('localhost', 4)))
  },

  async 'half-close'(log) {
    const { client, server, closed } = await pair(log, { allowHalfOpen: true })
    client.end('question')
    await once(server.resume(), 'end')
    log.server(server.readyState)
    server.end('answer')
    log.client(await textOf(client))
    await closed
  },

  async 'a write after the peer has ended'(log) {
    const { client, server, closed } = await pair(log)
    server.end().resume()
    await once(client.resume(), 'finish')
    client.write('late', (error) => log.client(describe(error)))
    await closed
  },

  async 'writes to a peer that has closed'(log) {
    const { client, server, closed } = await pair(log, {}, { allowHalfOpen: true })
    server.destroy()
    await once(client.resume(), 'end')
    const timer = setInterval(() => client.write('more'), 2)
    await closed
    clearInterval(timer)
  },

  async 'a refused connection, and another with the same socket'(log) {
    const client = net.connect(await closedPort(), host)

    await record(log.client, client)
    const listener = net.createServer((server) => server.end('welcome'))
    client.connect(await listen(listener), host)
    log.client(await textOf(client))
    listener.close()
  },

  async 'destroy and abort while connecting'(log) {
    const listener = net.createServer((server) => server.on('error', () => {}).resume())
    const port = await listen(listener)
    const destroyed = net.connect(port, host)
    process.nextTick(() => destroyed.destroy())
    await record(log.client, destroyed)
    const controller = new AbortController()
    const aborted = net.connect({ host, port, signal: controller.signal })
    controller.abort()
    await record(log.client, aborted)
    listener.close()
  },

  async 'close comes after ticks and immediates'(log) {
    const { client, server, closed } = await pair(log)
    server.resume().write('!')
    client.once('data', () => {
      client.destroy()
      setImmediate(() => log.client('immediate'))
      process.nextTick(() => log.client('tick'))
    })
    await closed
  },

  async destroySoon(log) {
    const { client, server, closed } = await pair(log)
    client.write('last words')
    client.destroySoon()
    log.server(await textOf(server))
    await closed
  },

  async resetAndDestroy(log) {
    const { client, server, closed } = await pair(log)
    server.resume()
    client.resetAndDestroy()
    await closed
  },

  async 'close with unread data'(log) {
    const { client, server, closed } = await pair(log, { pauseOnConnect: true })
    client.resume().write('unread', () => setTimeout(() => server.destroy(), 50))
    await closed
  },

  async 'backpressure holds a writer until the peer reads'(log) {
    const { client, server, closed } = await pair(log, { pauseOnConnect: true })
    const sent = Buffer.alloc(24 << 20, 'a pattern of 23 letters')
    let isReading = false
    log.client(client.write(sent, () => log.client(`written, peer reads: ${isReading}`)))
    client.end().resume()
    await new Promise((resolve) => setTimeout(resolve, 20))
    isReading = true
    const hash = createHash('sha1')
    let longest = 0
    server.resume().on('data', (data) => {
      hash.update(data)
      longest = Math.max(longest, data.length)
    })
    await closed
    log.server(`${hash.digest('hex')}, at most 64 KiB per read: ${longest <= 65_536}`)
  },

  async 'a reset fails a write that waits'(log) {
    const { client, server, closed } = await pair(log, { pauseOnConnect: true })
    const codes = new Set()
    await fill(client, (error) => codes.add(error.code))
    server.resetAndDestroy()
    await closed
    log.client([...codes])
  },

  async 'an idle timeout does not close the socket'(log) {
    const { client, server, closed } = await pair(log)
    client.setTimeout(5).setTimeout(0)
    await once(server.setTimeout(20), 'timeout')
    server.setTimeout(0).end('still here')
    server.resume()
    log.client(await textOf(client))
    await closed
    try {
      new net.Socket().setTimeout(-1)
    } catch (error) {
      log.client(describe(error))
    }
  },

  async onread(log) {
    const buffer = Buffer.alloc(4)
    let text = ''
    const callback = (length) => {
      text += buffer.toString('utf8', 0, length)
    }
    const { server, closed } = await pair(log, {}, { onread: { buffer, callback } })
    server.end('ten letters').resume()
    await closed
    log.client(text)
  },

  async 'a port in use, and its release'(log) {
    const [first, second] = [net.createServer(), net.createServer()]
    const port = await listen(first)
    log.server(describe(await event(second.listen(port, host), 'error')))
    await once(first.close(), 'close')
    log.server(`${first.listening} ${JSON.stringify(first.address())}`)
    log.server(describe(await new Promise((resolve) => first.close(resolve))))
  },

  async 'maxConnections, and a close that waits for connections'(log) {
    const listener = net.createServer((server) => server.resume())
    listener.maxConnections = 1
    const closed = record(log.server, listener, ['listening', 'connection', 'drop', 'close'])
    const port = await listen(listener)
    const first = net.connect(port, host).setNoDelay().setKeepAlive(true, 1000)
    await once(listener, 'connection')
    await record(log.client, net.connect(port, host).resume())
    listener.close().getConnections((_, count) => log.server(count))
    first.end().resume()
    await closed
  },
}
