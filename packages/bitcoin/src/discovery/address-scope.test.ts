import { expect, test } from 'vitest'
import { asSeenThrough, canonicalHost, mayDial, mayLearn, type Scope } from './address-scope.ts'

const at = (host: string, port = 28_444) => ({ host, port })
const loopback = ['127.0.0.1', '127.9.9.9', '::1', '::ffff:127.0.0.1']
const inRoom = [
  '10.0.0.1',
  '172.16.0.1',
  '172.31.255.254',
  '192.168.1.20',
  'fd12::1',
  '::ffff:a00:1',
]
const shared = ['100.64.0.1', '100.100.100.199', '100.127.255.254', '::ffff:100.64.0.1']
const others =
  `0.0.0.0 :: 192.0.2.1 172.32.0.1 172.15.0.1 169.254.169.254 ::ffff:169.254.169.254 100.100.100.200
  ::ffff:100.100.100.200 ::ffff:6464:64c8 100.96.0.96 100.63.255.255 100.128.0.0
  fd00:c1::a9fe:a9fe fd00:a9fe:a9fe::1 fd00:42::42 fd00:ec2::254 fd20:ce::254 fe80::1 2001:db8::1 224.0.0.1 255.255.255.255 localhost example.com`.split(
    /\s+/,
  )
const all = [...loopback, ...inRoom, ...shared, ...others]

test.each<[Scope, string[]]>([
  ['loopback', loopback],
  ['private', inRoom],
  ['shared', shared],
  ['other', []],
])('a node whose given address is %s dials only within that scope', (scope, allowed) => {
  expect(all.filter((host) => mayDial(at(host), [scope]))).toEqual(allowed)
  expect(all.filter((host) => mayDial(at(host, 22), [scope]))).toEqual([])
})

test.each([
  ['127.0.0.1', [...loopback, ...inRoom, ...shared]],
  ['100.70.1.2', shared],
  ['100.100.100.200', []],
  ['192.168.1.7', inRoom],
  ['192.0.2.1', []],
])('a peer at %s cannot name an address that is closer than itself', (sender, allowed) => {
  expect(all.filter((host) => mayLearn(at(host), sender))).toEqual(allowed)
})

test('a peer on another machine hears of local nodes by the address that it has reached', () => {
  expect(asSeenThrough(at('127.0.0.1'), '10.0.0.1')).toEqual(at('10.0.0.1'))
  expect(asSeenThrough(at('10.0.0.2'), '10.0.0.1')).toEqual(at('10.0.0.2'))
})

test('an address has one spelling', () => {
  expect(['::FFFF:a00:1', '0:0:0:0:0:0:0:1', 'fe80::1%lo'].map(canonicalHost)).toEqual([
    '10.0.0.1',
    '::1',
    'fe80::1',
  ])
})
