import { chromiumFound, unlessFound } from '@quorate/operating-system/testing/chromium'
import type { Page } from 'playwright-core'
import { describe, expect, test } from 'vitest'
import { coin, eventually, someone, start } from '../testing/started.ts'
import { expectAccessible, suiteBrowser } from './testing/browser.ts'

test.for([
  ['0', 200, 'Block 0 has 1 confirmation'],
  ['7', 404, 'There is no block 7 yet'],
  [` ${someone} `, 200, 'This address has 0.00000000 BTC'],
  [
    '4a5e1e4baab89f3a32518a88c31bc87f618f76673e2cc77ab2127b7afdeda33b',
    200,
    'the reward of the genesis block',
  ],
  ['bc1qw508d6qejxtdg4y5r3zarvary0c5xw7kv8f3t4', 404, 'main network'],
  ['<b>"', 404, '“&lt;b&gt;&quot;”'],
] as const)('a search for %j returns status %i', async ([name, status, text]) => {
  const response = await fetch(`${(await start()).url}/search?q=${encodeURIComponent(name)}`)
  expect([response.status, await response.text()]).toEqual([status, expect.stringContaining(text)])
})

test('cross-origin requests cannot mine, and buttons never redirect to another site', async () => {
  const regtest = await start()
  const press = (path: string, origin: string) =>
    fetch(regtest.url + path, {
      method: 'POST',
      headers: { origin },
      body: 'back=//elsewhere.invalid',
      redirect: 'manual',
    })
  for (const path of ['/explorer/mine', '/1/r/generate'])
    expect((await press(path, 'http://elsewhere.invalid')).status).toBe(403)
  expect((await press('/explorer/mine', regtest.url)).headers.get('location')).toBe('/')
  expect(regtest.height).toBe(1)
})

describe.skipIf(!chromiumFound)(`the explorer in a browser${unlessFound}`, () => {
  const open = suiteBrowser()
  const moment = (page: Page) => eventually(() => page.getByRole('status').textContent())

  test('follows a payment by keyboard: in the mempool, with two confirmations, and reversed', async () => {
    const page = await open((await start()).url)
    const press = (name: string) => page.getByRole('button', { name }).press('Enter')
    await press('Replace the last block')
    await eventually(() => page.getByRole('alert').textContent()).toBe(
      'There is no block to replace yet.',
    )
    await press('Make a payment')
    await page.waitForURL(/tx/)
    await moment(page).toContain('waits in the mempool')
    await press('Mine a block')
    await moment(page).toMatch(/1 block deep, with 5 to go.* 20%/s)
    await page.keyboard.press('Enter')
    await page.getByLabel('An attacker has').fill('30')
    await page.getByLabel('You wait for').fill('2')
    // Table 1 of Rosenfeld's paper.
    await moment(page).toMatch(/2 blocks deep: deep enough.* 43\.2%/s)
    await press('Double-spend it')
    await moment(page).toContain('The payment was reversed')
    expect(await page.getByRole('link', { name: 'stale' }).count()).toBe(2)
  })

  test('shows a fork as it happens, keeps the focus, and reports when the node is down', async () => {
    const [one, other] = [await start({ seed: 1 }), await start({ seed: 2 })]
    await Promise.all([one.mine(2), other.mine(2)])
    const page = await open(one.url)
    await page.getByRole('link', { name: 'Block 2,' }).focus()
    one.connect(other)
    await moment(page).toContain('The chain has forked after block 0')
    await other.mine()
    await moment(page).toContain('left 2 blocks stale')
    expect(await page.locator(':focus').textContent()).toMatch(/Block 2,.*stale/s)
    await one.stop()
    await eventually(() => page.getByRole('alert').textContent()).toContain('does not answer')
  })

  test('has no accessibility violations and does not scroll sideways, on a desktop and a phone', {
    tags: 'long',
  }, async () => {
    const regtest = await start()
    const payment = await regtest.faucet(someone, coin)
    await regtest.reorg(1)
    await regtest.mine(2)
    regtest.node.mine({ parent: regtest.node.tip.ancestor(103) })
    const page = await open(regtest.url)
    const others = ['/', '/block/103', `/address/${someone}`, '/block/999']
    for (const path of [`/tx/${payment}`, ...others]) {
      await page.goto(regtest.url + path)
      await expectAccessible(page)
    }
  })
})
