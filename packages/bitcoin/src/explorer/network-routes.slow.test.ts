import { chromiumFound, unlessFound } from '@quorate/operating-system/testing/chromium'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import type { Page } from 'playwright-core'
import { describe, expect, test } from 'vitest'
import { NetworkClient } from '../network/network-client.ts'
import type { NetworkNode } from '../network-node.ts'
import {
  agreed,
  fetchPage,
  joinNetwork,
  mineBlocks,
  startNetwork,
} from '../testing/private-network.ts'
import { coin, eventually } from '../testing/started.ts'
import { networkDocument } from './network-document.ts'
import { networkView } from './network-view.ts'
import { nodePage } from './node-page.ts'
import { expectAccessible, suiteBrowser } from './testing/browser.ts'
import { maxSteps } from './tree-layout.ts'

const startPair = () => startNetwork({ names: ['alice', 'bob'] })

/** Lets the payee mine the payment, so that it has this many confirmations. */
async function confirm(payer: NetworkNode, payee: NetworkNode, blocks: number): Promise<void> {
  await eventually(() => payee.status().pendingPayments).toBe(1)
  mineBlocks(payee, blocks)
  await agreed(payer, payee)
}

/** A second node named alice mines a block, and then a stranger with this name does. Alice pays the stranger. */
async function payStranger(alice: NetworkNode, name: string) {
  const stranger = await joinNetwork(alice, { name })
  const namesake = await joinNetwork(alice, { name: 'alice' })
  for (const miner of [namesake, stranger]) {
    await agreed(alice, stranger, namesake)
    mineBlocks(miner, 1)
  }
  await agreed(alice, stranger)
  const { id } = await alice.pay(stranger.address, coin)
  const { height } = alice.status().tip
  return { stranger, namesake, id, height }
}

test('only a POST from the page pays, a repeated form pays once, and regtest’s buttons are absent', async () => {
  const [alice, bob] = await startPair()
  const body = `key=1&to=${bob.address}&amount=5&back=//elsewhere.invalid`
  const post = (action: string, origin = alice.url) =>
    fetchPage(alice, `/explorer/${action}`, {
      method: 'POST',
      headers: { origin },
      body,
      redirect: 'manual',
    })
  const read = await fetchPage(alice, `/explorer/pay?${body}`)
  expect(read.headers.get('content-security-policy')).toContain("frame-ancestors 'none'")
  expect((await post('pay', bob.url)).status).toBe(403)
  for (const action of ['mine', 'reorg', 'double-spend'])
    expect((await post(action)).status).toBe(404)
  for (const action of ['hash-rate', 'hash-rate?rate=10001', 'take-back?id=1'])
    expect((await post(action)).status).toBe(400)
  expect(alice.ownPayments()).toEqual([])
  for (const response of await Promise.all([post('pay'), post('pay')]))
    expect(response.headers.get('location')).toBe('/')
  expect(alice.ownPayments()).toHaveLength(1)
})

test('shows the progress of a download instead of a balance, and shows notices as text', async () => {
  const [alice] = await startPair()
  const status = {
    ...alice.status(),
    download: { height: 9, targetHeight: 2_000 },
    notices: [{ kind: 'clock', text: 'The clock of <b>\u202e is ahead.' } as const],
  }
  const view = { ...networkView(alice), status }
  const document = networkDocument(view, nodePage(view, new URLSearchParams()))
  expect(document).toContain('Verified 9 of 2,000 blocks')
  expect(document).toContain('The clock of &lt;b&gt; is ahead.')
  expect(document).not.toContain('You can spend')
})

test('the tree shows the blocks of a double spend that lie deep inside a long fork', async () => {
  const [alice, bob] = await startPair()
  alice.setOnline(false)
  mineBlocks(alice, 4)
  const { id } = await alice.pay(bob.address, 5 * coin)
  mineBlocks(alice, 12)
  mineBlocks(bob, 8)
  await new NetworkClient(bob.directory).pay(alice.directory, bob.address, 5 * coin)
  mineBlocks(bob, 20)
  alice.setOnline(true)
  await agreed(alice, bob)
  for (const path of ['/', `/tx/${id}`]) {
    const document = await (await fetchPage(alice, path)).text()
    expect(document).toContain('<small>the payment</small>')
    expect(document).toContain('<small>double spend</small>')
    expect(document.match(/class="height"/g)).toHaveLength(maxSteps)
  }
})

test('says that the payee of a bumped payment is still paid, and finds short hashes', async () => {
  const [alice, bob] = await startPair()
  const { id } = await alice.pay(bob.address, 5 * coin)
  await alice.rpc('bumpfee', id)
  const read = async (path: string) => await (await fetchPage(alice, path)).text()
  expect(await read('/')).toContain('and pays 5 instead. Only one of the two payments counts.')
  expect(await read(`/search?q=${id.slice(0, 12)}`)).toContain('The payment was undone.')
  const { tip } = alice.node
  expect(await read(`/search?q=${tip.id.slice(-12)}`)).toContain(`<title>Block ${tip.height}`)
  expect(await read(`/search?q=${alice.genesis.slice(-12)}`)).toContain('<title>Block 0')
  expect(await read('/search?q=0123456789ab')).toContain('Search for all 64 digits.')
})

test('every page escapes names, and tells a namesake from the owner', async () => {
  const [alice] = await startPair()
  const { stranger, namesake, id, height } = await payStranger(alice, '<img src=x>')
  const read = async (path: string) => await (await fetchPage(alice, path)).text()
  const textOf = (document: string) => document.replace(/<[^>]*>/g, '').replace(/\s+/g, ' ')
  expect(textOf(await read('/'))).toContain(`alice …${namesake.address.slice(-6)}`)
  for (const path of ['/', `/tx/${id}`, `/search?q=${height}`, `/address/${stranger.address}`]) {
    const document = await read(path)
    expect(document).not.toContain('<img')
    expect(textOf(document)).toContain(`&lt;img src=x&gt; …${stranger.address.slice(-6)}`)
    expect(textOf(document)).not.toMatch(/regtest|BTC|Mine a block|cost nothing/)
  }
})

describe.skipIf(!chromiumFound)(`a node’s page in a browser${unlessFound}`, () => {
  const open = suiteBrowser()
  const text = (page: Page, selector: string) =>
    eventually(async () =>
      (await page.locator(selector).allTextContents()).join('|').replace(/\s+/g, ' '),
    )
  const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })
  const payments = '[aria-label="Your payments"]'

  test('explains mistakes, keeps typing and selections while blocks arrive, and pays once', async () => {
    const [alice, bob] = await startPair()
    const page = await open(alice.pageUrl)
    for (const [to, amount, problem] of [
      ['bob', '5', 'Nothing was paid. That is not an address'],
      [bob.address.slice(0, -1), '5', 'mistyped or incomplete'],
      [bob.address, 'five', 'is not an amount'],
      [bob.address, '9999', 'can be spent now'],
    ] as const) {
      await page.getByLabel('To address').fill(to)
      await page.getByLabel('Coins').fill(amount)
      await page.keyboard.press('Enter')
      await text(page, '#receipt').toContain(problem)
    }
    await page.getByLabel('Coins').fill('2')
    mineBlocks(alice, 1)
    await text(page, '#actions').toContain(`Height ${alice.status().tip.height}`)
    await page.keyboard.type('.5')
    await button(page, 'Pay').dblclick()
    await text(page, payments).toMatch(/2\.5 coins to bob.*waits for a block/)
    await page.getByText(alice.genesis).selectText()
    await agreed(alice, bob)
    await confirm(alice, bob, 2)
    await text(page, payments).toContain('2 confirmations')
    expect(await page.evaluate('String(getSelection())')).toBe(alice.genesis)
    expect(alice.ownPayments()).toHaveLength(1)

    await page.getByLabel('Coins').fill('2.5')
    await page.keyboard.press('Enter')
    await eventually(() => alice.ownPayments()).toHaveLength(2)
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write'])
    await button(page, 'Copy').click()
    await eventually(() => page.evaluate('navigator.clipboard.readText()')).toBe(alice.address)
    await button(page, '10×').click()
    await eventually(() => alice.status().hashesPerSecond).toBe(10_000)
  })

  // axe takes about half of this test's time, so CI runs the test without it.
  for (const usesAxe of [false, true])
    test(
      `carries out a majority attack, and tells payer and payee that the payment is undone${usesAxe ? ', accessibly' : ''}`,
      longUnless(!usesAxe),
      async () => {
        const [alice, bob] = await startPair()
        const { id } = await alice.pay(bob.address, 5 * coin)
        await confirm(alice, bob, 12)
        const [attacker, victim] = [await open(alice.pageUrl), await open(bob.pageUrl)]
        await text(victim, payments).toMatch(/5 coins from alice.*12 confirmations/)
        expect(await button(victim, 'Take this payment back').count()).toBe(0)
        await button(attacker, 'Take this payment back').click()
        await button(attacker, 'Give up').click()
        await text(attacker, '#race').toBe('')

        await button(attacker, 'Go offline').dblclick({ delay: 100 })
        await button(attacker, 'Take this payment back').click()
        await text(attacker, '#race').toContain('has 0 blocks')
        mineBlocks(alice, 1)
        await text(attacker, '#race').toMatch(/is behind.*has 1 block, and the other branch has 12/)
        await text(attacker, '.tree .competing').toContain('you')
        if (usesAxe) await expectAccessible(attacker)
        mineBlocks(alice, 14)
        await text(attacker, '#race').toMatch(/is ahead.*go online/)
        await text(victim, '#undone').toBe('')

        await button(attacker, 'Go online').click()
        await text(victim, '#undone').toContain(
          `A payment of 5 coins to you from alice …${alice.address.slice(-6)} was undone.`,
        )
        await text(attacker, '#race').toContain('Your attack has succeeded')
        await text(attacker, '#undone').toMatch(/Your payment of 5 coins to bob \S+ was undone\./)
        await text(victim, '.tree .stale').toMatch(/you the payment\| 7 blocks\|/)
        if (usesAxe) await expectAccessible(victim)
        await button(victim, 'Dismiss').click()
        await text(victim, '#undone').toBe('')
        await text(victim, payments).toContain('undone')
        await text(victim, '.tree .collapsed').toBe(' 7 blocks| 7 blocks')
        await victim.goto(`${bob.url}/tx/${id}`)
        await text(victim, 'h1').toBe('The payment was undone.')
      },
    )

  test('shows names as text on every page, and does not take a namesake for the owner', {
    tags: 'long',
  }, async () => {
    const [alice] = await startPair()
    const hostile = '"><img src=x onerror=alert(1)>WW'
    const { stranger, namesake, id, height } = await payStranger(alice, hostile)
    const page = await open(alice.pageUrl)
    await text(page, '.tree').toContain(`Block ${height - 1}, alice …${namesake.address.slice(-6)}`)
    for (const path of ['/', `/tx/${id}`, `/search?q=${height}`, `/address/${stranger.address}`]) {
      await page.goto(alice.url + path)
      await text(page, 'main').toContain(`${hostile} …${stranger.address.slice(-6)}`)
      await text(page, 'body').not.toMatch(/regtest|BTC|Mine a block|cost nothing/)
      expect(await page.locator('img').count()).toBe(0)
      await expectAccessible(page)
    }
    await page.getByRole('link', { name: 'Pay this address' }).click()
    expect(await page.getByLabel('To address').inputValue()).toBe(stranger.address)
  })
})
