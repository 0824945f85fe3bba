import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { pathToFileURL } from 'node:url'
import { Experiment, planOf } from '@quorate/core/experiments'
import { catalogue } from '@quorate/core/protocols'
import type { Browser, BrowserContextOptions, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { chapterOfLesson } from './lesson-addresses.ts'
import { scenarioOf, settingsOf } from './scenario-address.ts'
import { type BuiltPage, buildAndServe } from './testing/built-page.ts'
import { chromiumFound, launchChromium, unlessFound } from './testing/chromium.ts'
import { downloadSizes } from './testing/download-sizes.ts'
import { counterexampleFile, historyFile, traceFile } from './testing/sample-files.ts'
import { Visitor } from './testing/visitor.ts'

const isLong = process.env.QUORATE_LONG_TESTS !== undefined
const phone = { viewport: { width: 360, height: 740 }, hasTouch: true }
/** The scene that earlier releases opened on. */
const twoLeaders = '#at=3.79s'
/** A planted bug that this seed triggers. */
const broken = '#protocol=raft+vote-not-persisted&chaos&seed=2'

/** Addresses that version 0.2.0 opened, at the root of its site. */
const releasedAddresses = readFileSync(
  new URL('testing/released-addresses.txt', import.meta.url),
  'utf8',
)
  .trim()
  .split('\n')

/** Those whose runs take the page 10 s or more to record. */
const longAddresses = new Set([
  '#protocol=raft',
  '#protocol=pbft&nodes=7&fault=crash:0@1s&at=2s',
  '#protocol=pbft&nodes=4&byzantine=0=twins&synchrony=partial:5s&param=checkpointInterval=8',
  '#protocol=raft&chaos&seed=7&exact',
])

/** The trace hash of this address in this process, as on the command line. */
function hashHere(fragment: string): string {
  const settings = settingsOf(fragment).filter(([name]) => name !== 'at')
  return new Experiment(planOf(scenarioOf(settings))).complete().world.trace.hash
}

if (!chromiumFound) console.warn(`The tests of the page in a browser are left out${unlessFound}.`)

describe.skipIf(!chromiumFound)(`the page in a browser${unlessFound}`, { timeout: 600_000 }, () => {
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
    way: 'mouse' | 'keyboard' = 'mouse',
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

  describe.for(isLong ? (['keyboard', 'mouse'] as const) : (['keyboard'] as const))(
    'by %s',
    (way) => {
      test('the leader crashes, another is elected, the network is partitioned, and a shared link reproduces the run', async () => {
        const user = await open(twoLeaders, way)
        expect(await user.barriers()).toEqual([])
        await user.press(/^4 leads term 2 ?,/)
        await user.press('crash')
        await user.find('4 down').waitFor()
        await user.press('a new leader')
        await user.find(/^\d leads term 3 ?,/).waitFor()
        await user.press('partition')
        await user.find('heal the network').waitFor()
        await user.press('Share')
        await user.sees('This link works only on this computer')
        await user.press('Copy the link')
        await user.sees('Link copied')
        const { hash } = new URL(await user.page.evaluate(() => navigator.clipboard.readText()))
        const other = await open(hash)
        expect(await other.read('.clock, .moment')).toBe(await user.read('.clock, .moment'))
        expect(await other.traceHash()).toBe(hashHere(hash))
      })

      test('dropping a message can be undone, redone and removed', async () => {
        const user = await open(twoLeaders, way)
        await user.press(/from 4 to 2$/)
        await user.press('drop')
        expect(await user.read('.fault-list')).toContain('drop appendEntries from node 4 to node 2')
        await user.press('Undo')
        expect(await user.read('.fault-list')).not.toContain('drop')
        await user.press('Redo')
        expect(await user.traceHash()).toBe(hashHere(user.fragment))
        await user.press(/^Remove: drop/)
        expect(user.fragment).not.toContain('intervene')
      })

      test('a violation links to its events, and the shrunk run opens beside it', async () => {
        const user = await open(broken, way)
        const [first = '', last = ''] = (await user.read('.verdicts')).match(/Step \d+/g) ?? []
        await user.press(first)
        expect(await user.read('.verdicts .all, .where')).toContain(`Violated later\n${first}\n`)
        await user.press('Go there')
        expect(await user.read('.verdicts .all, .where')).toContain(`Violated\n${last}\n`)
        await user.press('Shrink it')
        await user.sees(/^2 nodes, 1 fault, \d\d events/)
        expect(await user.barriers()).toEqual([])
        await user.press('Open it alone', 'link')
        await user.find('Shrink it').waitFor()
        expect(await user.traceHash()).toBe(hashHere(user.fragment))
      })

      test('a violation outside of the assumptions is shown as one, with a note', async () => {
        const user = await open(
          '#protocol=pbft&nodes=4&network=wan&clients=2&reads=0&allow-excess-faults&byzantine=0=equivocates&byzantine=3=equivocates&at=4s',
          way,
        )
        await user.sees('beyond what PBFT assumes')
        expect(await user.read('.verdicts')).toMatch(/^Violated.*“state-machine safety”/s)
        expect(await user.barriers()).toEqual([])
      })

      test('protocols side by side share a cursor and injected faults', async () => {
        const user = await open('#compare=raft,pbft&for=4s&at=2s', way)
        await user.press(/^3 /)
        await user.press('crash')
        await user.press('Add a protocol')
        const down = user.page.getByRole('button', { name: '3 down' })
        expect(await down.count()).toBe(3)
        expect(await user.read('.results')).toMatch(/Raft\s+PBFT\s+Nakamoto.*verdict\s+\w+/s)
        expect(await user.barriers()).toEqual([])
        await user.page.keyboard.press('Home')
        expect(await down.count()).toBe(0)
      })

      test.runIf(isLong)(
        'a challenge is solved with two Byzantine replicas, and not with one',
        async () => {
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
    },
  )

  test.runIf(isLong)(
    'editing the sentence changes the scenario, drawing a line partitions the network, and Back works',
    async () => {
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
    },
  )

  test.runIf(isLong)(
    'a long run can be viewed at any time, and plays across window boundaries',
    async () => {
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
    },
  )

  test.for([...longAddresses])(
    'the released address %s shows the start of its run',
    async (address) => {
      const page = await newPage()
      await page.goto(site.siteUrl + address)
      await page.locator('.node').first().waitFor()
      expect(page.url()).toContain('lab.html')
      expect((await page.getByRole('alert').allInnerTexts()).join('')).toBe('')
    },
  )

  const recordedAddresses = releasedAddresses.filter((one) => isLong || !longAddresses.has(one))

  test.for(recordedAddresses)('the released address %s opens', async (address) => {
    const user = await open(site.siteUrl + address)
    const [[kind, name] = []] = settingsOf(address)
    const path = kind === 'learn' ? `book/${chapterOfLesson.get(name ?? '')}.html` : 'lab.html'
    await user.page.waitForURL(({ pathname }) => pathname.endsWith(path))
    if (kind === 'learn') return
    await user.page
      .locator(kind === 'challenge' ? '.task' : '.clock')
      .first()
      .waitFor()
    await user.settle()
    if (kind === 'protocol') expect(await user.traceHash()).toBe(hashHere(address))
  })

  test('the clock stays with the picture during a long jump, and a short run is offered', async () => {
    const page = await newPage()
    await page.goto(`${site.url}#protocol=mysticeti`)
    await page.locator('.node').first().waitFor()
    const clock = page.locator('.clock')
    const before = await clock.textContent()
    await page.keyboard.press('End')
    await page.getByText(/^Running/).waitFor()
    expect(await clock.textContent()).toBe(before)
    await page.getByRole('button', { name: 'Show a short wide-area run' }).click()
    await page.locator('.verdicts[aria-busy=false]').waitFor()
    await page.keyboard.press('End')
    await clock.filter({ hasText: '10.0000' }).waitFor()
  })

  test('the challenge about FLP offers only delays', async () => {
    const user = await open('#challenge=undecided')
    const actions = user.page.locator('.actions button')
    expect(await actions.count()).toBe(0)
    await user.press(/^asks to accept/)
    expect(await actions.allInnerTexts()).toEqual(['delay', 'deliver now'])
    // It was under the first message, which travels with it.
    await user.press(/^has accepted/)
    await user.sees('accepted from node 1')
  })

  test('a version 1 address opens, and shows the settings that chaos now chooses', async () => {
    const given = { protocol: 'paxos', nodes: 5, chaos: true, seed: 7 }
    const user = await open('#protocol=paxos&nodes=5&chaos&seed=7')
    await user.sees(/Chaos drew more than faults from the seed: .*network/)
    await user.press('Draw only faults, as older links did')
    expect(await user.traceHash()).toBe(traceFile(given).hash)
  })

  test('the form places the nodes in regions, and another network drops them', async () => {
    const user = await open('#protocol=raft&network=wan&for=2s')
    await user.press('All settings')
    await user.page.getByRole('dialog').getByLabel('regions').fill('Tokyo=2,Dallas=2')
    await user.page.keyboard.press('Enter')
    await user.page.waitForURL(/regions=/)
    await user.settle()
    const placed = '#protocol=raft&network=wan&regions=Tokyo=2,Dallas=2&for=2s'
    expect(await user.traceHash()).toBe(hashHere(placed))
    await user.page.getByLabel('Network', { exact: true }).selectOption('lan')
    await user.page.waitForURL(/network=lan/)
    await user.settle()
    expect(await user.traceHash()).toBe(hashHere('#protocol=raft&network=lan&nodes=4&for=2s'))
  })

  test('an invalid address gives a one-line error, with markup escaped', async () => {
    const user = await open('#map')
    for (const [fragment, message] of [
      ['#protocol=<b>rift', "unknown protocol '<b>rift': the protocols are "],
      ['#protocol=raft&nodes=five', "nodes is 'five': it must be a whole number"],
      ['#protocol=raft&for=%', "the address has '%': "],
      ['#protocol=raft&at=soon', "at: 'soon' is not a time"],
      ['#compare=raft', 'Name two to four protocols'],
      ['#file=index.html', 'not one that quorate lab serves'],
    ] as const) {
      await user.page.goto(site.url + fragment)
      await user.page.getByRole('alert').filter({ hasText: message }).waitFor()
    }
    await go(user, '#protocol=paxos')
    expect(await user.read('[role=alert]')).toBe('')
  })

  test('counterexamples, histories and traces open in the same views; a damaged file changes nothing', async () => {
    const user = await open('#map')
    await user.page.evaluate((content) => {
      const dataTransfer = new DataTransfer()
      dataTransfer.items.add(new File([content], 'found.json'))
      document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true }))
    }, counterexampleFile())
    await user.sees('Both lead term 1')
    await user.page.keyboard.press('ArrowLeft')
    expect(await user.read('.verdicts .all, .clock')).toMatch(/^Violated later\nStep 9/)

    await user.openFile('history.jsonl', historyFile)
    expect(await user.read('.unplaced')).toBe('× read → "<img src=x>"')
    expect(await user.barriers()).toEqual([])

    const { bytes, hash } = traceFile({ protocol: 'ben-or', chaos: true, seed: 3 })
    await user.openFile('run.trace', bytes)
    await user.openFile('cut.trace', bytes.subarray(0, -9))
    expect(await user.read('[role=alert]')).toContain('cut.trace: the trace is truncated')
    await user.openFile('twice.json', '{"protocol": "raft", "seed": 1, "seed": 2}')
    expect(await user.read('[role=alert]')).toContain('the scenario has the key "seed" twice')
    expect(await user.traceHash()).toBe(hash)
  })

  test('a saved file opens offline at the same moment, and users’ text stays text', async () => {
    const folder = mkdtempSync(`${tmpdir()}/quorate-saved-`)
    onTestFinished(() => rmSync(folder, { recursive: true }))
    async function saved(user: Visitor): Promise<Visitor> {
      const download = user.page.waitForEvent('download')
      await user.press('Share')
      expect(await user.barriers()).toEqual([])
      await user.press('Save as HTML')
      await (await download).saveAs(`${folder}/run.html`)
      await user.press('Close')
      return await open(pathToFileURL(`${folder}/run.html`).href, 'mouse', { offline: true })
    }
    // This run has several windows.
    const user = await open('#protocol=raft&network=wan&clients=2&for=12s&at=11s')
    const reader = await saved(user)
    const moment = '.clock, .moment, .step, .logs, .verdicts'
    expect(await reader.read(moment)).toBe(await user.read(moment))
    expect(await reader.traceHash()).toBe(await user.traceHash())
    await reader.page.keyboard.press('Home')
    await reader.sees('Nobody leads yet.')
    expect(await reader.barriers()).toEqual([])
    await user.openFile('history.jsonl', historyFile)
    expect(await (await saved(user)).read('.unplaced')).toBe('× read → "<img src=x>"')
  })

  test('embedded on a phone, it has large targets, and leaves its host’s history alone', async () => {
    const user = await open(`?embed=1${twoLeaders}`, 'mouse', { ...phone, colorScheme: 'dark' })
    const entries = await user.page.evaluate(() => history.length)
    await user.press('heal the network')
    expect(await user.page.evaluate(() => history.length)).toBe(entries)
    expect(await user.read('header')).toBe('Quorate\nOpen the full lab')
    const sides = await user.page
      .locator('.tabs button, .keys button, .actions button')
      .evaluateAll((all) =>
        all
          .map((one) => one.getBoundingClientRect())
          .flatMap(({ width, height }) => [width, height]),
      )
    expect(Math.min(...sides)).toBeGreaterThanOrEqual(44)
    expect(await user.barriers()).toEqual([])
  })

  test('it loads at most 60 kB of scripts before the first picture, and 250 kB with Raft and its checkers', async () => {
    const { firstPicture, withCheckers, files } = await downloadSizes(browser, site.url)
    expect(files.join().match(/[\w-]+\.protocol/g)).toEqual(['raft.protocol'])
    expect(firstPicture).toBeLessThanOrEqual(60_000)
    expect(withCheckers).toBeLessThanOrEqual(250_000)
  })

  test.for([
    'fault=crash:it@elected+1s',
    'fault=reset:leader@1s',
    'request=put%20k1%20v1@1s',
    'byzantine=1=silent',
    'network={"regions":["here"],"roundTripMs":[[10]]}',
    'network=wan&regions=Tokyo=2,Dallas=1&request-size=1kB&bandwidth=5MB/s',
    'chaos',
    'workload=store',
  ])('a run with %s has the trace hash of Node.js', async (setting) => {
    const address = `#protocol=raft&for=2s&${setting}`
    const user = await open(address)
    expect(await user.traceHash()).toBe(hashHere(address))
  })

  test('a history that needs the search for a linearization gets its verdict', async () => {
    const address = '#protocol=raft%2Bread-without-quorum&chaos&seed=7'
    const user = await open(address)
    expect(await user.traceHash()).toBe(hashHere(address))
    expect(await user.read('.verdicts')).toMatch(/violated/i)
  })

  describe.runIf(isLong)('all scenarios', () => {
    test.for(catalogue)(
      '$name has the trace hash of Node.js, also after interventions',
      async ({ name }) => {
        const user = await open()
        await user.page.getByLabel('Protocol').selectOption(name)
        await user.settle()
        expect(await user.traceHash()).toBe(hashHere(user.fragment))
        await user.press('reseed')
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
