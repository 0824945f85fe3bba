import { chromiumFound, unlessFound } from '@quorate/operating-system/testing/chromium'
import { catalogue } from '@quorate/protocols'
import { describe, expect, test } from 'vitest'
import { broken, hashHere, longAddresses, twoLeaders } from './testing/addresses.ts'
import { labInBrowser, phone } from './testing/lab-in-browser.ts'
import { testAddresses, testInteractions } from './testing/page-tests.ts'
import { counterexampleFile, historyFile } from './testing/sample-files.ts'

describe.skipIf(!chromiumFound)(`the page in a browser${unlessFound}`, () => {
  const lab = labInBrowser()
  const { open, go } = lab

  describe('by mouse', () => testInteractions(lab, 'mouse'))

  test.for(['keyboard', 'mouse'] as const)(
    'by %s, a challenge is solved with two Byzantine replicas, and not with one',
    async (way) => {
      // oxlint-disable-next-line vocabulary/no-retired-words -- an address
      const user = await open('#challenge=liars', way)
      for (const node of [/^0 primary/, /^3 backup/]) {
        expect(await user.read('.task')).not.toContain('Solved')
        await user.press(node)
        await user.press('make Byzantine')
        await user.press('apply')
      }
      expect(await user.read('.task')).toContain('Solved')
      await user.page.getByRole('link', { name: 'Challenge 2 of 3' }).click()
      await user.page.reload()
      await user.page.getByRole('link', { name: 'Your solution' }).click()
      await user.sees('no honest replica connects the quorums')
    },
  )

  test('editing the sentence changes the scenario, drawing a line partitions the network, and Back works', async () => {
    const user = await open(twoLeaders)
    const { page } = user
    await page.getByLabel('Protocol').selectOption('Multi-Paxos')
    await user.press('All settings')
    await page.getByRole('dialog').getByLabel('think time').fill('400ms')
    await user.press('Run')
    const {
      x = 0,
      y = 0,
      width = 0,
      height = 0,
    } = (await page.locator('.orbit').boundingBox()) ?? {}
    await page.mouse.move(x - 10, y + height * 0.62)
    await page.mouse.down()
    await page.mouse.move(x + width, y + height * 0.62, { steps: 2 })
    await page.mouse.up()
    await user.sees('heal the network')
    expect(user.fragment).toMatch(
      /^#protocol=multi-paxos&.*think-time=400ms.*intervene=partition:0,1,4%7C2,3@/,
    )
    await page.goBack()
    await user.find('partition').waitFor()
  })

  test('a long run can be viewed at any time, and plays across window boundaries', async () => {
    const address = '#protocol=raft&network=wan&clients=2&for=70s&fault=crash:leader@60s&at=59s'
    const user = await open(address, 'mouse', { reducedMotion: 'no-preference' })
    await user.page.locator('.leader-interval').nth(1).waitFor()
    await user.page.getByRole('slider').fill('5000000')
    await user.page.locator('.where', { hasText: /\d[45]\.\d{4} s$/ }).waitFor()
    await user.press('a new leader')
    await user.find(/^\d down/).waitFor()
    await user.page.getByRole('slider').fill('5000000')
    await user.page.getByLabel('Speed').selectOption({ index: 7 })
    await user.press('Play')
    await user.page.locator('.clock', { hasText: /^[2-7]\d\./ }).waitFor()
    expect(await user.traceHash()).toBe(hashHere(address))
  })

  testAddresses(lab, longAddresses)

  describe('all scenarios', () => {
    test.for(catalogue)(
      '$name has the trace hash of Node.js, also after interventions',
      async ({ name }) => {
        const user = await open()
        await user.press('Show all controls')
        await user.page.getByLabel('Protocol').selectOption(name)
        await user.settle()
        expect(await user.traceHash()).toBe(hashHere(user.fragment))
        await user.press('new random seed')
        await user.page.locator('.node').last().click()
        for (const action of ['pause', 'crash', 'restart', 'isolate']) await user.press(action)
        expect(await user.traceHash()).toBe(hashHere(user.fragment))
        expect(await user.barriers()).toEqual([])
      },
    )

    test.for([
      broken,
      '#protocol=raft+read-without-quorum&chaos&seed=7&exact',
      '#protocol=raft&workload=store&network=wan&for=3s&membership-changes',
    ])('%s has the trace hash of Node.js', async (address) => {
      expect(await (await open(address)).traceHash()).toBe(hashHere(address))
    })

    test.for([
      ['desktop', 'light'],
      ['desktop', 'dark'],
      ['phone', 'light'],
      ['phone', 'dark'],
    ] as const)(
      'axe finds no accessibility violations on any screen: %s, %s',
      async ([size, colorScheme]) => {
        const user = await open('', 'mouse', { ...(size === 'phone' && phone), colorScheme })
        const check = async () => expect.soft(await user.barriers(), user.fragment).toEqual([])
        const checkTabs = async (most: number) => {
          await check()
          for (const tab of (await user.page.getByRole('tab').allInnerTexts()).slice(1, most)) {
            await user.press(tab, 'tab')
            await check()
          }
        }
        await check()
        await user.press('Show all controls')
        await checkTabs(6)
        await user.press('All settings')
        await check()
        await user.press('Cancel')
        await user.press('Report')
        await check()
        const screens = [
          '#compare',
          '#challenge=undecided',
          '#challenge=double-spend',
          '#protocol=rift',
          broken,
        ]
        for (const address of screens) {
          await go(user, address)
          await checkTabs(2)
        }
        await user.press('Shrink it')
        await check()
        for (const file of [historyFile, counterexampleFile()]) {
          await user.openFile('file', file)
          await checkTabs(2)
        }
      },
    )
  })
})
