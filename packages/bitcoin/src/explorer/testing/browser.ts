import { launchChromium } from '@quorate/operating-system/testing/chromium'
import axe from 'axe-core'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, onTestFinished } from 'vitest'

/** Runs Chromium for the current suite. @returns a function that opens a page, in a new profile, for the current test */
export function suiteBrowser(): (url: string) => Promise<Page> {
  let browser: Browser
  beforeAll(async () => {
    browser = await launchChromium()
  })
  afterAll(() => browser.close())
  return async (url) => {
    const context = await browser.newContext()
    onTestFinished(() => context.close())
    const page = await context.newPage()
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
