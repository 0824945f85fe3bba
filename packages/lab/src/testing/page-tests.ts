import { expect, test } from 'vitest'
import { settingsOf } from '../scenario-address.ts'
import { textOf } from '../setting-texts.ts'
import { broken, hashHere, twoLeaders } from './addresses.ts'
import type { LabInBrowser } from './lab-in-browser.ts'

/** Declares the tests of what a visitor must be able to do with the mouse alone, and with the keyboard alone. */
export function testInteractions({ open }: LabInBrowser, way: 'mouse' | 'keyboard'): void {
  test('the leader crashes, another is elected, the network is partitioned, and a shared link reproduces the run', async () => {
    const user = await open(twoLeaders, way)
    expect(await user.barriers()).toEqual([])
    await user.press(/^4 leads term 2 ?,/)
    await user.press('crash')
    await user.find('4 down').waitFor()
    await user.press('a new leader')
    await user.find(/^\d leads term 3 ?,/).waitFor()
    await user.press('partition')
    await user.find('heal the network').waitFor()
    await user.press('Share')
    await user.sees('This link works only on this computer')
    await user.press('Copy the link')
    await user.sees('Link copied')
    const { hash } = new URL(await user.page.evaluate(() => navigator.clipboard.readText()))
    const other = await open(hash)
    expect(await other.read('.clock, .moment')).toBe(await user.read('.clock, .moment'))
    expect(await other.traceHash()).toBe(hashHere(hash))
  })

  test('dropping a message can be undone, redone and removed', async () => {
    const user = await open(twoLeaders, way)
    await user.press(/from 4 to 2$/)
    await user.press('drop')
    expect(await user.read('.fault-list')).toContain('drop appendEntries from node 4 to node 2')
    await user.press('Undo')
    expect(await user.read('.fault-list')).not.toContain('drop')
    await user.press('Redo')
    expect(await user.traceHash()).toBe(hashHere(user.fragment))
    await user.press(/^Remove: drop/)
    expect(user.fragment).not.toContain('intervene')
  })

  test('the explanation of a violation links to its events, and the shrunk run opens beside it', async () => {
    const user = await open(broken, way)
    await user.press('Explain it')
    const events = user.page.locator('.explanation .listed').first().locator('[data-step]')
    const [first, last] = [events.first(), events.last()]
    if (way === 'mouse') await first.click()
    else {
      await user.find('Explanation', 'tabpanel').press('Tab')
      await user.page.keyboard.press('Enter')
    }
    expect(await user.read('.verdicts .all, .where')).toContain(
      `Violated later\nStep ${await first.getAttribute('data-step')}\n`,
    )
    await user.press('Go there')
    expect(await user.read('.verdicts .all, .where')).toContain(
      `Violated\nStep ${await last.getAttribute('data-step')}\n`,
    )
    await user.press('Shrink it')
    await user.sees(/^2 nodes, 1 fault, \d\d events/)
    expect(await user.barriers()).toEqual([])
    await user.press('Open it alone', 'link')
    await user.find('Shrink it').waitFor()
    expect(await user.traceHash()).toBe(hashHere(user.fragment))
  })

  test('a link with chaos states what was drawn, and keeps it when a fault is injected', async () => {
    const earlier = '#protocol=pbft&nodes=4&chaos&seed=5&for=2s'
    const user = await open(earlier, way)
    const drawn = () => textOf(settingsOf(user.fragment), 'drawn')
    expect(await user.traceHash()).toBe(hashHere(earlier))
    expect(hashHere(user.fragment)).toBe(hashHere(earlier))
    const stated = drawn()
    expect(JSON.parse(stated ?? '')).toMatchObject({ byzantine: expect.any(Array) })
    await user.press('partition')
    expect(await user.traceHash()).toBe(hashHere(user.fragment))
    expect(user.fragment).toContain('intervene=partition')
    expect(drawn()).toBe(stated)
  })

  test('a violation outside of the assumptions is shown as one, with a note', async () => {
    const user = await open(
      '#protocol=pbft&nodes=4&network=wan&clients=2&reads=0&allow-excess-faults&byzantine=0=equivocates&byzantine=3=equivocates&at=4s',
      way,
    )
    await user.sees('beyond what PBFT assumes')
    expect(await user.read('.verdicts')).toMatch(/^Violated.*“state-machine safety”/s)
    expect(await user.barriers()).toEqual([])
  })

  test('protocols side by side share a cursor and injected faults', async () => {
    const user = await open('#compare=raft,pbft&for=4s&at=2s', way)
    await user.press(/^3 /)
    await user.press('crash')
    await user.press('Add a protocol')
    const down = user.page.getByRole('button', { name: '3 down' })
    expect(await down.count()).toBe(3)
    expect(await user.read('.results')).toMatch(/Raft\s+PBFT\s+Nakamoto.*verdict\s+\w+/s)
    expect(await user.barriers()).toEqual([])
    await user.page.keyboard.press('Home')
    expect(await down.count()).toBe(0)
  })
}

/** Tests that each address opens its challenge, or the same run as in Node.js. */
export function testAddresses(lab: LabInBrowser, addresses: readonly string[]): void {
  test.for(addresses)('the address %s opens', async (address) => {
    const user = await lab.open(lab.site.siteUrl + address)
    const [[kind] = []] = settingsOf(address)
    await user.page.waitForURL(({ pathname }) => pathname.endsWith('lab.html'))
    await user.page
      .locator(kind === 'challenge' ? '.task' : '.clock')
      .first()
      .waitFor()
    await user.settle()
    if (kind === 'protocol') expect(await user.traceHash()).toBe(hashHere(address))
  })
}
