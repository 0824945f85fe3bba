import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { LinkProxy } from './link-proxy.ts'

test('a cut link forwards nothing, and a healed link accepts new connections', async () => {
  const echo = createServer((socket) => socket.on('error', () => {}).pipe(socket))
  await once(echo.listen(0, '127.0.0.1'), 'listening')
  const proxy = await LinkProxy.to((echo.address() as AddressInfo).port)
  onTestFinished(() => {
    proxy.close()
    echo.close()
  })
  const dial = () => connect(proxy.port, '127.0.0.1')
  const working = async () => {
    const socket = dial()
    socket.write('hello')
    expect(String(await once(socket, 'data'))).toBe('hello')
    return socket
  }
  const earlier = await working()
  proxy.cut()
  expect([await text(earlier.end('lost')), await text(dial().end('lost'))]).toEqual(['', ''])
  proxy.heal()
  await working()
})
