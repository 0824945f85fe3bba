import { expect, test } from 'vitest'
import { stores } from '../testing/stores.ts'
import { defineProtocol } from './define-protocol.ts'

test('the default sentence about faults follows the declared crashes and channels', () => {
  expect(stores.faults).toBe(
    'nodes crash and recover; messages are lost, repeated, delayed and reordered',
  )
  const variant = defineProtocol({
    ...stores,
    name: 'ordered-stores',
    channels: 'fifo',
    roles: { controller: { crashes: 'never' }, store: { count: 3, maxFaulty: 1, crashes: 'stop' } },
  })
  expect(variant.faults).toBe('some nodes crash and stay down; messages are delayed')
})
