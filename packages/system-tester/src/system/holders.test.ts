import { expect, test } from 'vitest'
import { acquired, elected } from './holders.ts'

test('outside a test, an action simply runs', async () => {
  expect(await acquired('job', 7).act(() => 'done')).toBe('done')
  await expect(elected().act(() => Promise.reject(new Error('refused')))).rejects.toThrow('refused')
})
