// The corpus compares HTTP/2 with real Node.js. These tests cover the faults that it cannot cause on a real machine.

import { expect, test } from 'vitest'
import { runOnTwoHosts, selfSignedPem } from '../testing/two-hosts.ts'

const pem = selfSignedPem()
const imports = `const grpc = (await import('${import.meta.resolve('@grpc/grpc-js')}')).default
  const { echoClient, startEchoServer } = await import('${import.meta.resolve('../../testing/grpc-echo.mjs')}')`

test('a gRPC client sees each kind of fault as it would on a real network', async () => {
  const { value } = await runOnTwoHosts(
    {
      server: `${imports}; await startEchoServer('0.0.0.0:2379')`,
      client: `${imports}
        const keepalive = { 'grpc.keepalive_time_ms': 3000, 'grpc.keepalive_timeout_ms': 1000 }
        const client = echoClient('n0:2379', keepalive)
        const outcomes = {}
        for (const fault of ['partition', 'pause', 'kill', 'power', 'reset']) {
          const stream = client.stream(new grpc.Metadata({ waitForReady: true }))
          stream.write('open')
          await once(stream, 'data')
          const broken = once(stream, 'error')
          console.log('[quorate] event ' + fault)
          await sleep(100)
          const call = new Promise((resolve) => client.unary('late', { deadline: Date.now() + 1000 }, resolve))
          const [{ code, details }] = await broken
          outcomes[fault] = { call: grpc.status[(await call)?.code ?? 0], stream: grpc.status[code] + ' ' + details }
        }
        return outcomes`,
    },
    {
      timeLimit: 100,
      rate: 0.1,
      fault: [
        'partition:n0|n1@event-partition+10s',
        'pause:n0@event-pause+10s',
        'kill:n0@event-kill+10s',
        'power-loss:n0@event-power+10s',
        'reset:n0@event-reset',
      ],
    },
  )
  const silence = { call: 'DEADLINE_EXCEEDED', stream: 'UNAVAILABLE Connection dropped' }
  expect(value).toEqual({
    partition: silence,
    pause: silence,
    kill: { call: 'UNAVAILABLE', stream: 'UNAVAILABLE Connection dropped' },
    power: silence,
    reset: { call: 'OK', stream: 'UNAVAILABLE read ECONNRESET' },
  })
})

test.skipIf(!pem)('pings and concurrent files over TLS repeat by seed', async () => {
  const identity = JSON.stringify({ key: pem, cert: pem, ca: pem })
  const programs = {
    server: `fs.writeFileSync('file', Buffer.alloc(200_000))
      const http2 = await import('node:http2')
      http2.createSecureServer(${identity}).on('stream', (stream) => stream.respondWithFile('file')).listen(443)`,
    client: `const session = (await import('node:http2')).connect('https://n0', ${identity})
      const reads = []
      const read = (stream) => once(stream.on('data', ({ length }) => reads.push([stream.id, length])), 'end')
      await Promise.all([1, 2, 3].map(() => read(session.request())))
      return [reads, await new Promise((resolve) => session.ping((...results) => resolve(results)))]`,
  }
  const first = await runOnTwoHosts(programs, { latency: 10 })
  const again = await runOnTwoHosts(programs, { latency: 10 })
  expect(first.value).toBeInstanceOf(Array)
  expect(again.value).toEqual(first.value)
})

test('the test stops before the real clock could limit the resets of a connection', async () => {
  const run = runOnTwoHosts({
    server: `(await import('node:http2')).createServer().listen(80)`,
    client: `const session = (await import('node:http2')).connect('http://n0').on('error', () => {})
      const streams = Array.from({ length: 1001 }, () => session.request().on('error', () => {}))
      await sleep(100)
      for (const stream of streams) stream.close()
      await sleep(100)`,
  })
  await expect(run).rejects.toThrow('n0 received more than 1000 stream resets')
})
