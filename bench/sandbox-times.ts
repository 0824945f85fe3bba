/// <reference lib="dom" />
import { Random } from '@quorate/primitives/random'
import type { Browser, Locator } from 'playwright-core'
import { readFragment } from '../packages/lab/src/book/sandbox/link.ts'
import { protocolTitles } from '../packages/lab/src/book/sandbox/network/actions.ts'
import { sized } from './size.ts'

const earlyActions = sized(100, 2)
const lateActions = sized(20, 1)
/** A quick reader's time between two presses. */
const pauseMs = sized(200, 0)
/** A reader's time to see what Undo has brought back. */
const pauseAfterUndoMs = sized(1_000, 0)

/** Presses random controls of the sandbox under each protocol, and then Undo and the switch of protocols. */
export async function sandboxTimes(browser: Browser, siteUrl: string) {
  const results: { what: string; ms: number }[] = []
  for (const [protocol, title] of Object.entries(protocolTitles)) {
    const add = (what: string, ms = Number.NaN) =>
      results.push({ what: `sandbox, ${protocol}: ${what}`, ms })
    const page = await browser.newPage({ viewport: { width: 1366, height: 768 } })
    const button = (name: string) => page.getByRole('button', { name, exact: true })
    await page.goto(`${siteUrl}sandbox.html`)
    const timesMs = [await timePress(button('Cut the network'))]
    await timePress(button('Show all controls'))
    await timePress(page.getByRole('radio', { name: title }))
    const random = new Random(1)
    // The other buttons would start a new run, or switch the protocol.
    const actionNames = /^(Pay|Cut|Heal|Let) /
    const controls = page
      .getByRole('switch')
      .or(page.getByRole('button', { name: actionNames, disabled: false }))
    while (timesMs.length < earlyActions + lateActions)
      timesMs.push(await timePress(controls.nth(random.below(await controls.count()))))
    const { run } = readFragment(await page.evaluate(() => location.hash))
    if (run?.protocol !== protocol || run.actions.length !== timesMs.length)
      throw new Error(`the presses did not make one run under ${title}`)
    const sorted = (list: number[]) => list.toSorted((one, other) => one - other)
    add(`median of ${timesMs.length} actions`, sorted(timesMs)[timesMs.length >> 1])
    add(`slowest of the first ${earlyActions}`, sorted(timesMs.slice(0, earlyActions)).at(-1))
    add(`slowest of the next ${lateActions}`, sorted(timesMs.slice(earlyActions)).at(-1))
    add(
      'then another protocol',
      await timePress(page.getByRole('radio', { checked: false }).last()),
    )
    await timePress(page.getByRole('radio', { name: title }))
    add('then Undo', await timePress(button('Undo')))
    add('then Let time pass', await timePress(button('Let time pass'), pauseAfterUndoMs))
    await page.close()
  }
  return results
}

/** By the clock, from when the press is due until the next frame is painted. So work in the background counts too. */
function timePress(control: Locator, afterMs = pauseMs): Promise<number> {
  return control.evaluate(async (element: HTMLElement, delayMs) => {
    const dueMs = performance.now() + delayMs
    await new Promise((resolve) => setTimeout(resolve, delayMs))
    element.click()
    await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)))
    return performance.now() - dueMs
  }, afterMs)
}
