import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { Regtest } from '../regtest.ts'

let regtest: Regtest
beforeAll(async () => {
  regtest = await Regtest.start({ seed: 1, user: 'alice', password: 'secret' })
})
afterAll(async () => await regtest.stop())

const someone = 'bcrt1qw508d6qejxtdg4y5r3zarvary0c5xw7kygt080'

async function post(body: unknown, path = '', password = 'secret') {
  const authorization = `Basic ${Buffer.from(`alice:${password}`).toString('base64')}`
  const response = await fetch(`${regtest.url}${path}`, {
    method: 'POST',
    headers: { authorization },
    body: typeof body === 'string' ? body : JSON.stringify(body),
  })
  return { status: response.status, text: await response.text() }
}

const call = async (method: string, ...params: unknown[]) => {
  const { status, text } = await post({ id: 7, method, params })
  return { status, ...(JSON.parse(text) as { readonly result: unknown; readonly error: unknown }) }
}

describe('JSON-RPC 1.x', () => {
  test('responds with result, error and id', async () => {
    expect(await post({ id: 'a', method: 'getblockcount' })).toEqual({
      status: 200,
      text: '{"result":0,"error":null,"id":"a"}\n',
    })
  })

  test.for([
    [500, -8, 'Block height out of range', 'getblockhash', [99]],
    [404, -32601, 'Method not found', 'getnothing', []],
    [500, -5, 'Block not found', 'getblock', ['11'.repeat(32)]],
    [
      500,
      -22,
      'TX decode failed. Make sure the tx has at least one input.',
      'sendrawtransaction',
      ['00'],
    ],
    [500, -1, 'getblockhash height', 'getblockhash', []],
  ] as const)(
    'refuses with status %i and code %i: %s',
    async ([status, code, message, method, params]) => {
      expect(await call(method, ...params)).toMatchObject({ status, error: { code, message } })
    },
  )

  test('a batch has one response per call, in order', async () => {
    const { status, text } = await post([
      { id: 1, method: 'getblockcount' },
      { id: 2, method: 'getnothing' },
    ])
    expect(status).toBe(200)
    expect(JSON.parse(text)).toMatchObject([
      { id: 1, error: null },
      { id: 2, result: null },
    ])
  })

  test('accepts named arguments', async () => {
    const { text } = await post({ id: 1, method: 'getblockhash', params: { height: 0 } })
    expect(text).toContain('0f9188f13cb7b2c71f2a335e3a4fc328bf5beb436012afca590b1a11466e2206')
  })
})

describe('JSON-RPC 2.0', () => {
  test('reports errors with status 200, and without a result', async () => {
    const { status, text } = await post({ jsonrpc: '2.0', id: 1, method: 'getnothing' })
    expect(status).toBe(200)
    expect(JSON.parse(text)).toEqual({
      jsonrpc: '2.0',
      error: { code: -32601, message: 'Method not found' },
      id: 1,
    })
  })

  test('does not respond to a request without an id', async () => {
    expect(await post({ jsonrpc: '2.0', method: 'ping' })).toEqual({ status: 204, text: '' })
  })
})

test('a client without the password is rejected', async () => {
  expect(await post({ id: 1, method: 'getblockcount' }, '', 'guess')).toEqual({
    status: 401,
    text: '',
  })
})

test('amounts have eight decimals, as text and as number', async () => {
  await call('faucet', someone, 0.1)
  const [coin] = regtest.node.unspent(scriptHash)
  const { text } = await post({ id: 1, method: 'gettxout', params: [coin?.id, coin?.index] })
  expect(text).toContain('"value":0.10000000,')
  expect(await call('faucet', someone, '0.000000001')).toMatchObject({
    error: { code: -3, message: 'Invalid amount' },
  })
})
/** Derived from `someone`'s script. */
const scriptHash = '9623df75239b5daa7f5f03042d325b51498c4bb7059c7748b17049bf96f73888'

test('mainnet addresses are rejected with a reason', async () => {
  const { error } = await call('faucet', 'bc1qw508d6qejxtdg4y5r3zarvary0c5xw7kv8f3t4', 1)
  expect(error).toMatchObject({ code: -5, message: expect.stringContaining('main network') })
})

describe('wallets', () => {
  test('the path selects the wallet, and is optional if there is only one', async () => {
    expect((await call('getnewaddress')).error).toBeNull()
    await call('createwallet', 'savings')
    expect((await call('getbalance')).error).toMatchObject({ code: -19 })
    const { text } = await post({ id: 1, method: 'getbalance' }, '/wallet/savings')
    expect(text).toBe('{"result":0.00000000,"error":null,"id":1}\n')
    const { status } = await post({ id: 1, method: 'getbalance' }, '/wallet/other')
    expect(status).toBe(500)
  })
})

test('an unbounded request closes its connection', async () => {
  const endless = 'x'.repeat(10_000_000)
  const outcome = await post(endless).catch(() => ({ status: 'closed' }))
  expect([413, 'closed']).toContain(outcome.status)
  expect((await call('getblockcount')).status).toBe(200)
})
