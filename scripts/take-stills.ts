/**
 * Takes the pictures that stand in for the figures of the introduction and the book on GitHub. Each shows its figure
 * after the last step, without its controls. Name pages to take only theirs, as in `book/raft.html`.
 *
 *     npx quorate lab --export /tmp/site && npx node scripts/take-stills.ts /tmp/site [PAGE...]
 */
import { existsSync, globSync } from 'node:fs'
import { join } from 'node:path'
import type { Locator } from 'playwright-core'
import { launchChromium } from '../packages/operating-system/src/testing/chromium.ts'

const [exported, ...named] = process.argv.slice(2)
if (exported === undefined || !existsSync(join(exported, 'index.html'))) {
  console.error('take-stills: name the folder that `quorate lab --export` has written')
  process.exit(2)
}
const pages = named.length > 0 ? named : globSync(['index.html', 'book/*.html'], { cwd: exported })

/** Some figures never end. */
const maxSteps = 25
/** Some figures run simulations in a worker, and draw the results as they come. */
const settleMs = 1500

/** These figures make their point only with the slider at its end. */
const withSliderAtEnd = ['growth', 'message-counts', 'sybil-against-work', 'sybil-attack']

const withoutControls = `
  .figure-controls, .game-link, .game > header > p { display: none !important }
  .live-figure .stage { margin-inline: -16px !important; padding-inline: 16px !important; border: 0 !important }`

const browser = await launchChromium()
try {
  const context = await browser.newContext({ reducedMotion: 'reduce' })
  // A page from a file could start no worker, so the folder answers for a host that does not exist.
  await context.route('**', (route) =>
    route.fulfill({ path: join(exported, new URL(route.request().url()).pathname) }),
  )
  const page = await context.newPage()
  for (const path of pages) {
    await page.goto(`https://site.invalid/${path}`)
    // A quiz hides the figures in its explanation.
    for (const quiz of await page.locator('.question:has(.live-figure)').all())
      await quiz.getByRole('button', { name: 'Just show me' }).click()
    // record-double-spend.ts takes the sandbox's still.
    const figures = page.locator('.live-figure:not(#figure-scene-strangers)')
    for (const figure of await figures.all()) await takeStill(figure)
  }
} finally {
  await browser.close()
}

async function takeStill(figure: Locator): Promise<void> {
  await figure.scrollIntoViewIfNeeded()
  await figure.locator('.stage > :not(noscript)').first().waitFor()
  // The general controls appear after the first move, which the arrow key makes.
  for (const game of await figure.locator('.game').all()) await game.press('ArrowRight')
  const next = figure.getByRole('button', { name: 'Next', disabled: false })
  for (let step = 0; step < maxSteps && (await next.count()) > 0; step += 1)
    await next.first().click()
  const name = (await figure.getAttribute('data-figure')) ?? ''
  if (withSliderAtEnd.includes(name)) await figure.getByRole('slider').first().press('End')
  await figure.getByText('Simulating').waitFor({ state: 'detached' })
  await untilUnchanged(figure)
  await figure.locator('.stage').screenshot({
    path: join(import.meta.dirname, `../docs/stills/${name}.webp`),
    quality: 80,
    style: withoutControls,
    animations: 'disabled',
  })
}

async function untilUnchanged(figure: Locator): Promise<void> {
  let before = ''
  for (let now = await figure.innerHTML(); now !== before; now = await figure.innerHTML()) {
    before = now
    await figure.page().waitForTimeout(settleMs)
  }
}
