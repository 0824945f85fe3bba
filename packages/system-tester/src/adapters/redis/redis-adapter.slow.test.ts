import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { redisFound, unlessRedis } from '@quorate/jobs/testing/redis-server'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { ScriptedServer } from './testing/scripted-server.ts'

const hasRedis = redisFound && process.platform === 'linux'

const fill = `for i = 1, 300 do
  redis.call('SADD', 'set', 'm' .. i)
  redis.call('HSET', 'hash', string.rep('f', 70) .. i, i)
  redis.call('SET', 'key' .. i, string.rep('v', 100 * i), 'PX', 10 * i)
end`

/** By command: the replies that could differ between runs. */
async function repliesOf(seed: number): Promise<Record<string, string>> {
  const server = await ScriptedServer.start({ seed, config: { 'maxmemory-policy': 'allkeys-lru' } })
  const replies: Record<string, string> = {}
  await server.call(['EVAL', fill, '0'])
  await server.advance(1_500)
  const commands = [
    'SMEMBERS set',
    'HGETALL hash',
    'KEYS *',
    'SCAN 0',
    'SPOP set 5',
    'SRANDMEMBER set 5',
    'RANDOMKEY',
    'UNLINK set hash',
    'CONFIG SET maxmemory 3mb',
    'KEYS key*',
    'ACL GENPASS',
    'TIME',
    'CLIENT LIST',
    'CLIENT INFO',
    'CONFIG GET *',
    'MEMORY STATS',
    'FLUSHALL ASYNC',
    'EVAL return{math.random(1e9),tostring({})} 0',
    'HELLO 3',
    'INFO everything',
  ]
  for (const command of commands) {
    replies[command] = await server.call(command)
    await server.advance(100)
  }
  return replies
}

describe.runIf(hasRedis)(`Redis in virtual time${unlessRedis}`, () => {
  test('repeats its replies by seed, in any directory and environment', async () => {
    const first = await repliesOf(1)
    expect(Object.values(first).filter((reply) => !/^[^-]/.test(reply))).toEqual([])
    onTestFinished(() => void vi.unstubAllEnvs())
    vi.stubEnv('TZ', 'Asia/Tokyo').stubEnv('PADDING', 'x'.repeat(9_000))
    expect(await repliesOf(1)).toEqual(first)
    const other = await repliesOf(2)
    for (const command of ['SMEMBERS set', 'HGETALL hash', 'SPOP set 5', 'ACL GENPASS'])
      expect(other[command]).not.toBe(first[command])
  })

  test('expires a key on time, and notifies a subscriber', async () => {
    const server = await ScriptedServer.start({ config: { 'notify-keyspace-events': 'Ex' } })
    await server.call('SUBSCRIBE __keyevent@0__:expired', -2)
    await server.call('SET lock me PX 60000')
    await server.call('WATCH lock')
    await server.advance(59_999)
    expect(await server.call('PTTL lock')).toBe(':1\r\n')
    expect(server.take(-2)).toBe('')
    await server.advance(200)
    expect(server.take(-2)).toContain('lock')
    await server.call('MULTI')
    expect(await server.call('EXEC')).toBe('*-1\r\n')
  })

  test('expires a key early if its wall clock jumps', async () => {
    const server = await ScriptedServer.start()
    await server.call('SET lock me PX 60000')
    server.jumpMs = 61_000
    await server.advance(1)
    expect(await server.call('GET lock')).toBe('$-1\r\n')
  })

  test.each([
    'BLPOP list 5',
    'BZPOPMIN set 5',
    'XREAD BLOCK 5000 STREAMS stream $',
    'DEBUG SLEEP 5',
  ])('answers %s after 5 s', async (command) => {
    const server = await ScriptedServer.start({
      config: command.startsWith('DEBUG') ? { 'enable-debug-command': 'yes' } : {},
    })
    expect(await server.call(command)).toBe('')
    await server.advance(4_999)
    expect(server.take()).toBe('')
    await server.advance(200)
    expect(server.take()).toMatch(/^(\*-1|\+OK)\r\n$/)
  })

  test('frees large values on its background thread', async () => {
    const server = await ScriptedServer.start()
    await server.call(['EVAL', fill, '0'])
    await server.call('UNLINK set')
    expect(await server.call('INFO memory')).toContain('lazyfreed_objects:1\r')
  })

  test('keeps to the window of its peer, and reopens its own', async () => {
    const server = await ScriptedServer.start()
    const value = 'v'.repeat(200_000)
    await server.call(['SET', 'key', value])
    expect(server.calls.filter(({ type }) => type === 'window')).toHaveLength(3)
    const start = await server.call('MGET key key')
    expect(start).toHaveLength(262_144 - '+OK\r\n'.length)
    await server.deliver({ type: 'window', socket: -1, bytes: 262_144 })
    expect(start + server.take()).toBe(`*2\r\n${`$200000\r\n${value}\r\n`.repeat(2)}`)
  })

  test('probes idle clients, and drops those that end or reset their connections', async () => {
    const server = await ScriptedServer.start({ config: { 'tcp-keepalive': 7 } })
    for (const socket of [-1, -2, -3]) await server.call('PING', socket)
    const options = { idleMicros: 7e6, intervalMicros: 2e6, probes: 3, userTimeoutMicros: 0 }
    expect(server.calls).toContainEqual({ type: 'keep-alive', socket: -1, ...options })
    await server.deliver({ type: 'data', socket: -2, writes: [btoa('PING\r\n')] }, true)
    await server.deliver({ type: 'end', socket: -2 })
    expect(server.take(-2)).toBe('+PONG\r\n')
    expect(server.calls.at(-1)).toEqual({ type: 'close', socket: -2 })
    await server.deliver({ type: 'error', socket: -3, code: 'ECONNRESET' })
    expect(await server.call('CLIENT LIST')).toMatch(/^\$\d+\r\n.* addr=127.0.0.1:40001 .*\n\r\n$/)
  })

  test('takes a value of its config literally', async () => {
    const requirepass = 'a "b\\\nport 1'
    const server = await ScriptedServer.start({ config: { requirepass, save: '' } })
    expect(await server.call(['AUTH', requirepass])).toBe('+OK\r\n')
    expect(server.calls[0]).toEqual({ type: 'listen', port: 6379 })
  })

  test('gives its own reason for a directive that it rejects', async () => {
    const { output } = await ScriptedServer.start({ config: { 'maxmemory-policy': 'newest' } })
    expect(output.escape).toMatch(/^rejected the directive maxmemory-policy: .*allkeys-lru/)
  })

  test('is stopped before a script makes it connect', async () => {
    const server = await ScriptedServer.start()
    const listener = createServer().listen(0, '127.0.0.1')
    onTestFinished(() => void listener.close())
    await once(listener, 'listening')
    const { port } = listener.address() as AddressInfo
    await server.call('SET key 1')
    await server.call(['EVAL', `redis.call('MIGRATE', '127.0.0.1', ${port}, 'key', 0, 1)`, '0'])
    expect(server.output.escape).toContain('tried to connect to another server')
  })

  test('fails with advice if a script never ends', async () => {
    const server = await ScriptedServer.start({ stepTimeoutMs: 2_000 })
    await server.call(['EVAL', 'while true do end', '0'])
    expect(server.output.failure).toContain('a Lua script that never ends')
  })
})
