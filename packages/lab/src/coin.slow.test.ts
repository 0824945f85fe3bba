import { chromiumFound, unlessFound } from '@quorate/operating-system/testing/chromium'
import { describe, expect, test } from 'vitest'
import { labInBrowser } from './testing/lab-in-browser.ts'
import type { Visitor } from './testing/visitor.ts'

describe.skipIf(!chromiumFound)(`the coin in a browser${unlessFound}`, () => {
  const lab = labInBrowser()

  test('the reader spends a coin twice, and sees the fork on a desktop and on a phone', async () => {
    const viewport = { width: 1366, height: 800 }
    const user = await lab.open('#protocol=paxos', 'mouse', { viewport })
    await user.find('Protocol', 'combobox').selectOption('An example coin')
    await user.find(/^0 mines/).waitFor()
    await user.press('partition')
    await submit(user, 0, 'alice pays bob 60')
    await user.press(/^1 mines/)
    await user.press('submit a transaction')
    await user.find('Transaction', 'textbox').fill('alice pays carol 60 ')
    await user.press('submit')
    await goTo(user, 400)
    expect(await user.read('.verdicts .all')).toBe('Violated')
    expect(await user.read('.state-table')).toMatch(/bob\s+60\s+–\s+carol\s+–\s+60/)
    await expectFork(user, viewport.width)
    await user.pressControl(user.page.locator('.block.fork.tip'))
    expect(await user.read('.reversal')).toMatch(/no confirmations[^%]*$/)

    await user.page.setViewportSize({ ...viewport, width: 375 })
    await user.page.locator('main.column').waitFor()
    await user.press('Blocks', 'tab')
    await expectFork(user, 375)
    expect(await user.page.locator('.fold-contents').allInnerTexts()).toEqual(['1 tx', '1 tx'])
    await user.press('Network', 'tab')
    await user.press('heal the network')
    await goTo(user, 420)
    await user.press('Blocks', 'tab')
    expect(await user.read('.submissions')).toMatch(
      /bob 60.*Included.*Undone.*bob 60 → absent.*Refused \(alice has only 40\).*carol 60.*Final$/s,
    )
    expect(await user.read('.state-table')).not.toContain('bob')
    expect(await user.read('.tree .note')).toBe('stale')
    expect(await user.read('.tree .block.stale')).toContain('1 tx')
    expect(await user.barriers()).toEqual([])
    await user.press('Report')
    expect(await user.read('.command')).toMatch(
      /^quorate new coin --example coin; quorate run \.\/coin\.ts .*'submit alice pays bob 60 at 0@/,
    )
    await user.press('Report')
    await user.press('Setup', 'tab')
    await user.press('Remove: submit “alice pays carol 60” to node 1')
    expect(user.fragment).toMatch(/^(?!.*carol).*bob/)
  })

  test('a repeat counts only if the reader sends it again', { tags: 'long' }, async () => {
    const user = await lab.open('#protocol=paxos', 'mouse', {
      viewport: { width: 1366, height: 800 },
    })
    await user.find('Protocol', 'combobox').selectOption('An example coin')
    await submit(user, 0, 'alice pays bob 60')
    await submit(user, 1, 'alice pays bob 60')
    await user.press(/^2 mines/)
    await user.press('submit a transaction')
    await user.find('Transaction', 'textbox').fill('alice pays bob #5')
    await user.press('submit')
    await user.sees('receives "alice pays bob #5" from')
    await user.press('submit a transaction')
    await user.press('alice pays bob 60')
    await user.press('send again')
    await user.page.reload()
    await goTo(user, 100)
    expect(await user.read('.submissions')).toMatch(
      /node 1.*submitted before.*send again.*bob #5 to node 2.*bob 60 \(nonce 2\).*Refused \(alice has only 40\)/s,
    )
  })
})

async function submit(user: Visitor, node: number, text: string): Promise<void> {
  await user.press(new RegExp(`^${node} mines`))
  await user.press('submit a transaction')
  await user.press(text)
  await user.press('submit')
}

async function goTo(user: Visitor, seconds: number): Promise<void> {
  await user.find('Time', 'slider').fill(String(seconds * 1_000_000))
  await user.page.locator('.clock').getByText(`${seconds}.0`).waitFor()
  await user.settle()
}

/** Two heads in two colours, with the base and folded blocks, and all within the screen. */
async function expectFork({ page }: Visitor, width: number): Promise<void> {
  await page.locator('.tree .fold').first().waitFor()
  const blocks = await page.locator('.tree .block').evaluateAll((all) =>
    all.map((block) => ({
      title: block.getAttribute('title'),
      right: block.getBoundingClientRect().right,
      colour: block.matches('.tip') ? getComputedStyle(block).borderColor : undefined,
    })),
  )
  expect(blocks[0]?.title).toContain('genesis')
  expect(blocks.filter(({ right }) => right > width)).toEqual([])
  expect(new Set(blocks.flatMap(({ colour }) => colour ?? [])).size).toBe(2)
}
