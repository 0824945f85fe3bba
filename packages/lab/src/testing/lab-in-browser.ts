import { launchChromium } from '@quorate/operating-system/testing/chromium'
import type { Browser, BrowserContextOptions, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect } from 'vitest'
import { type BuiltPage, buildAndServe } from './built-page.ts'
import { Visitor, type Way } from './visitor.ts'

export const phone = { viewport: { width: 360, height: 740 }, hasTouch: true }

export type LabInBrowser = ReturnType<typeof labInBrowser>

/**
 * Builds and serves the lab, and starts a browser, for the tests of the enclosing suite. A test fails if a page
 * logs an error.
 */
export function labInBrowser() {
  let site: BuiltPage
  let browser: Browser
  /** The errors that the page logged. */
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

  /** The page has reduced motion by default, so that the cursor stays still. */
  async function newPage(options: BrowserContextOptions = {}): Promise<Page> {
    const page = await browser.newPage({
      reducedMotion: 'reduce',
      permissions: ['clipboard-read', 'clipboard-write'],
      ...options,
    })
    page.setDefaultTimeout(60_000)
    page.on('pageerror', (error) => complaints.push(error.message))
    page.on('console', (message) => {
      if (message.type() === 'error') complaints.push(message.text())
    })
    return page
  }

  async function open(
    address = '',
    way: Way = 'mouse',
    options: BrowserContextOptions = {},
  ): Promise<Visitor> {
    const visitor = new Visitor(await newPage(options), way)
    await go(visitor, address)
    return visitor
  }

  async function go(visitor: Visitor, address: string): Promise<void> {
    const before = await visitor.page.$('main')
    await visitor.page.goto(new URL(address, site.url).href)
    await before?.waitForElementState('hidden')
    await visitor.settle()
  }

  return {
    get site() {
      return site
    },
    get browser() {
      return browser
    },
    newPage,
    open,
    go,
  }
}
