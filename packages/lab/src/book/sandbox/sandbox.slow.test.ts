import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { chromiumFound, unlessFound } from '@quorate/operating-system/testing/chromium'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { describe, expect, test } from 'vitest'
import { labInBrowser } from '../../testing/lab-in-browser.ts'
import type { Visitor } from '../../testing/visitor.ts'
import { fragmentOf } from './link.ts'
import { allNodes, protocolNames } from './network/actions.ts'
import { pageSeed } from './network/networks.ts'
import { JudgedRun } from './testing/judged-run.ts'
import { actionsOf } from './testing/played.ts'
import { randomActions } from './testing/random-actions.ts'

const phone = {
  viewport: { width: 375, height: 667 },
  hasTouch: true,
  colorScheme: 'dark',
} as const
const doubleSpend = fragmentOf({
  challenge: 0,
  protocol: 'nakamoto',
  actions: actionsOf('x a2 b4 w h'),
})

const screenOf = (user: Visitor) => user.read('.sandbox-clock, .sandbox-node')

const pay = (user: Visitor, payee: string, node: string) =>
  user.pressControl(user.find(node, 'group').getByRole('button', { name: `Pay ${payee}` }))

async function copiedLink(user: Visitor): Promise<string> {
  await user.press('Copy a link')
  await user.sees('This link repeats your run')
  return await user.read('.sandbox-link code')
}

describe.skipIf(!chromiumFound)(`the sandbox in a browser${unlessFound}`, () => {
  const lab = labInBrowser()

  for (const way of ['mouse', 'keyboard', 'touch'] as const)
    test(`each challenge can be solved by ${way}`, longUnless(way === 'touch'), async () => {
      const user = await lab.open('sandbox.html', way, way === 'touch' ? phone : {})
      const expectSolved = async (answer: string) => {
        await user.sees('It worked.')
        expect(await user.read('.game-lesson')).toContain(answer)
        expect(await user.barriers()).toEqual([])
      }
      const first = await user.find('Cut the network').boundingBox()
      expect(first!.y + first!.height).toBeLessThan(user.page.viewportSize()!.height)
      expect(await user.page.locator('.sandbox :is(button, input, select)').count()).toBe(1)
      await user.press('Cut the network')
      const button = await user.find('Pay Ann').first().boundingBox()
      expect(button!.height).toBeGreaterThanOrEqual(way === 'touch' ? 44 : 30)
      await pay(user, 'Ann', 'Node 1')
      await pay(user, 'Ben', 'Node 3')
      expect(await user.read('.sandbox')).not.toContain('It worked')
      expect(await user.barriers()).toEqual([])
      await user.press('Let time pass')
      await user.press('Heal the network')
      await user.sees('Ben: undone')
      await expectSolved('PBFT: no')
      await user.press('Raft', 'radio')
      await user.sees('Under Raft, only Ann’s payment became final, whereas under Nakamoto')
      await user.press('PBFT', 'radio')
      await user.page.reload()
      await user.sees('Under which protocols can this challenge be won?')
      await user.press('Next challenge')
      for (const node of ['Sam’s node', 'Node 1', 'Node 3']) await user.press(node, 'switch')
      await expectSolved('Nakamoto consensus: no')
      await user.sees('Sam cannot cheat while his node is off')
      await user.press('Next challenge')
      await user.press('Stranger', 'switch')
      await user.sees('The members refuse')
      await user.press('Nakamoto consensus', 'radio')
      await user.press('Let time pass')
      await expectSolved('quorate up bitcoin')
    })

  // judge.slow.test.ts checks the balances of more and longer runs, without a browser.
  const replays = [['nakamoto', 6] as const, ...protocolNames.map((name) => [name, 48] as const)]
  for (const [protocol, runs] of replays)
    test(
      `under ${protocol}, the screen has the balances of a plain replay in ${runs} runs`,
      longUnless(runs === 6),
      async () => {
        const user = await lab.open('sandbox.html')
        await user.find('Cut the network').waitFor()
        for (let seed = 1; seed <= runs; seed += 1) {
          const actions = randomActions(seed, 3 + (seed % 8))
          const run = new JudgedRun(protocol, pageSeed)
          for (const action of actions) run.act(action)
          const expected = allNodes.map((id) => {
            if (!run.running.has(id)) return ''
            const { Sam, A, B } = run.replay.ledgerOf(run.node(id)).balances
            return `Sam$${Sam}Ann$${A}Ben$${B}`
          })
          const fragment = fragmentOf({ challenge: 2, protocol, actions })
          expect(await user.page.evaluate(balancesAt, fragment), fragment).toEqual(expected)
        }
      },
    )

  test('on a phone, each hint and its control come into view', { tags: 'long' }, async () => {
    const user = await lab.open('sandbox.html', 'touch', phone)
    const suggested = user.page.locator('.sandbox :is(.is-primary, .is-suggested input)')
    for (let presses = 0; presses < 15; presses += 1) {
      for (const part of [suggested, user.page.locator('.sandbox-hint')]) {
        const { y, height } = (await part.boundingBox())!
        expect([presses, y >= 0, y + height <= phone.viewport.height]).toEqual([
          presses,
          true,
          true,
        ])
      }
      await user.pressControl(suggested)
    }
    await user.press('install Quorate', 'link')
    await user.page.waitForURL(/install.html$/)
  })

  for (const address of ['index.html#figure-scene-strangers', 'sandbox.html'])
    test(
      `${address} keeps the run through a jump within the page and a reload`,
      longUnless(address !== 'sandbox.html'),
      async () => {
        const user = await lab.open(address)
        await user.press('Cut the network')
        await user.page.evaluate(balancesAt, '#figure-scene-chain')
        await user.page.reload()
        await user.page.locator('#figure-scene-strangers').scrollIntoViewIfNeeded()
        await user.sees('The network is cut')
        expect(await user.read('.sandbox-hint')).toContain('Pay Ann')
      },
    )

  test('on a phone, the suggestion to cheat comes into view', { tags: 'long' }, async () => {
    const user = await lab.open('sandbox.html', 'touch', phone)
    for (const name of ['Cut the network', 'Heal the network', 'Pay Ann']) await user.press(name)
    const { y, height } = (await user.find('Let Sam cheat').boundingBox())!
    expect(y + height).toBeLessThanOrEqual(phone.viewport.height)
  })

  test('a link stays whole while the reader watches it', async () => {
    const user = await lab.open(`sandbox.html${doubleSpend}`)
    for (const name of ['Watch it from the start', 'Next action']) await user.press(name)
    await user.sees('You have seen 1 of 5 actions')
    expect([user.fragment, new URL(await copiedLink(user)).hash]).toEqual([
      doubleSpend,
      doubleSpend,
    ])
  })

  test.for([
    ['a damaged link', '#run=1', 'is damaged'],
    ['another run', doubleSpend, 'recorded run'],
  ] as const)('Back from %s shows the reader’s own run again', async ([, fragment, text]) => {
    const user = await lab.open('sandbox.html')
    await user.press('Cut the network')
    await user.page.evaluate((hash) => location.assign(hash), fragment)
    await user.sees(text)
    await user.page.goBack()
    await user.page.getByText(text).waitFor({ state: 'detached' })
    expect(await user.read('.sandbox-hint')).toContain('Pay Ann')
  })

  test('in full screen, the controls that appear later can be reached', {
    tags: 'long',
  }, async () => {
    const user = await lab.open('sandbox.html')
    for (const name of ['Cut the network', 'Full screen']) await user.press(name)
    await user.find('Leave full screen').waitFor()
    for (let presses = 0; presses < 6; presses += 1) await user.page.locator('.is-primary').click()
    expect(await user.read('.game-title')).toContain('Stop the bank')
  })

  test('Sam cheats with the chosen share of the power, which can be changed', async () => {
    const user = await lab.open('sandbox.html')
    for (const name of ['Cut the network', 'Undo', 'Show all controls']) await user.press(name)
    const share = user.find('Sam’s share of the power', 'combobox')
    await share.selectOption('10')
    await user.press('Let Sam cheat')
    expect(await user.find('Sam’s node', 'group').textContent()).toMatch(
      /10% of the power.*0 secret/,
    )
    await share.selectOption('70')
    await user.press('Let time pass')
    await user.sees('Ann: undone')
  })

  test('the introduction loads the sandbox late, and its link, a reload and Undo repeat the run', async () => {
    const user = await lab.open('index.html')
    await user.page.waitForLoadState('networkidle')
    const loaded = await user.page.evaluate(() => performance.getEntries().map(({ name }) => name))
    expect(loaded.join()).not.toMatch(/strangers|world|nakamoto/)
    await user.press('skip to the sandbox', 'link')
    await user.press('Cut the network')
    await pay(user, 'Ann', 'Node 2')
    const link = await copiedLink(user)
    await user.sees('It works only on this computer')
    expect(await user.page.evaluate(() => navigator.clipboard.readText())).toBe(link)
    const other = await lab.open(link)
    await other.press('Let time pass')
    await other.page.reload()
    await other.sees('Ann: final')
    for (const name of ['Start again', 'Undo', 'Undo']) await other.press(name)
    expect(await screenOf(other)).toBe(await screenOf(user))
  })

  test('the links to the sandbox keep the run in progress, also by way of another page', async () => {
    const user = await lab.open('index.html#figure-scene-strangers')
    await user.press('Cut the network')
    await pay(user, 'Ann', 'Node 2')
    const screen = await screenOf(user)
    const inNewTab = await lab.open(
      (await user.find('a page of its own', 'link').getAttribute('href'))!,
    )
    await inNewTab.sees('Ann: pending')
    await user.press('a page of its own', 'link')
    await user.page.waitForURL(/sandbox.html#run=/)
    await user.sees('Pay Ben at a node on the right')
    await user.page.locator('header a:text("Manual")').click()
    await user.page.waitForURL(/manual/)
    await user.page.locator('header a:text("Sandbox")').click()
    await user.sees('Pay Ben at a node on the right')
    expect(await screenOf(user)).toBe(screen)
  })

  test('a link works in the introduction as one file, and at the site’s first page', async () => {
    const link = pathToFileURL(join(lab.site.files, 'introduction.html')).href + doubleSpend
    const user = await lab.open(link)
    await user.sees('Ben: undone')
    expect(await copiedLink(user)).toBe(link)
    await (await lab.open(`index.html${doubleSpend}`)).sees('Ben: undone')
  })

  test.for([
    ['is damaged', doubleSpend.slice(0, -8)],
    ['is too long', `#run=1-raft-${'w'.repeat(100_000)}`],
  ])('a link that %s gets a message, and a new run', async ([message, fragment]) => {
    const user = await lab.open(`sandbox.html${fragment}`)
    expect(await user.page.getByRole('alert').textContent()).toContain(message)
    await user.press('Cut the network')
    expect(await user.page.getByRole('alert').count()).toBe(0)
  })

  test.for(['reduce', 'no-preference'] as const)(
    'new blocks respect the motion setting %s',
    { tags: 'long' },
    async (reducedMotion) => {
      const user = await lab.open(`sandbox.html${doubleSpend}`, 'mouse', { reducedMotion })
      await user.sees('Ben: undone')
      const hasMotion = await user.page
        .locator('.sandbox *')
        .evaluateAll((elements) =>
          elements
            .map((element) => getComputedStyle(element))
            .some((style) => style.animationName !== 'none' || style.transitionDuration !== '0s'),
        )
      expect(hasMotion).toBe(reducedMotion === 'no-preference')
    },
  )
})

/** Runs in the browser: follows a link, and reads each node's balances. */
async function balancesAt(fragment: string): Promise<string[]> {
  location.replace(fragment)
  await new Promise((resolve) =>
    addEventListener('hashchange', () => setTimeout(resolve), { once: true }),
  )
  const panels = document.querySelectorAll('.sandbox-node')
  return Array.from(panels, (panel) => panel.querySelector('dl')?.textContent ?? '')
}
