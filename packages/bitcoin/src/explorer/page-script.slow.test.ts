import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { chromiumFound, unlessFound } from '@quorate/operating-system/testing/chromium'
import type { Page, Route } from 'playwright-core'
import { describe, expect, onTestFinished, test } from 'vitest'
import { NetworkClient } from '../network/network-client.ts'
import { mineBlocks, startNetwork, startNode } from '../testing/private-network.ts'
import { eventually, someone, start } from '../testing/started.ts'
import { suiteBrowser } from './testing/browser.ts'
import { pageLink, restart, textIn } from './testing/node-page.ts'

const payAction = /\/explorer\/pay/
const replaced = 'This page can no longer show its node.'
const retryAdvice = 'It is safe to press Pay again on the unchanged form'

async function startAlice() {
  const [alice] = await startNetwork({ names: ['alice'] })
  return alice
}

/** Stops the node, and starts the first node of a new network on its port. */
async function replace(old: { readonly port: number; stop(): Promise<void> }) {
  const other = await startAlice()
  await other.stop()
  const { port } = old
  await old.stop()
  return await startNode({ directory: other.directory, port })
}

async function pay(page: Page, amount?: string): Promise<void> {
  if (amount !== undefined) {
    await page.getByLabel('To address').fill(someone)
    await page.getByLabel('Coins').fill(amount)
  }
  await page.getByRole('button', { name: 'Pay', exact: true }).click()
}

function formOf(page: Page): Promise<string[]> {
  return Promise.all(
    ['key', 'to', 'amount'].map((name) => page.locator(`#pay [name=${name}]`).inputValue()),
  )
}

/** The node gets the request, and the browser gets no response. */
async function loseResponse(route: Route): Promise<void> {
  await route.fetch({ maxRedirects: 0 })
  await route.abort()
}

describe.skipIf(!chromiumFound)(`a page that stays open${unlessFound}`, () => {
  const open = suiteBrowser()

  test('drops the address, the balance and the forms when another node has the port', async () => {
    const alice = await startAlice()
    const pages = [
      await open(pageLink(alice)),
      await open(pageLink(alice)),
      await open(pageLink(alice, `/address/${alice.address}`)),
    ]
    await pages[1]?.getByLabel('Follow the chain').uncheck()
    await replace(alice)
    for (const page of pages) {
      await textIn(page, 'main').toContain(replaced)
      expect(await page.locator('main').textContent()).toContain('quorate status')
      expect(await page.content()).not.toContain(alice.address)
      expect(await page.locator('form').count()).toBe(0)
    }
  })

  test('offers no address while its node is silent, since a new network has other ports', async () => {
    const alice = await startAlice()
    const page = await open(pageLink(alice))
    const shown = () => page.locator('#wallet').ariaSnapshot()
    await alice.stop()
    await textIn(page, '#problem').toContain('does not answer')
    expect(await shown()).not.toContain(alice.address)
    expect(await shown()).toContain('hidden until the node answers')
    await startNode({ directory: alice.directory })
    await eventually(shown).toContain(alice.address)
    expect(await shown()).not.toContain('hidden until')
  })

  test('does not blame the node for a request that a navigation has cancelled', async () => {
    const page = await open(pageLink(await startAlice()))
    const held: Route[] = []
    await page.route('**', (route) => void held.push(route))
    await eventually(() => held.length).toBe(1)
    // Firefox does these two things when the user follows a link. Chromium lets the request finish.
    await page.evaluate("dispatchEvent(new Event('beforeunload'))")
    await held[0]?.abort()
    await eventually(() => held.length).toBe(2)
    expect(await page.locator('#problem').textContent()).toBe('')
    // The user may stay on the page, so a later failure counts.
    await held[1]?.abort()
    await textIn(page, '#problem').toContain('does not answer')
  })

  test('takes status 401 for another node', async () => {
    const page = await open(pageLink(await startAlice()))
    await page.route('**', (route) => route.fulfill({ status: 401, body: 'Unauthorized' }))
    await textIn(page, 'main').toContain(replaced)
  })

  test('cannot pay from the new node before it has noticed the change', async () => {
    const alice = await startAlice()
    const page = await open(pageLink(alice))
    await page.route('**', (route) =>
      route.request().method() === 'GET' ? route.abort() : route.continue(),
    )
    const successor = await replace(alice)
    await pay(page, '5')
    await textIn(page, 'main').toContain(replaced)
    expect(successor.ownPayments()).toEqual([])
  })

  test('cannot pay with a form that names another node', async () => {
    const alice = await startAlice()
    const page = await open(pageLink(alice))
    await page.evaluate(`document.querySelector('#pay [name=node]').value = 'another'`)
    await pay(page, '5')
    await textIn(page, 'main').toContain(replaced)
    expect(alice.ownPayments()).toEqual([])
  })

  test('on regtest, notices a network’s node on its port', async () => {
    const regtest = await start()
    const page = await open(regtest.url)
    await replace({ port: Number(new URL(regtest.url).port), stop: () => regtest.stop() })
    await textIn(page, 'main').toContain(replaced)
  })

  test('says that its node has stopped and is back, although it does not follow the chain', async () => {
    const alice = await startAlice()
    const page = await open(pageLink(alice))
    await page.getByLabel('Follow the chain').uncheck()
    const shown = await page.locator('#actions').textContent()
    mineBlocks(alice, 1)
    await alice.stop()
    await textIn(page, '#problem').toContain('The node does not answer')
    await pay(page, '5')
    await textIn(page, '#receipt').toContain('The node does not answer')
    await restart(alice)
    await textIn(page, '#problem').toBe('')
    await textIn(page, '#receipt').toContain('The node answers again')
    expect(await page.locator('#actions').textContent()).toBe(shown)
  })

  test('keeps the key of a payment whose response is lost, and pays once across a restart', async () => {
    const alice = await startAlice()
    const page = await open(pageLink(alice))
    const [key] = await formOf(page)
    await page.route(payAction, loseResponse, { times: 1 })
    await pay(page, '5')
    await textIn(page, '#receipt').toContain(`The payment may have been made. ${retryAdvice}`)
    await pay(page, 'five')
    await textIn(page, '#receipt').toMatch(
      /Nothing was paid.*earlier payment of 5 .* may have been/,
    )
    const restarted = await restart(alice)
    await page.reload()
    await textIn(page, '#receipt').toContain(retryAdvice)
    expect(await formOf(page)).toEqual([key, someone, '5'])
    await pay(page)
    await textIn(page, '#receipt').toContain('has recorded this payment once')
    expect(restarted.ownPayments()).toHaveLength(1)
    expect(await formOf(page)).toEqual([expect.not.stringContaining(key as string), someone, ''])
    await page.reload()
    expect(await formOf(page)).toEqual([expect.any(String), '', ''])
  })

  test('shows why the outcome is unknown, and keeps the form across the node’s restart', async () => {
    const alice = await startAlice()
    const page = await open(pageLink(alice))
    const [key] = await formOf(page)
    const body = 'The disk is full, so the outcome is unknown.'
    await page.route(payAction, (route) => route.fulfill({ status: 500, body }), { times: 1 })
    await pay(page, '5')
    await textIn(page, '#receipt').toContain(`${body} ${retryAdvice}`)
    await alice.stop()
    await textIn(page, '#problem').toContain('The node does not answer')
    expect(await page.locator('#receipt').textContent()).toContain(body)
    await restart(alice)
    await textIn(page, '#receipt').toContain('The node answers again')
    expect(await formOf(page)).toEqual([key, someone, '5'])
  })

  test.skipIf(process.platform === 'win32')(
    'says that a suspended node does not answer, and pays once when it resumes',
    async () => {
      const alice = await startAlice()
      await alice.stop()
      const program = fileURLToPath(new URL('../testing/room-node.ts', import.meta.url))
      const options = JSON.stringify({ directory: alice.directory, hashesPerSecond: 0 })
      const child = spawn(process.execPath, [program, options])
      onTestFinished(async () => {
        if (child.kill('SIGKILL')) await once(child, 'exit')
      })
      child.stdin.write('\n')
      await once(createInterface(child.stdout), 'line')
      const page = await open(pageLink(alice))
      child.kill('SIGSTOP')
      await pay(page, '5')
      await textIn(page, '#receipt').toContain('The node does not answer')
      await textIn(page, '#problem').toContain('The node does not answer')
      child.kill('SIGCONT')
      await textIn(page, '#receipt').toContain('The node answers again')
      await pay(page)
      await textIn(page, '#receipt').toContain('has recorded this payment once')
      const client = new NetworkClient(alice.directory)
      await eventually(async () => (await client.status()).pendingPayments).toBe(1)
    },
  )
})
