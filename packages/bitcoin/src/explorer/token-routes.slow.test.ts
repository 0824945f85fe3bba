import { once } from 'node:events'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { chromiumFound, unlessFound } from '@quorate/operating-system/testing/chromium'
import type { Page } from 'playwright-core'
import { describe, expect, onTestFinished, test } from 'vitest'
import { mineBlocks, startNetwork, startNode, tokenOf } from '../testing/private-network.ts'
import { coin, eventually, someone } from '../testing/started.ts'
import { expectAccessible, suiteBrowser } from './testing/browser.ts'

const startPair = () => startNetwork({ names: ['alice', 'bob'] })

test('without its own token, a node shows no page and takes no action', async () => {
  const [alice, bob] = await startPair()
  const { id } = await alice.pay(bob.address, coin)
  const body = `to=${someone}&amount=5&rate=100&online=false&id=${id}`
  const actions = ['pay', 'hash-rate', 'connection', 'take-back', 'give-up', 'dismiss']
  const pages = ['/', '/search', `/tx/${id}`, `/address/${alice.address}`, '/nothing']
  const requests = [
    ...pages.map((path) => [path, {}] as const),
    ...actions.map((name) => [`/explorer/${name}`, { method: 'POST', body }] as const),
  ]
  for (const [path, options] of requests)
    for (const [query, headers] of [
      ['', {}],
      ['?token=', {}],
      [`?token=${tokenOf(bob)}`, {}],
      ['', { authorization: `token ${tokenOf(alice).slice(1)}` }],
    ] as const) {
      const response = await fetch(alice.url + path + query, { ...options, headers })
      expect(response.status, path + query).toBe(401)
      expect(await response.text()).toMatch(/^[^\n]*quorate status[^\n]*\n$/)
    }
  expect(alice.ownPayments()).toHaveLength(1)
  expect(alice.status()).toMatchObject({ isOnline: true, hashesPerSecond: 0, takeBack: undefined })

  for (const path of ['/', '/explorer.js', '/explorer.js/', '/explorer.css', '/continue.js']) {
    const response = await fetch(alice.url + path, { headers: { accept: 'text/html' } })
    expect(await response.text(), path).not.toContain(tokenOf(alice))
    expect(response.headers.has('set-cookie')).toBe(false)
  }
})

test('a script gives the token in the query or in a header, and no page or log repeats it', async () => {
  const [alice] = await startPair()
  const token = tokenOf(alice)
  const body = `to=${someone}&amount=5`
  const headers = { authorization: `token ${token}` }
  const pay = `${alice.url}/explorer/pay`
  expect((await fetch(pay, { method: 'POST', body, headers })).status).toBe(200)
  // A client that follows the redirect must not take its payment for refused.
  expect((await fetch(`${pay}?token=${token}`, { method: 'POST', body })).status).toBe(200)
  expect(alice.ownPayments()).toHaveLength(2)
  // This many rewards need links to further rows.
  mineBlocks(alice, 60)
  const page = await (await fetch(`${alice.url}/address/${alice.address}?token=${token}`)).text()
  expect(page).toContain('href="?')
  expect(page + alice.lines.join() + JSON.stringify(alice.status())).not.toContain(token)
})

test('a token survives a restart, and a missing or damaged token is replaced', async () => {
  const [alice] = await startNetwork({ names: ['alice'] })
  const { directory } = alice
  const path = join(directory, 'page-token')
  const tokens = [tokenOf(alice)]
  await alice.stop()
  // A directory of version 0.8 lacks the file.
  for (const change of [() => {}, () => rmSync(path), () => writeFileSync(path, '')]) {
    change()
    const node = await startNode({ directory })
    tokens.push(tokenOf(node))
    expect(readFileSync(path, 'utf8')).toBe(`${tokenOf(node)}\n`)
    expect((await fetch(node.pageUrl)).status).toBe(200)
    expect((await fetch(`${node.url}/?token=`)).status).toBe(401)
    await node.stop()
  }
  expect(tokens[1]).toBe(tokens[0])
  expect(new Set(tokens).size).toBe(3)
})

describe.skipIf(!chromiumFound)(`the token in a browser${unlessFound}`, () => {
  const open = suiteBrowser()
  const locked = 'This page needs the node’s token.'
  const heading = (page: Page) => eventually(() => page.locator('h1').allTextContents())
  const owner = (page: Page) => eventually(() => page.locator('.home').allTextContents())

  test('links, search, reload, back and new tabs work, and the address never has the token', async () => {
    const [alice, bob] = await startPair()
    const page = await open(alice.pageUrl)
    expect(page.url()).toBe(`${alice.url}/`)
    const addresses: string[] = []
    page.on('request', (request) => addresses.push(request.url()))
    await page.getByRole('searchbox').fill('1')
    await page.keyboard.press('Enter')
    await eventually(() => page.title()).toContain('Block 1')
    await page.reload()
    expect(await page.title()).toContain('Block 1')
    await page.goBack()
    await page.getByRole('link', { name: 'Pay this miner' }).click()
    await page.waitForURL(/\?to=/)
    await page.getByLabel('Coins').fill('2')
    await page.keyboard.press('Enter')
    await eventually(() => alice.ownPayments()).toHaveLength(1)
    expect(await page.getByText(locked).count()).toBe(0)
    expect(addresses.join()).not.toContain(tokenOf(alice))

    const tab = await page.context().newPage()
    await tab.goto(bob.url)
    await heading(tab).toEqual([locked])
    await expectAccessible(tab)
    await tab.goto(bob.pageUrl)
    for (const node of [alice, bob]) {
      await tab.goto(node.url)
      await owner(tab).toEqual([`Your node: ${node.name}`])
    }
    // A wrong link does not replace the token that the browser has.
    await tab.goto(`${alice.url}/?token=${tokenOf(bob)}`)
    await owner(tab).toEqual(['Your node: alice'])
    expect(tab.url()).toBe(`${alice.url}/`)
  })

  test('another port never receives the token', async () => {
    const [alice] = await startNetwork({ names: ['alice'] })
    const received: string[] = []
    const other = createServer(({ url = '', rawHeaders }, response) => {
      received.push(url, ...rawHeaders)
      response.writeHead(200, { 'Content-Type': 'text/html' }).end('<h1>Other</h1>')
    })
    onTestFinished(() => other.close().closeAllConnections())
    await once(other.listen(0, '127.0.0.1'), 'listening')
    const page = await open(alice.pageUrl)
    await page.evaluate(
      `location.assign('http://127.0.0.1:${(other.address() as AddressInfo).port}/visit')`,
    )
    await heading(page).toEqual(['Other'])
    const readable = await page.evaluate(
      'JSON.stringify([document.cookie, document.referrer, localStorage, sessionStorage, window.name])',
    )
    expect(received).toContain('/visit')
    expect(received.join() + readable).not.toContain(tokenOf(alice))
  })

  test('the token of an earlier network is tried once, and its open page cannot use the new token', async () => {
    const [earlier] = await startNetwork({ names: ['alice'] })
    const [stopped] = await startNetwork({ names: ['bob'] })
    const page = await open(earlier.pageUrl)
    // The open page reaches the later node only after the browser has that node's token.
    await page.route('**', (route) => route.abort())
    await Promise.all([earlier.stop(), stopped.stop()])
    const later = await startNode({ directory: stopped.directory, port: earlier.port })
    const tab = await page.context().newPage()
    const types: string[] = []
    tab.on('request', (request) => types.push(request.resourceType()))
    await tab.goto(later.url)
    await heading(tab).toEqual([locked])
    expect(types.filter((type) => ['document', 'xhr'].includes(type))).toEqual(['document', 'xhr'])

    await tab.goto(later.pageUrl)
    const [poll] = await Promise.all([page.waitForResponse(`${later.url}/`), page.unrouteAll()])
    expect(poll.status()).toBe(401)
    await page.reload()
    await owner(page).toEqual(['Your node: bob'])
  })
})
