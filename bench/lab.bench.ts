/// <reference lib="dom" />
/**
 * The lab in headless Chromium: download size, time to the first picture, cost per frame, and the time to
 * seek in a long run. Thread time is the processor time of the page's thread, so other load on the machine
 * hardly affects it. `LAB_EVENTS` sets the length of the long run. It ends with the landing page, the
 * sandbox and the book's figures, and `--book` measures only those.
 */

import { addAll } from '@quorate/primitives/long-lists'
import { maxOf } from '@quorate/protocol-api'
import type { Page } from 'playwright-core'
import { chapterNames } from '../packages/lab/src/book/testing/chapter-texts.ts'
import { firstMoveSelectors } from '../packages/lab/src/book/testing/operate.ts'
import { buildAndServe } from '../packages/lab/src/testing/built-page.ts'
import { downloadSizes, loadedFiles } from '../packages/lab/src/testing/download-sizes.ts'
import {
  chromiumFound,
  launchChromium,
  unlessFound,
} from '../packages/operating-system/src/testing/chromium.ts'
import { sandboxTimes } from './sandbox-times.ts'
import { sized } from './size.ts'

if (!chromiumFound) {
  console.log(`the lab${unlessFound}`)
  process.exit()
}

const frames = sized(120, 2)
const warmUpFrames = sized(30, 1)
const moments = sized(41, 3)
const visits = sized(5, 1)
const calm = 'network=wan&clients=2&think-time=100ms&for=3s&at=2s'
/** Five Raft nodes with the default clients take about this many events per decision. */
const eventsPerDecision = 20

const site = await buildAndServe()
const browser = await launchChromium()
try {
  if (!process.argv.includes('--book')) await measureLab()
  await measureLandingPage()
  for (const { what, ms } of await sandboxTimes(browser, site.siteUrl)) print(what, ms, 'ms', 100)
  await measureFigures(
    sized(['index', ...chapterNames.map((name) => `book/${name}`)], ['book/flp']),
  )
} finally {
  await browser.close()
  await site.close()
}

async function measureLab(): Promise<void> {
  const { firstPicture, withCheckers, data } = await downloadSizes(browser, site.url)
  print('scripts before the first picture', firstPicture / 1000, 'kB', 60)
  print('scripts with Raft and its checkers', withCheckers / 1000, 'kB', 300)
  print('data: the first scene and the catalogue', data / 1000, 'kB')
  await measureStart()
  await measureFrames('Raft, 7 nodes', `raft&nodes=7&${calm}`, 8)
  await measureFrames('PBFT, 7 nodes', `pbft&nodes=7&${calm}`, 8)
  await measureFrames('Raft, 100 nodes', `raft&nodes=${sized(100, 9)}&${calm}`, 16)
  await measureFrames('Nakamoto, 100 nodes', `nakamoto&nodes=${sized(100, 9)}&until=3`, 16)
  await measureLongRun(Number(process.env.LAB_EVENTS ?? sized(1_000_000, 5_000)))
}

function print(what: string, value: number, unit: string, budget?: number): void {
  const verdict = budget === undefined ? '' : `${value <= budget ? 'within' : 'OVER'} ${budget}`
  console.log(`${what.padEnd(52)}${value.toFixed(1).padStart(9)} ${unit.padEnd(4)}${verdict}`)
}

async function open(fragment: string) {
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 } })
  page.setDefaultTimeout(sized(1_800_000, 60_000))
  const tools = await page.context().newCDPSession(page)
  await tools.send('Performance.enable', { timeDomain: 'threadTicks' })
  await page.goto(site.url + fragment, { waitUntil: 'commit' })
  const threadMs = async () => {
    const { metrics } = await tools.send('Performance.getMetrics')
    return 1000 * (metrics.find(({ name }) => name === 'TaskDuration')?.value ?? Number.NaN)
  }
  return { page, tools, threadMs }
}

async function measureStart(): Promise<void> {
  const { page, threadMs } = await open('')
  const shown = await page.waitForFunction(
    () => document.querySelector('.node') && performance.now(),
  )
  print('first picture, by the clock', Number(await shown.jsonValue()), 'ms', 1000)
  print('first picture, thread time', await threadMs(), 'ms')
  await page.close()
}

async function measureFrames(title: string, scenario: string, budgetMs: number): Promise<void> {
  const { page, threadMs } = await open(`#protocol=${scenario}`)
  await page.locator('.verdicts[aria-busy=false]').waitFor()
  await page.evaluate(() => {
    // Each frame advances the run by 1/60 s, however long a busy machine takes to draw it.
    const request = requestAnimationFrame
    let nowMs: number | undefined
    let latest = 0
    window.requestAnimationFrame = (draw) =>
      request((real) => {
        if (real !== latest) nowMs = nowMs === undefined ? performance.now() : nowMs + 1000 / 60
        latest = real
        draw(nowMs ?? real)
      })
    document.querySelector<HTMLElement>('.play')?.click()
  })
  await passFrames(page, warmUpFrames)
  const before = await threadMs()
  await passFrames(page, frames)
  print(`a frame, thread time: ${title}`, ((await threadMs()) - before) / frames, 'ms', budgetMs)
  await page.close()
}

function passFrames(page: Page, count: number): Promise<void> {
  return page.evaluate(async (left) => {
    for (let frame = 0; frame < left; frame += 1) await new Promise(requestAnimationFrame)
  }, count)
}

async function measureLongRun(events: number): Promise<void> {
  const started = performance.now()
  const { page, tools, threadMs } = await open(
    `#protocol=raft&until=${Math.ceil(events / eventsPerDecision)}`,
  )
  // A tiny run may be recorded before the page has shown a part that is not.
  const hasBegun = sized('.unrecorded', '.verdicts[aria-busy=false]')
  await page.locator(hasBegun).waitFor({ state: 'attached' })
  await page.locator('.unrecorded').waitFor({ state: 'detached' })
  const recordingSeconds = (performance.now() - started) / 1000
  await jump(page, [1])
  print(
    `recording a run up to ${await page.locator('.where span').first().textContent()}, by the clock`,
    recordingSeconds,
    's',
  )
  // The targets are commits, since `jump` needs a step nearby.
  const commits = (await page.locator('.commits path').last().getAttribute('d')) ?? ''
  const shares = commits
    .split('M')
    .slice(3)
    .map((stroke) => Number.parseFloat(stroke) / 1000)
  const before = await threadMs()
  const targets = Array.from(
    { length: moments },
    (_, turn) => shares[Math.floor(shares.length * ((turn * 0.618) % 1))] ?? 1,
  )
  const timesMs = await jump(page, Array.from({ length: visits }, () => targets).flat())
  print(
    'a jump to any moment, thread time',
    ((await threadMs()) - before) / timesMs.length,
    'ms',
    50,
  )
  const medianOf = (list: number[]) =>
    list.toSorted((one, other) => one - other)[list.length >> 1] ?? 0
  // Repeated visits distinguish a slow moment from a busy machine. Each visit decompresses its window
  // again.
  const ofMoments = targets.map((_, moment) =>
    medianOf(timesMs.filter((_, turn) => turn % targets.length === moment)),
  )
  print('a jump to any moment, median by the clock', medianOf(timesMs), 'ms', 50)
  print(`the slowest of ${moments} moments, median of ${visits} visits`, maxOf(ofMoments), 'ms', 50)
  print(`the slowest of all ${timesMs.length} jumps`, maxOf(timesMs), 'ms')
  print('jumps over 50 ms', (100 * timesMs.filter((ms) => ms > 50).length) / timesMs.length, '%')
  await tools.send('HeapProfiler.collectGarbage')
  const { usedSize, backingStorageSize } = await tools.send('Runtime.getHeapUsage')
  print('memory of the page, without its worker', (usedSize + backingStorageSize) / 1e6, 'MB', 100)
}

/** Moves the slider to each fraction of the run. Returns how many milliseconds each took to be painted. */
function jump(page: Page, shares: readonly number[]): Promise<number[]> {
  return page.evaluate(async (wanted) => {
    const slider = document.querySelector('.track input') as HTMLInputElement
    const where = document.querySelector('.where') as Element
    const shownMicros = () => 1e6 * Number.parseFloat(where.lastChild?.textContent ?? '')
    const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms))
    const timesMs: number[] = []
    for (const share of wanted) {
      await sleep(100)
      const started = performance.now()
      slider.valueAsNumber = share * Number(slider.max)
      slider.dispatchEvent(new Event('input'))
      while (Math.abs(shownMicros() - slider.valueAsNumber) > 2_000) {
        if (performance.now() - started > 10_000) throw new Error('the moment is not shown')
        await new Promise(requestAnimationFrame)
      }
      // The next task comes after the frame is painted.
      await sleep(0)
      timesMs.push(performance.now() - started)
    }
    return timesMs
  }, shares)
}

async function measureLandingPage(): Promise<void> {
  const page = await browser.newPage({ viewport: { width: 1366, height: 768 } })
  await page.goto(site.siteUrl, { waitUntil: 'commit' })
  const shown = await page.waitForFunction(
    () => document.querySelector('.target') && performance.now(),
  )
  print('landing page: can be operated, by the clock', Number(await shown.jsonValue()), 'ms', 1000)
  await page.waitForLoadState('networkidle')
  print(
    'landing page: all files of the first screen',
    (await loadedFiles(page)).bytes / 1000,
    'kB',
    150,
  )
  await page.close()
}

/** In each figure that the reader operates, makes the first move, presses Next up to 15 times, and then Back once. */
async function measureFigures(paths: readonly string[]): Promise<void> {
  const page = await browser.newPage({ reducedMotion: 'reduce' })
  const actions: { readonly name: string; readonly ms: number }[] = []
  for (const path of paths) {
    await page.goto(`${site.siteUrl}${path}.html`)
    for (const figure of await page.locator('.site-text > .live-figure').all()) {
      await figure.scrollIntoViewIfNeeded()
      await figure.and(page.locator('.is-loaded')).waitFor()
      addAll(actions, await figure.evaluate(timeActions, firstMoveSelectors))
    }
  }
  if (actions.length === 0) throw new Error('no figure could be operated')
  actions.sort((one, other) => one.ms - other.ms)
  print(
    `an action in a figure, median of ${actions.length}`,
    actions[actions.length >> 1]?.ms ?? 0,
    'ms',
    100,
  )
  for (const { name, ms } of actions.slice(-5)) print(`among the slowest: ${name}`, ms, 'ms', 100)
  await page.close()
}

/** Runs in the browser. Each time is by the clock, from the click until the next frame is painted. */
async function timeActions(figure: HTMLElement, firstMoves: readonly string[]) {
  const actions: { name: string; ms: number }[] = []
  const press = async (control: Element | null | undefined, label: string) => {
    if (!control) return
    const started = performance.now()
    control.dispatchEvent(new MouseEvent('click', { bubbles: true }))
    await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)))
    actions.push({ name: `${figure.dataset.figure}, ${label}`, ms: performance.now() - started })
  }
  // Next and Back appear only after the first move.
  const firstMove = firstMoves.map((selector) => figure.querySelector(`.game ${selector}`))
  await press(firstMove.find(Boolean), 'the first move')
  for (const label of [...Array<string>(15).fill('Next'), 'Back']) {
    const buttons = figure.querySelectorAll('.game-buttons [aria-disabled=false]')
    await press(
      [...buttons].find(({ textContent }) => textContent?.includes(label)),
      label,
    )
  }
  return actions
}
