import type { NetworkInterfaceInfo } from 'node:os'
import { expect, test } from 'vitest'
import { joinAddresses } from './join-addresses.ts'

const interfaces = () => ({
  eth0: [
    '127.0.0.1',
    '192.168.1.20',
    '172.32.0.1',
    '172.16.0.9',
    '100.70.1.2',
    '203.0.113.7',
    'fe80::1',
    'fd12::1',
  ].map((address) => ({ address }) as NetworkInterfaceInfo),
})

test('a node on all interfaces is joined at its private addresses', () => {
  expect(joinAddresses('0.0.0.0', 7, interfaces)).toEqual([
    '192.168.1.20:7',
    '172.16.0.9:7',
    '100.70.1.2:7',
  ])
})

test('any other node is joined where it listens', () => {
  expect(joinAddresses('::1', 7, interfaces)).toEqual(['[::1]:7'])
})
