/**
 * Records the README's animation: it follows the sandbox's hints through the double spend, and on to the same actions
 * under Raft. One frame becomes the introduction's still. It needs Chromium, and ImageMagick's `convert`.
 *
 *     npx node scripts/record-double-spend.ts
 */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buildAndServe } from '../packages/lab/src/testing/built-page.ts'
import { launchChromium } from '../packages/operating-system/src/testing/chromium.ts'

/** How long each frame stays: the start, the cut, two payments, the wait, the heal, and Raft. */
const frameSeconds = [2, 2, 1.5, 2, 4, 4, 5]
const stillFrame = 5

/** Every frame must have the same size. */
const style = `
  .figure-controls, .game-lesson, .sandbox-hint, .sandbox-success, .game > header > p { display: none !important }
  .sandbox-node { min-block-size: 112px }
  .live-figure .stage { margin-inline: -16px; padding-inline: 16px; border: 0; block-size: 500px }`

const folder = mkdtempSync(join(tmpdir(), 'quorate-frames-'))
const site = await buildAndServe()
const browser = await launchChromium()
try {
  const page = await browser.newPage({
    reducedMotion: 'reduce',
    deviceScaleFactor: 1.25,
    bypassCSP: true,
  })
  await page.goto(`${site.siteUrl}sandbox.html`)
  const suggested = page.locator('.sandbox .is-primary')
  const frames: string[] = []
  for (const [index, seconds] of frameSeconds.entries()) {
    if (index > 0) await suggested.click()
    await suggested.waitFor()
    const path = join(folder, `${index}.png`)
    await page.locator('.stage').screenshot({ path, style })
    frames.push('-delay', String(100 * seconds), path)
  }
  const target = join(import.meta.dirname, '../docs/screenshots/double-spend.gif')
  execFileSync('convert', ['-loop', '0', ...frames, '+dither', '-layers', 'optimize', target])
  const still = join(import.meta.dirname, '../docs/stills/scene-strangers.webp')
  execFileSync('convert', [join(folder, `${stillFrame}.png`), '-quality', '80', still])
} finally {
  await browser.close()
  await site.close()
  rmSync(folder, { recursive: true })
}
