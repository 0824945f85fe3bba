import { expect, test } from 'vitest'
import { isLoopback, listenOptionsOf } from './address.ts'

test.each(['0.0.0.0', '::'])('%s leaves the host to Node.js, which takes both families', (host) => {
  expect(listenOptionsOf({ host, port: 2379 }, [])).toStrictEqual({ port: 2379 })
})

test.each(['127.0.0.1', '::1', 'node-0'])('%s is the only address of its listener', (host) => {
  expect(listenOptionsOf({ host, port: 2379 }, [])).toStrictEqual({ host, port: 2379 })
})

test('a wildcard keeps its family if another listener has the same port', () => {
  const wildcard = { host: '0.0.0.0', port: 2379 }
  expect(listenOptionsOf(wildcard, [wildcard, { host: '::1', port: 2379 }])).toEqual(wildcard)
  expect(listenOptionsOf(wildcard, [wildcard, { host: '::1', port: 2380 }])).toEqual({ port: 2379 })
})

test('an IPv4 connection to a dual-stack listener counts as loopback by its mapped address', () => {
  expect(['::ffff:127.0.0.1', '::ffff:10.0.0.1'].map(isLoopback)).toEqual([true, false])
})
