import { execFileSync } from 'node:child_process'
import { createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { RedisLink } from '@quorate/jobs/queue/redis-link'
import { freePort, RedisServer, redisFound, unlessRedis } from '@quorate/jobs/testing/redis-server'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { describe, expect, onTestFinished, test } from 'vitest'
import { start } from '../testing/command.ts'

const linkTo = (address: string) => RedisLink.to(address, () => {})

/** An address at which another kind of server listens. */
async function listening(answer: (socket: Socket) => void): Promise<string> {
  const server = createServer()
  server.on('connection', (socket) => {
    socket.on('error', () => {})
    onTestFinished(() => void socket.destroy())
    answer(socket)
  })
  await new Promise<void>((ready) => server.listen(0, '127.0.0.1', ready))
  onTestFinished(() => void server.close())
  const { port } = server.address() as { port: number }
  return `127.0.0.1:${port}`
}

describe('an address without a Redis server gets a one-line error', () => {
  test.each(['http://127.0.0.1', '127.0.0.1:6379', 'redis://', ''])('%j', async (address) => {
    await expect(linkTo(address)).rejects.toThrow(/^--redis must be an address such as redis:/)
  })

  test('if nothing responds', async () => {
    const hostAndPort = await listening(() => {})
    await expect(linkTo(`redis://${hostAndPort}`)).rejects.toThrow(
      `cannot use Redis at ${hostAndPort}: it does not answer`,
    )
  })

  test('if another kind of server responds', async () => {
    const hostAndPort = await listening((socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n'))
    await expect(linkTo(`redis://${hostAndPort}`)).rejects.toThrow('the server there is not Redis')
  })

  test('if TLS is needed but not used, or used but not supported', async () => {
    const plain = await listening((socket) => socket.end('-ERR unknown command\r\n'))
    await expect(linkTo(`rediss://${plain}`)).rejects.toThrow(/does not speak TLS/)
    const hidden = await listening((socket) => socket.resetAndDestroy())
    await expect(linkTo(`redis://${hidden}`)).rejects.toThrow(/for TLS, write rediss:/)
  })
})

describe.skipIf(!redisFound)(`a server with a password${unlessRedis}`, () => {
  test('rejects clients without the password, and messages omit the password', async () => {
    const { url } = await RedisServer.started('right')
    for (const wrong of [url.replace('right', 'wrong'), url.replace(':right@', '')])
      await expect(linkTo(wrong)).rejects.toThrow(
        /^cannot use Redis at 127\.0\.0\.1:\d+: the password is missing or wrong: write redis:/,
      )
    const link = await linkTo(url)
    expect(link.hostAndPort).toBe(new URL(url).host)
    link.close()
  })
})

describe.skipIf(process.platform === 'win32')(
  'a command that waits for Redis (needs signals)',
  () => {
    test.for([
      ['sweep', 'paxos', '--runs', '4'],
      ['check', 'paxos', '--search', 'deep'],
    ])('ends on SIGTERM: %s', async (words) => {
      // The server answers the first probe, and then hangs.
      let isWaiting = false
      const hostAndPort = await listening((socket) =>
        socket.on('data', (data) => {
          const commands = String(data)
            .split(/^\*\d+\r\n/m)
            .slice(1)
          if (commands.some((command) => /\b(config|eval|hset)\b/i.test(command))) isWaiting = true
          else socket.write('$19\r\nredis_version:7.0.0\r\n'.repeat(commands.length))
        }),
      )
      const running = start([...words, '--engine', 'bullmq', '--redis', `redis://${hostAndPort}`])
      onTestFinished(() => void running.process.kill('SIGKILL'))
      await expect.poll(() => isWaiting, { timeout: 120_000 }).toBe(true)
      running.process.kill('SIGTERM')
      expect((await running.result).exitCode).toBe(130)
    })
  },
)

const opensslFound = (() => {
  try {
    return execFileSync('openssl', ['version']).length > 0
  } catch {
    return false
  }
})()

const unlessOpenssl = opensslFound ? unlessRedis : ' (needs openssl)'

describe.skipIf(!opensslFound || !redisFound)(`a server over TLS${unlessOpenssl}`, () => {
  test('with a self-signed certificate is used only if that certificate is given', async () => {
    const folder = temporaryFolder()
    const [key = '', cert = ''] = ['key.pem', 'cert.pem'].map((name) => join(folder, name))
    const subject = ['-subj', '/CN=localhost', '-addext', 'subjectAltName=DNS:localhost']
    const made = ['-newkey', 'rsa:2048', '-nodes', '-keyout', key, '-out', cert, '-days', '2']
    execFileSync('openssl', ['req', '-x509', ...made, ...subject], { stdio: 'ignore' })
    const port = await freePort()
    const tls = ['--tls-port', port, '--tls-cert-file', cert, '--tls-key-file', key]
    await RedisServer.started('right', [...tls, '--tls-auth-clients', 'no'].map(String))
    const url = `rediss://:wrong@localhost:${port}`
    await expect(linkTo(url)).rejects.toThrow(
      /its certificate is not trusted \(self-signed certificate\): add .* to NODE_EXTRA_CA_CERTS$/,
    )
    // With a trusted certificate, the next error is the wrong password.
    const trusting = start(['worker', '--redis', url], { NODE_EXTRA_CA_CERTS: cert })
    expect((await trusting.result).stderr).toContain('the password is missing or wrong')
  })
})
