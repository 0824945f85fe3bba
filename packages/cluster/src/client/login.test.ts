import { expect, test } from 'vitest'
import { startService } from '../etcd/testing/service-cluster.ts'
import { clientOf, take } from '../testing/library-clients.ts'
import { BadRequestError } from './client-errors.ts'

test('a client and its watch survive enabling authentication and token expiry', async () => {
  const { port, url } = await startService()
  const administer = async (path: string, body: object) => {
    const headers = { authorization: `Basic ${btoa('root:secret')}` }
    const response = await fetch(`${url}/v3/auth/${path}`, {
      method: 'POST',
      headers,
      body: JSON.stringify(body),
    })
    expect(response.status, await response.text()).toBe(200)
  }
  const client = clientOf([port], { user: 'root', password: 'secret' })
  const changes = take(await client.watch('k'), 3)
  await client.put('k', 'open')
  await administer('user/add', { name: 'root', password: 'secret' })
  await administer('user/grant', { user: 'root', role: 'root' })
  await administer('enable', {})
  await client.put('k', 'closed')
  await administer('user/changepw', { name: 'root', password: 'secret' })
  await client.put('k', 'again')
  expect((await changes).map(({ value }) => value)).toEqual(['open', 'closed', 'again'])

  await expect(clientOf([port]).get('k')).rejects.toThrow('needs a user and a password')
  await expect(clientOf([port], { user: 'root', password: 'wrong' }).put('k', '')).rejects.toThrow(
    BadRequestError,
  )
})
