import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { temporaryFolder } from '../../../../testing/temporary-folder.ts'
import { runOnTwoHosts, selfSignedPem } from './testing/two-hosts.ts'

const pem = selfSignedPem()
const ws = import.meta.resolve('ws')

test('hosts have names, addresses and ephemeral ports of their own', async () => {
  const { value } = await runOnTwoHosts({
    server: `net.createServer((socket) => socket.end(os.hostname() + ' ' + socket.remoteAddress)).listen(80)`,
    client: `const ask = async (host) => String(await once(net.connect(80, host), 'data'))
      const listener = net.createServer().listen(0)
      return [
        await ask('n0'), await ask('10.0.0.1'), await ask('localhost'), await ask('::1'),
        await dns.promises.resolve4('N0.'), await dns.promises.reverse('10.0.0.2'),
        listener.address().port,
      ]`,
  })
  const [remote, local] = ['n0 ::ffff:10.0.0.2', 'n0 ::ffff:127.0.0.1']
  expect(value).toEqual([remote, remote, local, local, ['10.0.0.1'], ['n1'], 46_884])
})

test('a writer waits once the peer has 256 KiB that it has not read', async () => {
  const { value } = await runOnTwoHosts({
    server: `net.createServer({ pauseOnConnect: true }, (socket) => setTimeout(() => socket.resume(), 5000)).listen(80)`,
    client: `const socket = net.connect(80, 'n0'), start = Date.now(), seconds = []
      for (const length of [262_144, 1]) {
        await new Promise((resolve) => socket.write(Buffer.alloc(length), resolve))
        seconds.push(Math.round((Date.now() - start) / 1000))
      }
      return seconds`,
  })
  expect(value).toEqual([0, 5])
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
      return [
        Math.abs(Date.parse(date) - Date.now()) < 2000,
        await silentAfter('GET / HTTP/1.1\\r\\nHost: n0\\r\\n\\r\\n'),
        await silentAfter('GET /'),
        await silentAfter('PUT /slow HTTP/1.1\\r\\nHost: n0\\r\\nContent-Length: 1\\r\\n\\r\\n'),
        Math.abs((await minutesOf(fetch('http://n0/slow'))) - 4.5),
      ]`,
  })
  expect(value).toEqual([true, 0, 1, 5, 0.5])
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
        return Promise.all([
          once(net.connect(${tcpPort}, '127.0.0.1'), 'connect'),
          once(tls.connect(${tcpPort}, '127.0.0.1'), 'connect'),
          once(https.get('https://localhost:${tcpPort}'), 'response'),
          fetch('http://127.0.0.1:${tcpPort}'),
          resolver.resolve4('a.invalid'),
          resolver.resolveTxt('a.invalid'),
          dns.promises.lookup('a.invalid'),
          fetch('https://a.invalid'),
          once(net.connect(80, '192.0.2.1'), 'connect'),
        ].map(codeOf))`,
    }
    const { value, result } = await runOnTwoHosts(programs, { store: temporaryFolder() })
    const report = readFileSync(join(result.store!, 'report.html'), 'utf8')
    const fourTimes = (code: string) => Array<string>(4).fill(code)
    expect(value).toEqual([...fourTimes('ECONNREFUSED'), ...fourTimes('ENOTFOUND'), 'ENETUNREACH'])
    expect(report).toMatch(/n1 looked up a\.invalid, which is not a host/)
    expect(report).toMatch(/n1 tried to reach 192\.0\.2\.1:80, which is not/)
    expect(contacts).toEqual([])
  })

  test.each([
    ['used UDP', `(await import('node:dgram')).createSocket('udp4').send('a', UDP, '127.0.0.1')`],
    ['used HTTP/2', `(await import('node:http2')).connect('http://127.0.0.1:' + TCP)`],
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
