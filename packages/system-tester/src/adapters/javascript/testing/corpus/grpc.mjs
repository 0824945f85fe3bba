import { once } from 'node:events'
import net from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import grpc from '@grpc/grpc-js'
import { echoClient, startEchoServer } from '../grpc-echo.mjs'
import { closedPort, event, host, listen } from '../recording.mjs'

/** A private key, and a certificate for 127.0.0.1 that it has signed. They are missing without OpenSSL. */
const pem = process.env.CORPUS_PEM && Buffer.from(process.env.CORPUS_PEM)
const keepalive = { 'grpc.keepalive_time_ms': 20, 'grpc.keepalive_timeout_ms': 100 }
const shortBackoff = { 'grpc.initial_reconnect_backoff_ms': 20 }

export const deterministic = {
  'unary calls and an error': withEcho({}, async (log, client) => {
    for (const text of ['one', 'fail', 'large'.repeat(80_000)])
      log.client((await outcomeOfCall(client, text)).slice(0, 40))
  }),
  'a stream in both directions': withEcho({}, async (log, client) => {
    const call = client.stream()
    for (const text of ['one', 'two']) {
      call.write(text)
      log.client(await event(call, 'data'))
    }
    log.client(statusText(await event(call.end(), 'status')))
  }),
  'a deadline ends the call on both sides': withEcho({}, async (log, client, { calls }) => {
    let isCancelled = false
    calls.on('cancelled', () => {
      isCancelled = true
    })
    const outcomes = new Set()
    // On a busy machine, a short deadline may pass before the server gets the call.
    for (let timeoutMs = 50; !isCancelled; timeoutMs *= 2)
      outcomes.add(await outcomeOfCall(client, 'wait', { deadline: Date.now() + timeoutMs }))
    log.client([...outcomes])
  }),
  'a client cancels a stream': withEcho({}, async (log, client, { calls }) => {
    const call = client.stream()
    call.write('one')
    await once(call, 'data')
    const ended = [event(call, 'error'), once(calls, 'cancelled')]
    call.cancel()
    log.client(statusText((await Promise.all(ended))[0]))
  }),
  'a connection reaches its maximum age': withEcho(
    { 'grpc.max_connection_age_ms': 300 },
    async (log, client) => {
      await promisify(client.waitForReady).call(client, Infinity)
      const channel = client.getChannel()
      await promisify(channel.watchConnectivityState).call(
        channel,
        grpc.connectivityState.READY,
        Infinity,
      )
      log.client(await outcomeOfCall(client, 'again'))
    },
  ),
  async 'a call waits until the server is ready'(log) {
    const port = await closedPort()
    const client = echoClient(`${host}:${port}`, shortBackoff)
    log.client(await outcomeOfCall(client, 'early'))
    const outcome = outcomeOfCall(client, 'patient', new grpc.Metadata({ waitForReady: true }))
    await sleep(50)
    const { server } = await startEchoServer(`${host}:${port}`)
    log.client(await outcome)
    client.close()
    server.forceShutdown()
  },
  async 'a keepalive ping gets no answer'(log) {
    // The empty SETTINGS frame makes the channel ready.
    const settings = Buffer.from('000000040000000000', 'hex')
    const silent = net.createServer((socket) =>
      socket
        .on('error', () => {})
        .resume()
        .write(settings),
    )
    const client = echoClient(`${host}:${await listen(silent)}`, keepalive)
    log.client(await outcomeOfCall(client, 'one'))
    client.close()
    silent.close()
  },
  async 'the name localhost'(log) {
    const { server, port } = await startEchoServer(`${host}:0`)
    // Otherwise grpc-js would ask the machine's DNS server for a TXT record.
    const client = echoClient(`localhost:${port}`, { 'grpc.service_config_disable_resolution': 1 })
    log.client(await outcomeOfCall(client, 'one'))
    client.close()
    server.forceShutdown()
  },
  ...(pem && { 'TLS with a certificate on each side': callOverTls }),
}

export const withPeer = {
  async 'the server is killed during a call'(log, startPeer) {
    const peer = await startPeer('unfinishedHttp2Response')
    const client = echoClient(`${host}:${peer.port}`)
    const call = client.stream()
    await once(call, 'metadata')
    const [error] = await Promise.all([event(call, 'error'), peer.kill()])
    log.client(grpc.status[error.code])
    client.close()
  },
  async 'the server is stopped during a call'(log, startPeer) {
    const peer = await startPeer('unfinishedHttp2Response')
    const client = echoClient(`${host}:${peer.port}`, {
      ...keepalive,
      'grpc.keepalive_timeout_ms': 1000,
    })
    const call = client.stream()
    const failed = event(call, 'error')
    await once(call, 'metadata')
    await peer.whileStopped(async () => log.client(statusText(await failed)))
    client.close()
  },
}

function withEcho(serverOptions, act) {
  return async (log) => {
    const echo = await startEchoServer(`${host}:0`, serverOptions)
    const client = echoClient(`${host}:${echo.port}`)
    await act(log, client, echo)
    client.close()
    await promisify(echo.server.tryShutdown).call(echo.server)
  }
}

async function callOverTls(log) {
  const identity = [{ private_key: pem, cert_chain: pem }]
  const credentials = grpc.ServerCredentials.createSsl(pem, identity, true)
  const { server, port } = await startEchoServer(`${host}:0`, {}, credentials)
  const options = { 'grpc.ssl_target_name_override': 'localhost' }
  const trust = grpc.credentials.createSsl(pem, pem, pem, { checkServerIdentity() {} })
  const client = echoClient(`${host}:${port}`, options, trust)
  log.client(await outcomeOfCall(client, 'secret'))
  client.close()
  server.forceShutdown()
}

function outcomeOfCall(client, ...args) {
  return promisify(client.unary).apply(client, args).catch(statusText)
}

/** The details of some statuses go on with times and ports. */
function statusText({ code, details }) {
  return code === grpc.status.DEADLINE_EXCEEDED
    ? grpc.status[code]
    : `${grpc.status[code]} ${details.replace(/[:.].*/, '')}`
}
