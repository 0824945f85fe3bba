import { once } from 'node:events'
import https from 'node:https'
import net from 'node:net'
import tls from 'node:tls'
import { WebSocket, WebSocketServer } from 'ws'
import { closedPort, host, listen, outcomeOf, record, textOf, withServer } from '../recording.mjs'

const events = ['connect', 'secureConnect', 'timeout', 'end', 'finish', 'error', 'close']

/** A private key, and a certificate for 127.0.0.1 that it has signed. They are missing without OpenSSL. */
const pem = process.env.CORPUS_PEM
const identity = { key: pem, cert: pem, ca: pem }
const echo = (request, response) => request.pipe(response)

export const deterministic = pem ? { ...streamCases(), ...httpsCases() } : {}

function streamCases() {
  const withConnection = (options, act) => async (log) => {
    const listener = tls.createServer({ ...identity, ...options })
    const accepted = once(listener, 'connection')
    const client = tls.connect({ host, port: await listen(listener), ...identity })
    const closed = record(log.client, client, events)
    const [server] = await once(listener, 'secureConnection')
    const [plain] = await accepted
    await Promise.all([record(log.server, server, events), closed, act(log, client, server, plain)])
    listener.close()
  }
  const exchange = async (log, client, server) => {
    const text = 'large'.repeat(200_000)
    server.pipe(server)
    log.server(`${server.getProtocol()} ${server.authorized} ${server.remoteAddress}`)
    log.client((await textOf(client.end(text))) === text)
  }
  return {
    'TLS 1.3 with a certificate on each side': withConnection({ requestCert: true }, exchange),
    'TLS 1.2': withConnection({ maxVersion: 'TLSv1.2' }, exchange),
    'TLS: an idle timeout, and a reset': withConnection({}, async (_, client, server, plain) => {
      server.write('!')
      await once(client, 'data')
      await once(client.setTimeout(20), 'timeout')
      plain.resetAndDestroy()
    }),
    async 'TLS: a refused connection'(log) {
      await record(log.client, tls.connect({ host, port: await closedPort() }), events)
    },
    async 'TLS: a handshake that times out'(log) {
      const listener = tls.createServer({ ...identity, handshakeTimeout: 20 })
      const client = net.connect(await listen(listener), host)
      const [error, server] = await once(listener, 'tlsClientError')
      log.server(error.code)
      server.destroy()
      await record(log.client, client.resume(), ['end', 'close'])
      listener.close()
    },
  }
}

function httpsCases() {
  return {
    'https with keep-alive': (log) =>
      withServer(https.createServer(identity, echo), async (port) => {
        const agent = new https.Agent({ keepAlive: true, ca: identity.ca })
        for (const body of ['one', 'two']) {
          const request = https.request({ host, port, agent, method: 'POST' }).end(body)
          const [response] = await once(request, 'response')
          log.client(`${await textOf(response)}, reused: ${request.reusedSocket}`)
        }
      }),
    'fetch rejects a certificate that it does not trust': (log) =>
      withServer(https.createServer(identity, echo), async (port) => {
        log.client(await outcomeOf(fetch(`https://${host}:${port}`)))
      }),
    wss: (log) =>
      withServer(https.createServer(identity), async (port, server) => {
        new WebSocketServer({ server }).on('connection', (socket) => socket.close(4001))
        const [code] = await once(new WebSocket(`wss://${host}:${port}`, identity), 'close')
        log.client(code)
      }),
  }
}
