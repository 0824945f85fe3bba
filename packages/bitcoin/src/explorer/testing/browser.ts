import { existsSync } from 'node:fs'
import axe from 'axe-core'
import { type Browser, chromium, type Page } from 'playwright-core'
import { afterAll, beforeAll, expect, onTestFinished } from 'vitest'

/** The headless shell has the same engine, but builds no browser window for each page. */
const headlessShell = '/usr/bin/chromium-headless-shell'
const executablePath =
  process.env.CHROMIUM ?? (existsSync(headlessShell) ? headlessShell : '/usr/bin/chromium')

/** The suffix for a suite's name if its tests are skipped. */
export const missing = existsSync(executablePath) ? '' : ` (needs Chromium at ${executablePath})`

/** Runs Chromium for the current suite. @returns a function that opens a page for the current test */
export function suiteBrowser(): (url: string) => Promise<Page> {
  let browser: Browser
  beforeAll(async () => {
    browser = await chromium.launch({
      executablePath,
      args: ['--disable-gpu', '--disable-background-networking'],
    })
  })
  afterAll(() => browser.close())
  return async (url) => {
    const page = await browser.newPage()
    onTestFinished(() => page.close())
    await page.goto(url)
    return page
  }
}

/** Expects no accessibility violations and no sideways scrolling, on a light desktop and a dark phone. */
export async function expectAccessible(page: Page): Promise<void> {
  await page.evaluate(axe.source)
  for (const [width, colorScheme] of [
    [1_440, 'light'],
    [320, 'dark'],
  ] as const) {
    await page.setViewportSize({ width, height: 800 })
    await page.emulateMedia({ colorScheme })
    const violations = await page.evaluate('axe.run().then(({ violations }) => violations)')
    expect(violations, page.url()).toEqual([])
    expect(await page.evaluate('document.documentElement.scrollWidth'), page.url()).toBe(width)
  }
}
