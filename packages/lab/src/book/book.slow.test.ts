import {
  chromiumFound,
  launchChromium,
  unlessFound,
} from '@quorate/operating-system/testing/chromium'
import type { Browser, BrowserContextOptions, Locator, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { type BuiltPage, buildAndServe } from '../testing/built-page.ts'
import { loadedFiles } from '../testing/download-sizes.ts'
import { Visitor } from '../testing/visitor.ts'
import { chapterNames } from './testing/chapter-texts.ts'
import { operate } from './testing/operate.ts'

/** What a browser's own bars leave of a phone's screen. */
const phone = { width: 375, height: 660 }
/** A chapter's first figure must begin within two of these screens. */
const screens = [
  { width: 390, height: 700 },
  { width: 1366, height: 768 },
]

describe.skipIf(!chromiumFound)(`the book in a browser${unlessFound}`, () => {
  let site: BuiltPage
  let browser: Browser
  const complaints: string[] = []

  beforeAll(async () => {
    site = await buildAndServe()
    browser = await launchChromium()
  })
  afterEach(async () => {
    for (const context of browser.contexts()) await context.close()
    expect(complaints.splice(0)).toEqual([])
  })
  afterAll(async () => {
    await browser?.close()
    await site?.close()
  })

  async function open(path: string, options: BrowserContextOptions = {}): Promise<Visitor> {
    const page = await browser.newPage({ reducedMotion: 'reduce', viewport: phone, ...options })
    page.setDefaultTimeout(60_000)
    page.on('pageerror', (error) => complaints.push(error.message))
    page.on('console', (message) => {
      if (message.type() === 'error') complaints.push(message.text())
    })
    await page.goto(site.siteUrl + path)
    return new Visitor(page, 'keyboard')
  }

  async function load(figure: Locator): Promise<void> {
    await figure.scrollIntoViewIfNeeded()
    await figure.locator('.stage > *').first().waitFor()
    await figure
      .filter({ hasNotText: 'Simulating', hasNot: figure.page().locator('[aria-busy=true]') })
      .waitFor()
  }

  async function expectEarlyFigure(page: Page): Promise<void> {
    // A figure in a quiz's answer is hidden, and does not count.
    const first = page.locator('.live-figure:not(.question *)').first()
    for (const screen of screens) {
      await page.setViewportSize(screen)
      const top = await first.evaluate((figure) => figure.getBoundingClientRect().top + scrollY)
      expect(top, `the first figure's top at width ${screen.width}`).toBeLessThanOrEqual(
        2 * screen.height,
      )
    }
    await page.setViewportSize(phone)
  }

  async function operateFigures(page: Page): Promise<void> {
    for (const question of await page.locator('.question').all())
      await question.getByRole('button', { name: 'Just show me' }).click()
    for (const figure of await page.locator('.live-figure').all()) {
      await load(figure)
      const [name, stage] = [await figure.getAttribute('data-figure'), figure.locator('.stage')]
      expect(await stage.textContent(), `${name}`).not.toMatch(/cannot run|could not be loaded/)
      expect(await operate(figure), `${name}`).toEqual([])
    }
  }

  const paths = ['index', ...chapterNames.map((name) => `book/${name}`)]

  // One tab loads all pages, because a new tab and axe each cost about as much as a chapter's figures.
  test('every figure of every page loads on a phone and can be operated', async () => {
    const { page } = await open('book/index.html')
    for (const path of paths) {
      await page.goto(`${site.siteUrl}${path}.html`)
      await operateFigures(page)
    }
  })

  test.for(paths.map((path, index) => ({ path, index })))(
    '$path has an early figure, and axe finds nothing after its figures were operated',
    { tags: 'long' },
    async ({ path, index }) => {
      const user = await open(`${path}.html`, { colorScheme: index % 2 === 0 ? 'light' : 'dark' })
      if (path !== 'index') await expectEarlyFigure(user.page)
      await operateFigures(user.page)
      expect(await user.barriers()).toEqual([])
    },
  )

  test('a question reveals nothing until it is answered, and the reader mounts a Sybil attack by keyboard', async () => {
    const user = await open('book/sybil.html')
    expect(await user.page.getByText('only a key').isVisible()).toBe(false)
    await user.press(/^A way to forge/)
    expect(await user.read('.outcome')).toMatch(/^No\. The answer: Nothing/)
    await load(user.page.locator('[data-figure=sybil-attack]'))
    await user.sees('still do not disagree')
    for (const key of ['Tab', 'ArrowRight', 'ArrowRight']) await user.page.keyboard.press(key)
    await user.sees('You have broken it')
  })

  test('the first scene is operated by dragging with a mouse, by dragging with a finger, and by a tap', async () => {
    const { page } = await open('', { hasTouch: true })
    const figure = page.locator('[data-figure=scene-order]')
    const payment = figure.getByRole('button', { name: /^Deliver “.100 to Ben/ })
    const { x = 0, y = 0 } = (await payment.boundingBox()) ?? {}
    const [from, to] = [
      { x: x + 40, y: y + 15 },
      { x: x + 40, y: y + 115 },
    ]
    const touch = await page.context().newCDPSession(page)
    const ways = [
      async () => {
        await page.mouse.move(from.x, from.y)
        await page.mouse.down()
        await page.mouse.move(to.x, to.y, { steps: 4 })
        await page.mouse.up()
      },
      async () => {
        await touch.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [from] })
        for (const point of [{ ...to, y: y + 60 }, to])
          await touch.send('Input.dispatchTouchEvent', { type: 'touchMove', touchPoints: [point] })
        await touch.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] })
      },
      () => payment.tap(),
    ]
    for (const deliver of ways) {
      await deliver()
      await figure.getByText('You turned $100 into $200').waitFor()
      await figure.getByRole('button', { name: 'Back' }).dispatchEvent('click')
    }
  })

  test('a solution played by keyboard survives a reload, and its link replays it for somebody else', async () => {
    const user = await open('book/paxos.html#figure-paxos-break-it', {
      permissions: ['clipboard-read', 'clipboard-write'],
    })
    const { page } = user
    const figure = page.locator('[data-figure=paxos-break-it]')
    await figure.getByRole('switch', { name: 'Wait for a majority' }).press('Space')
    for (const name of ['Propose A', 'Propose B'])
      await figure.getByRole('button', { name }).press('Enter')
    await page.keyboard.press('ArrowLeft')
    await user.sees('waits for nobody')
    await page.keyboard.press('ArrowRight')
    await page.reload()
    for (const text of ['You did it', 'solved']) await figure.getByText(text).waitFor()
    await figure.getByRole('button', { name: 'Copy link' }).click()
    await user.sees('Copied')
    const path = (await page.evaluate(() => navigator.clipboard.readText())).replace(
      site.siteUrl,
      '',
    )
    const teacher = await open(path)
    await teacher.sees('Two nodes have decided different values')
    expect(await teacher.page.getByText('✓ solved').count()).toBe(0)
    await teacher.page.goto(site.siteUrl + path.replace('ballot2', 'ballot7'))
    await teacher.sees('The moves in this link do not fit')
    await teacher.page.goto(site.siteUrl + path.replace('ballot2', 'ballot2_shown'))
    await teacher.sees('The moves in this link come from “Show me”')
    await figure.getByRole('button', { name: 'Turn the rule back on' }).press('Enter')
    await user.sees('The rule blocks your attack here')
    expect(await figure.locator('.game-lesson code').first().textContent()).toContain(
      'get majority()',
    )
    expect(await user.barriers()).toEqual([])
    await figure.getByRole('button', { name: 'Choose another rule' }).last().press('Enter')
    // The reader was at the lesson, far below the rules.
    const { y = -1, height = 0 } = (await figure.locator('.game-rules').boundingBox()) ?? {}
    expect([y >= 0, y + height <= phone.height]).toEqual([true, true])
  })

  test('a solution that “Show me” began earns no tick, also after a reload', async () => {
    const user = await open('book/paxos.html#figure-paxos-break-it')
    const figure = user.page.locator('[data-figure=paxos-break-it]')
    await figure.getByRole('switch', { name: 'Wait for a majority' }).press('Space')
    for (const name of ['Show me', 'Pause', 'Next'])
      await figure.getByRole('button', { name }).click()
    await user.page.reload()
    await figure.getByRole('button', { name: 'Propose B' }).press('Enter')
    await user.sees('Two nodes have decided different values')
    expect(await figure.getByText('✓ solved').count()).toBe(0)
  })

  test('a figure says when it has no further view', async () => {
    const user = await open(
      'book/tendermint-and-hotstuff.html?hotstuff-break-it=_A1.A2.A3.A4.A5.A6.A7.A8.A9#figure-hotstuff-break-it',
    )
    await user.sees('This is the last view of the figure.')
  })

  test('“Show me” plays a solution, and a figure goes full screen', async () => {
    const user = await open('book/raft.html#figure-raft-stale-read', {
      viewport: { width: 1366, height: 768 },
    })
    const figure = user.page.locator('[data-figure=raft-stale-read]')
    for (const name of ['Read from server 0', 'Show me'])
      await figure.getByRole('button', { name }).click()
    await user.sees('The history is not linearizable')
    await figure.getByRole('button', { name: 'Full screen' }).click()
    await figure.getByRole('button', { name: 'Leave full screen' }).waitFor()
    await user.page.keyboard.press('PageUp')
    await user.sees('The history is linearizable')
  })

  test('the landing page can be operated after 150 kB, and loads no protocol until the reader scrolls', async () => {
    const { page } = await open('', { viewport: { width: 1366, height: 768 } })
    await page.locator('[data-figure=scene-order] .target').first().waitFor()
    const { urls, bytes } = await loadedFiles(page)
    expect(bytes).toBeLessThan(150_000)
    expect(urls.filter((url) => /raft|paxos|worker/.test(url))).toEqual([])
  })

  test('the reader mines a block, tampers with a chain and repairs it', async () => {
    const user = await open('book/proof-of-work.html')
    await load(user.page.locator('[data-figure=mine-block]'))
    await user.press('Mine')
    await user.sees(/^Found, after/)
    await load(user.page.locator('[data-figure=tampering]'))
    await user.page.getByLabel(/^Block 2/).fill('30')
    for (const block of [2, 3]) {
      await user.sees(`The hash of block ${block} lacks its zeros`)
      await user.press(`Mine block ${block} again`)
    }
    await user.sees('the chain is valid')
  })

  test('the threshold is searched only on screen, once for each rule, and moves with the rule', {
    tags: 'long',
  }, async () => {
    const { page } = await open('book/incentives.html')
    let searches = 0
    page.on('worker', (worker) => {
      if (worker.url().includes('tie-rules')) searches += 1
    })
    await load(page.locator('[data-figure=rewards]'))
    expect(searches).toBe(0)
    const figure = page.locator('[data-figure=tie-rules]')
    const markerOf = async (code: string) => {
      await figure.locator('[aria-busy=false]', { hasText: code }).waitFor()
      return (await figure.locator('.threshold').boundingBox())?.x ?? 0
    }
    await load(figure)
    const before = await markerOf('=> first')
    await figure.getByRole('radio', { name: 'First seen' }).press('ArrowRight')
    expect(await markerOf('second.hash < first.hash')).toBeLessThan(before - 100)
    await page.keyboard.press('ArrowLeft')
    expect([await markerOf('=> first'), searches]).toEqual([before, 2])
  })

  test('a playback loads only near the screen, plays only on it, and links to its moment in the lab', async () => {
    const { page } = await open('book/longest-chain.html', { reducedMotion: 'no-preference' })
    const playback = page.locator('[data-figure=gossip]')
    const far = page.locator('[data-figure=difficulty]')
    const position = async () =>
      Number(await playback.getByRole('progressbar').getAttribute('value'))
    await load(playback)
    await expect.poll(position, { timeout: 60_000 }).toBeGreaterThan(0)
    expect(await far.locator('.figure-controls').count()).toBe(0)
    await load(far)
    const stopped = await position()
    await page.evaluate(async () => {
      for (let frame = 0; frame < 5; frame += 1) await new Promise(requestAnimationFrame)
    })
    expect(await position()).toBe(stopped)
    while ((await position()) < 1) await playback.getByRole('button', { name: 'Next' }).click()
    const lab = playback.getByRole('link', { name: 'Open in the lab' })
    expect(await lab.getAttribute('href')).toMatch(/lab.html#protocol=nakamoto.*&at=\d/)
    await lab.click()
    await page.locator('.verdicts[aria-busy=false]').waitFor()
  })

  test('without JavaScript, an answer is folded away and can be opened', async () => {
    const { page } = await open('book/sybil.html', { javaScriptEnabled: false })
    expect(await page.getByText('only a key').isVisible()).toBe(false)
    await page.getByText('Show the answer').click()
    expect(await page.getByText('only a key').isVisible()).toBe(true)
  })
})
