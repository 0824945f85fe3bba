import type { Browser } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { type BuiltPage, buildAndServe } from './testing/built-page.ts'
import { chromiumFound, launchChromium, unlessFound } from './testing/chromium.ts'
import { Visitor } from './testing/visitor.ts'

describe.skipIf(!chromiumFound)(`a first visit${unlessFound}`, { timeout: 600_000 }, () => {
  let site: BuiltPage
  let browser: Browser

  beforeAll(async () => {
    site = await buildAndServe()
    browser = await launchChromium()
  })
  afterEach(async () => {
    for (const context of browser.contexts()) await context.close()
  })
  afterAll(async () => {
    await browser?.close()
    await site?.close()
  })

  async function open(address = '', width = 1366): Promise<Visitor> {
    const page = await browser.newPage({
      reducedMotion: 'reduce',
      viewport: { width, height: 768 },
    })
    page.setDefaultTimeout(60_000)
    await page.goto(site.url + address)
    const user = new Visitor(page, 'keyboard')
    await user.settle()
    return user
  }

  test('it opens on a healthy cluster, and the tour shows an election and a commit, once', async () => {
    const user = await open()
    expect(await user.read('.clock, .fault-list')).toMatch(/None yet.*0\.0000/s)
    expect(await user.barriers()).toEqual([])
    await user.press('Take the tour')
    expect(await user.read('.step h2')).toBe('Node 1 leads term 1')
    await user.press('Next')
    expect(await user.read('.step h2')).toBe('Node 1 commits entry 1')
    for (const button of ['Next', 'Next', 'Next', 'Done']) await user.press(button)
    expect(await user.page.locator(':focus').getAttribute('aria-label')).toBe('Play')
    await user.page.reload()
    await user.settle()
    expect(await user.read('.tour')).toBe('')
  })

  test.for(['?embed=1', '#protocol=raft&for=1s', '#at=1s'])('%s has no tour', async (address) => {
    expect(await (await open(address)).read('.tour')).toBe('')
  })

  test('a phone has room for the links to the site, the tour and the legend', async () => {
    const user = await open('', 360)
    expect(await user.find('Book', 'link').getAttribute('href')).toBe('book/index.html')
    expect(await user.barriers()).toEqual([])
    await user.press('No, thanks')
    await user.press('Legend')
    await user.sees('asks for a vote or a promise')
    expect(await user.barriers()).toEqual([])
    await user.page.keyboard.press('Escape')
    expect(await user.read(':focus')).toBe('Legend')
  })

  test('every log is on a laptop’s screen, and field names appear only on request', async () => {
    const user = await open('#at=3.79s')
    const hidden = await user.page
      .locator('.scene')
      .evaluate(({ scrollHeight, clientHeight }) => scrollHeight - clientHeight)
    expect(hidden).toBe(0)
    expect(await user.read('.step')).toMatch(/state\s+leads\s+was: asks for votes/)
    expect(await user.read('.step')).not.toContain('nextIndex')
    await user.page.getByText('Raw state changes').press('Enter')
    await user.sees('nextIndex')
  })

  test('while a protocol loads, the previous one is not shown under its name', async () => {
    const user = await open('#protocol=byzantine-generals')
    const shown = await user.page
      .getByLabel('Protocol')
      .evaluate(async (list: HTMLSelectElement) => {
        list.value = 'nakamoto'
        list.dispatchEvent(new Event('change'))
        // The page redraws in a microtask, before the worker can answer.
        await Promise.resolve()
        return document.body.textContent
      })
    expect(shown).not.toMatch(/lieutenant|IC1/)
    await user.sees('Hash power')
  })

  test('a node is made Byzantine from one list, which describes each attack', async () => {
    const user = await open('#protocol=pbft&network=wan&clients=1&for=1s')
    await user.press(/^0 primary/)
    await user.press('make Byzantine')
    await user.sees('a primary equivocates')
    expect(await user.read('.actions button')).toBe('apply\ncancel')
    expect(await user.barriers()).toEqual([])
    await user.page.getByLabel('Byzantine strategy').selectOption('silent')
    await user.press('apply')
    expect(await user.read('.fault-list')).toContain('Node 0 is Byzantine: silent')
  })
})
