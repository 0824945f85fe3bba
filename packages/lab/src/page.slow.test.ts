import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { pathToFileURL } from 'node:url'
import { chromiumFound, unlessFound } from '@quorate/operating-system/testing/chromium'
import { describe, expect, onTestFinished, test } from 'vitest'
import { userProtocolPath } from './served-files.ts'
import { hashHere, longAddresses, shortAddresses, twoLeaders } from './testing/addresses.ts'
import { downloadSizes } from './testing/download-sizes.ts'
import { labInBrowser, phone } from './testing/lab-in-browser.ts'
import { testAddresses, testInteractions } from './testing/page-tests.ts'
import { counterexampleFile, historyFile, traceFile } from './testing/sample-files.ts'
import type { Visitor } from './testing/visitor.ts'

if (!chromiumFound) console.warn(`The tests of the page in a browser are left out${unlessFound}.`)

describe.skipIf(!chromiumFound)(`the page in a browser${unlessFound}`, () => {
  const lab = labInBrowser()
  const { newPage, open, go } = lab

  describe('by keyboard', () => testInteractions(lab, 'keyboard'))

  test.for(longAddresses)(
    'the address %s shows the start of its run',
    { tags: 'long' },
    async (address) => {
      const page = await newPage()
      await page.goto(lab.site.siteUrl + address)
      await page.locator('.node').first().waitFor()
      expect(page.url()).toContain('lab.html')
      expect((await page.getByRole('alert').allInnerTexts()).join('')).toBe('')
    },
  )

  // The other tests of this file open Raft and comparisons, so CI opens only the other kinds of address.
  const isOfRaft = (address: string) => address.includes('=raft')
  testAddresses(
    lab,
    shortAddresses.filter((address) => !isOfRaft(address)),
  )
  describe('with Raft', { tags: 'long' }, () => testAddresses(lab, shortAddresses.filter(isOfRaft)))

  test('the clock stays with the picture during a long jump, and a short run is offered', {
    tags: 'long',
  }, async () => {
    const page = await newPage()
    await page.goto(`${lab.site.url}#protocol=mysticeti`)
    await page.locator('.node').first().waitFor()
    const clock = page.locator('.clock')
    const before = await clock.textContent()
    await page.keyboard.press('End')
    await page.getByText(/^Simulating the run/).waitFor()
    expect(await clock.textContent()).toBe(before)
    await page.getByRole('button', { name: 'Show a short wide-area run' }).click()
    await page.locator('.verdicts[aria-busy=false]').waitFor()
    await page.keyboard.press('End')
    await clock.filter({ hasText: '10.0000' }).waitFor()
  })

  test('on a phone, the table of four compared protocols breaks no word', async () => {
    const address = '#compare=tendermint,nakamoto,byzantine-generals,hotstuff&for=1s&at=0s'
    const { page } = await open(address, 'mouse', { viewport: { width: 375, height: 740 } })
    const linesOfWords = await page.locator('.results').evaluate((table) => {
      const walker = document.createTreeWalker(table, NodeFilter.SHOW_TEXT)
      const lines = new Set<number>()
      for (let text = walker.nextNode(); text; text = walker.nextNode())
        for (const { 0: word, index } of text.textContent?.matchAll(/\w+/g) ?? []) {
          const range = new Range()
          range.setStart(text, index)
          range.setEnd(text, index + word.length)
          lines.add(range.getClientRects().length)
        }
      return [...lines]
    })
    expect(linesOfWords).toEqual([1])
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

  test('the form places the nodes in regions, and another network drops them', {
    tags: 'long',
  }, async () => {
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

  test('a step’s words stay whole, a double click injects one fault, and the end of a run offers none', async () => {
    const user = await open('#protocol=raft&for=2s&think-time=200ms&at=1s')
    // A name that is broken in the middle takes two lines.
    const lineCount = await user.find('committed', 'rowheader').evaluate((name) => {
      const range = document.createRange()
      range.selectNodeContents(name)
      return range.getClientRects().length
    })
    expect(lineCount).toBe(1)
    await user.find('partition').dblclick()
    await user.find('heal the network').waitFor()
    expect(user.fragment.match(/intervene/g)).toHaveLength(1)
    await user.page.keyboard.press('End')
    await user.sees('The run ends here')
    expect(await user.page.locator('.actions button, .draw-cut').count()).toBe(0)
  })

  test('the map keeps its selection for Back', async () => {
    const user = await open('#map')
    await user.find('Rows:', 'combobox').selectOption({ index: 0 })
    await user.press('Paxos')
    const before = await user.read('main')
    await user.press('Run Paxos in the lab', 'link')
    await user.page.locator('.node').first().waitFor()
    await user.page.goBack()
    await user.find('Paxos', 'heading').waitFor()
    expect(await user.read('main')).toBe(before)
  })

  test.for([
    ['nakamoto&until=1', 9, 360],
    ['paxos&network=wan&clients=1', 7, 375],
  ] as const)(
    'the labels of %s on %i nodes do not overlap on a phone',
    async ([run, nodes, width]) => {
      const user = await open(`#protocol=${run}&nodes=${nodes}`, 'mouse', {
        viewport: { width, height: 740 },
      })
      const overlaps = await user.page.locator('.node .words').evaluateAll((labels) => {
        const boxes = labels.map((label) => label.getBoundingClientRect())
        const meet = (one: DOMRect, other: DOMRect) =>
          one.left < other.right &&
          other.left < one.right &&
          one.top < other.bottom &&
          other.top < one.bottom
        return boxes.map((one) => boxes.filter((other) => other !== one && meet(one, other)).length)
      })
      expect(overlaps).toEqual(Array(nodes).fill(0))
    },
  )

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
      await user.page.goto(lab.site.url + fragment)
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
    await user.sees('both lead term 1')
    expect(await user.read('[role=tab][aria-selected=true]')).toBe('Explanation')
    await user.page.keyboard.press('ArrowLeft')
    expect(await user.read('.verdicts .all, .clock')).toMatch(/^Violated later\nStep 9/)

    await user.openFile('history.jsonl', historyFile)
    expect(await user.read('.unplaced')).toBe('× read → "<img src=x>"')
    expect(await user.barriers()).toEqual([])
    await user.page.reload()
    await user.sees('This page showed history.jsonl, but does not keep a file')
    await user.openFile('lists.edn', '{:process 0, :type :ok, :f :txn, :value [[:append 1 5]]}')
    await user.sees('check it with quorate transactions lists.edn')

    const accented = historyFile.replaceAll('<img src=x>', 'é')
    await user.openFile('wide.jsonl', Buffer.from(`\ufeff${accented}`, 'utf16le').swap16())
    expect(await user.read('.unplaced')).toBe('× read → "é"')
    for (const [name, content] of [
      ['latin.jsonl', Buffer.from(accented, 'latin1')],
      ['no-mark.jsonl', Buffer.from(historyFile, 'utf16le')],
    ] as const) {
      await user.openFile(name, content)
      expect(await user.read('[role=alert]')).toContain(`${name}: the file is not UTF-8 text`)
    }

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

  test('embedded on a phone, it has large targets, and leaves its host’s history alone', {
    tags: 'long',
  }, async () => {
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

  test('it loads at most 60 kB of scripts before the first picture, and 300 kB with Raft and its checkers', async () => {
    const { firstPicture, withCheckers, files } = await downloadSizes(lab.browser, lab.site.url)
    expect(files.join().match(/[\w-]+\.declaration/g)).toEqual(['raft.declaration'])
    expect(firstPicture).toBeLessThanOrEqual(60_000)
    expect(withCheckers).toBeLessThanOrEqual(300_000)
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
    const address = `#protocol=raft&for=2s&think-time=200ms&${setting}`
    const user = await open(address)
    expect(await user.traceHash()).toBe(hashHere(address))
  })

  test('the blocks of a user’s own chain show their difficulty, timestamp and state', async () => {
    const user = await open('#map')
    // This is the module as `quorate lab` serves it, with its import already resolved.
    const body = `export default quorateLibrary('').defineChain({
      name: 'mine',
      difficulty: (parent) => parent.height + 2,
      apply: () => undefined,
      applyReward: (state) => state.set('coins', (state.get('coins') ?? 0) + 5),
    })`
    await user.page
      .context()
      .route(lab.site.siteUrl + userProtocolPath('./mine.ts'), (route) =>
        route.fulfill({ body, contentType: 'text/javascript' }),
      )
    await go(user, '#protocol=./mine.ts&network=lan&workload=none&until=3')
    await user.page.keyboard.press('End')
    await user.page.getByTitle(/^block 2, \w+, found by/).click()
    expect(await user.read('.block .facts')).toContain('d 2\nd 3\nd 4')
    expect(await user.read('.block-details')).toMatch(
      /Block 2,.*difficulty\s+3\s+timestamp\s+\d+\.\d s\s/s,
    )
    expect(await user.read('.state-table')).toMatch(/after block 2,.*coins\s+10\s+15/s)
  })

  test('a user’s protocol shows its fields, clients and monitors, and its violation is explained', async () => {
    const user = await open('#map')
    const body = `const { defineProtocol, machine, text, union } = quorateLibrary('')
    class Lock extends machine({
      state: { holder: text }, message: union({}), record: union({}), command: union({ acquire: {} }),
      timers: [], parameters: {},
    }) {
      propose(_command, request) {
        this.holder += '<img style="x">'
        this.host.reply(request, { kind: 'done', result: new Uint8Array() })
      }
      start() {} receive() {} timeout() {} apply() {}
    }
    export default defineProtocol({
      name: 'lock', family: 'crash', shape: 'none', node: Lock, roles: { lock: {} }, commands: [{ kind: 'acquire' }],
      monitors: [{ property: 'one holder', initial: { grants: 0 }, replied: (state) => ++state.grants > 1 ? 'twice' : undefined }],
    })`
    await user.page
      .context()
      .route(lab.site.siteUrl + userProtocolPath('./lock.ts'), (route) =>
        route.fulfill({ body, contentType: 'text/javascript' }),
      )
    await go(user, '#protocol=./lock.ts')
    await user.find(/^lock receives acquire from client/).press('Space')
    expect(await user.read('.node-fields .changed')).toMatch(/^holder "" →.*<img style="x">$/s)
    expect(await user.read('.monitor .changed')).toMatch(/^grants 0 →.*1$/s)
    expect(await user.read('.clients .changed')).toBe('to lock acquire\nreply sent done')
    expect(await user.read('.explanation')).toContain('<img style="x">')
    expect(await user.barriers()).toEqual([])
    await user.press('Events', 'tab')
    await user.press('Explain it')
    await user.sees('Events that contradict it')
  })

  test('only a linearizable history claims a linearization, and an inconclusive one says so', async () => {
    const user = await open('#map')
    const shownFor = async (name: string, content: string) => {
      await user.openFile(name, content)
      await user.sees(name)
      await user.page.locator('.operations').waitFor()
      await user.settle()
      return await user.read('.verdicts .all, .order-found h2')
    }
    const writeThenRead = (value: string) =>
      `0 :invoke :write 1\n0 :ok :write 1\n1 :invoke :read nil\n1 :ok :read ${value}`
    await shownFor('good.log', writeThenRead('1'))
    await user.find('The linearization found', 'heading').waitFor()
    expect(await shownFor('nil.log', writeThenRead('nil'))).toBe('Inconclusive')
    expect(await shownFor('bad.log', writeThenRead('2'))).toBe(
      'Violated\nThe longest valid order found',
    )
  })

  test('a history that needs the search for a linearization gets its verdict', async () => {
    const address = '#protocol=raft%2Bread-without-quorum&chaos&seed=7'
    const user = await open(address)
    expect(await user.traceHash()).toBe(hashHere(address))
    expect(await user.read('.verdicts')).toMatch(/violated/i)
  })
})
