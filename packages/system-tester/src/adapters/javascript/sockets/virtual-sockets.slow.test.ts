import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { describe, expect, onTestFinished, test } from 'vitest'
import { runOnTwoHosts, selfSignedPem } from './testing/two-hosts.ts'

const pem = selfSignedPem()
const ws = import.meta.resolve('ws')

test('hosts have names, addresses and ephemeral ports of their own', async () => {
  const { value } = await runOnTwoHosts({
    server: `net.createServer((socket) => socket.end(os.hostname() + ' ' + socket.remoteAddress)).listen(80)`,
    client: `const ask = async (host) => String(await once(net.connect(80, host), 'data'))
      const listener = net.createServer().listen(0)
      return {
        byName: await ask('n0'),
        byAddress: await ask('10.0.0.1'),
        byLocalhost: await ask('localhost'),
        byIpv6Loopback: await ask('::1'),
        addressesOfServer: await dns.promises.resolve4('N0.'),
        namesOfClient: await dns.promises.reverse('10.0.0.2'),
        ephemeralPort: listener.address().port,
      }`,
  })
  const [remote, local] = ['n0 ::ffff:10.0.0.2', 'n0 ::ffff:127.0.0.1']
  expect(value).toEqual({
    byName: remote,
    byAddress: remote,
    byLocalhost: local,
    byIpv6Loopback: local,
    addressesOfServer: ['10.0.0.1'],
    namesOfClient: ['n1'],
    ephemeralPort: 46_884,
  })
})

test('a writer waits once the peer has 256 KiB that it has not read', async () => {
  const { value } = await runOnTwoHosts({
    server:
      'net.createServer({ pauseOnConnect: true }, (socket) => setTimeout(() => socket.resume(), 5000)).listen(80)',
    client: `const socket = net.connect(80, 'n0'), start = Date.now()
      async function secondsUntilWritten(length) {
        await new Promise((resolve) => socket.write(Buffer.alloc(length), resolve))
        return Math.round((Date.now() - start) / 1000)
      }
      return {
        fullBufferSeconds: await secondsUntilWritten(262_144),
        nextByteSeconds: await secondsUntilWritten(1),
      }`,
  })
  expect(value).toEqual({ fullBufferSeconds: 0, nextByteSeconds: 5 })
})

test('a program exits once no listener or connection has a reference', async () => {
  const { value, result } = await runOnTwoHosts({
    server: `clearInterval(keepAlive)
      net.createServer().listen(81).unref()
      const listener = net.createServer((socket) => {
        listener.unref()
        socket.on('data', () => socket.unref())
      }).listen(80)`,
    client: `const socket = net.connect(80, 'n0')
      await sleep(5000)
      socket.write('exit')
      return sleep(1000)`,
  })
  expect(value).toBeUndefined()
  expect(result.testSeconds).toBeGreaterThan(5)
  expect(result.properties).toContainEqual(
    expect.objectContaining({ detail: 'n0 exited with code 0' }),
  )
})

test('a client tries the addresses of a name in turn', async () => {
  const { value } = await runOnTwoHosts({
    server: 'net.createServer().listen(80)',
    client: `const addresses = ['10.0.0.2', '10.0.0.1', '127.0.0.1'].map((address) => ({ address, family: 4 }))
      const socket = net.connect({ host: 'service', port: 80, lookup: (name, options, done) => done(null, addresses) })
      await once(socket, 'connect')
      return socket.autoSelectFamilyAttemptedAddresses`,
  })
  expect(value).toEqual(['10.0.0.2:80', '10.0.0.1:80'])
})

test('the default timeouts of node:http and fetch run in virtual time', async () => {
  const { value } = await runOnTwoHosts({
    server: `http.createServer((request, response) => request.url === '/' && response.end()).listen(80)`,
    client: `async function minutesOf(promise) {
        const start = Date.now()
        await promise.catch(() => {})
        return Math.floor((Date.now() - start) / 60_000)
      }
      const silentAfter = (text) => {
        const socket = net.connect(80, 'n0').resume()
        socket.write(text)
        return minutesOf(once(socket, 'close'))
      }
      const date = (await fetch('http://n0/')).headers.get('date')
      return {
        isDateHeaderCurrent: Math.abs(Date.parse(date) - Date.now()) < 2000,
        keepAliveTimeoutMinutes: await silentAfter('GET / HTTP/1.1\\r\\nHost: n0\\r\\n\\r\\n'),
        headersTimeoutMinutes: await silentAfter('GET /'),
        requestTimeoutMinutes: await silentAfter('PUT /slow HTTP/1.1\\r\\nHost: n0\\r\\nContent-Length: 1\\r\\n\\r\\n'),
        fetchTimeoutMinutes: await minutesOf(fetch('http://n0/slow')),
      }`,
  })
  expect(value).toEqual({
    isDateHeaderCurrent: true,
    keepAliveTimeoutMinutes: 0,
    headersTimeoutMinutes: 1,
    requestTimeoutMinutes: 5,
    // The timers of fetch are coarse, so its 300 s may end just before the fifth minute does.
    fetchTimeoutMinutes: expect.toBeOneOf([4, 5]),
  })
})

describe('a seed gives the same trace', () => {
  async function expectSameTrace(programs: Parameters<typeof runOnTwoHosts>[0]) {
    const options = { latency: 20, latencyDist: 'exponential' } as const
    const first = await runOnTwoHosts(programs, options)
    const second = await runOnTwoHosts(programs, options)
    expect(first.value).toBe('done')
    expect(second.result.traceHash).toBe(first.result.traceHash!)
  }

  const echoOn = (server: string) => `const { WebSocketServer } = await import('${ws}')
    const server = ${server}.on('request', (request, response) => request.pipe(response)).listen(8000)
    new WebSocketServer({ server }).on('connection', (socket) => socket.on('message', (data) => socket.send(data)))`
  const exchange = `async function exchange(socket) {
      await once(socket, 'open')
      socket.send('large'.repeat(200_000))
      await once(socket, 'message')
    }
    const { WebSocket } = await import('${ws}')`

  test('with HTTP and WebSockets, when a server closes all its connections', () =>
    expectSameTrace({
      server: `${echoOn('http.createServer()')}
        setTimeout(() => server.closeAllConnections(), 3000)`,
      client: `${exchange}
        const get = async () => (await fetch('http://n0:8000')).text()
        await Promise.all(Array.from({ length: 10 }, get))
        for (const Client of [WebSocket, globalThis.WebSocket ?? WebSocket]) await exchange(new Client('ws://n0:8000'))
        await sleep(5000)
        return 'done'`,
    }))

  test.runIf(pem)('with TLS (needs openssl)', () => {
    const identity = JSON.stringify({ key: pem, cert: pem, ca: pem, requestCert: true })
    return expectSameTrace({
      server: echoOn(`https.createServer(${identity})`),
      client: `${exchange}
        for (let count = 0; count < 5; count++) {
          await exchange(new WebSocket('wss://n0:8000', ${identity}))
          const request = https.request('https://n0:8000', { ...${identity}, method: 'PUT', agent: false })
          const [response] = await once(request.end('large'.repeat(200_000)), 'response')
          await once(response.resume(), 'end')
        }
        return 'done'`,
    })
  })
})

describe('nothing reaches the real network', () => {
  /** Real servers for TCP and UDP, and a list of what has reached them. */
  async function realServers() {
    const contacts: string[] = []
    const tcp = createServer((socket) => contacts.push('TCP') && socket.destroy())
    const udp = createSocket('udp4').on('message', () => contacts.push('UDP'))
    await Promise.all([
      once(tcp.listen(0, '127.0.0.1'), 'listening'),
      once(udp.bind(0, '127.0.0.1'), 'listening'),
    ])
    onTestFinished(() => {
      tcp.close()
      udp.close()
    })
    return { contacts, tcpPort: (tcp.address() as AddressInfo).port, udpPort: udp.address().port }
  }

  test('connections and lookups fail, and the report names their targets', async () => {
    const { contacts, tcpPort, udpPort } = await realServers()
    const programs = {
      client: `const codeOf = (promise) => promise.catch((error) => (error.cause ?? error).code)
        const resolver = new dns.promises.Resolver()
        resolver.setServers(['127.0.0.1:${udpPort}'])
        const attempts = {
          tcp: once(net.connect(${tcpPort}, '127.0.0.1'), 'connect'),
          tls: once(tls.connect(${tcpPort}, '127.0.0.1'), 'connect'),
          https: once(https.get('https://localhost:${tcpPort}'), 'response'),
          fetch: fetch('http://127.0.0.1:${tcpPort}'),
          resolve4: resolver.resolve4('a.invalid'),
          resolveTxt: resolver.resolveTxt('a.invalid'),
          lookup: dns.promises.lookup('a.invalid'),
          fetchByName: fetch('https://a.invalid'),
          outsideAddress: once(net.connect(80, '192.0.2.1'), 'connect'),
        }
        const codes = Object.entries(attempts).map(async ([name, attempt]) => [name, await codeOf(attempt)])
        return Object.fromEntries(await Promise.all(codes))`,
    }
    const { value, result } = await runOnTwoHosts(programs, { store: temporaryFolder() })
    const report = readFileSync(join(result.store!, 'report.html'), 'utf8')
    expect(value).toEqual({
      tcp: 'ECONNREFUSED',
      tls: 'ECONNREFUSED',
      https: 'ECONNREFUSED',
      fetch: 'ECONNREFUSED',
      resolve4: 'ENOTFOUND',
      resolveTxt: 'ENOTFOUND',
      lookup: 'ENOTFOUND',
      fetchByName: 'ENOTFOUND',
      outsideAddress: 'ENETUNREACH',
    })
    expect(report).toMatch(/client looked up a\.invalid, which is not a host/)
    expect(report).toMatch(/client tried to reach 192\.0\.2\.1:80, which is not/)
    expect(contacts).toEqual([])
  })

  test.each([
    ['used UDP', `(await import('node:dgram')).createSocket('udp4').send('a', UDP, '127.0.0.1')`],
    ['used a Unix socket', `net.connect('./missing.sock')`],
    ['listened on a file descriptor', 'net.createServer().listen({ fd: 99 })'],
    ['used node:cluster', `(await import('node:cluster')).default.fork()`],
  ])('the test ends if a host has %s', async (words, code) => {
    const { contacts, tcpPort, udpPort } = await realServers()
    const client = `const TCP = ${tcpPort}, UDP = ${udpPort}; ${code}; await sleep(1000)`
    await expect(runOnTwoHosts({ client })).rejects.toThrow(`n1 ${words}`)
    expect(contacts).toEqual([])
  })
})
