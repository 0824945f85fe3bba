import { chromiumFound, unlessFound } from '@quorate/operating-system/testing/chromium'
import { describe, expect, test } from 'vitest'
import { hashHere } from './testing/addresses.ts'
import { labInBrowser, phone } from './testing/lab-in-browser.ts'
import { Visitor } from './testing/visitor.ts'

const laptop = { viewport: { width: 1366, height: 768 } }

/** For each node, how many of the entries on the screen are committed, and how many there are: `4/5`. */
function logsOf({ page }: Visitor): Promise<string> {
  return page
    .locator('.logs tbody tr')
    .evaluateAll((rows) =>
      rows
        .map((row) =>
          ['.committed', '.entry'].map((kind) => row.querySelectorAll(kind).length).join('/'),
        )
        .join(' '),
    )
}

/** The terms of the entries on the screen, once for each log that differs: `1222 12333`. */
async function termsOf({ page }: Visitor): Promise<string> {
  const logs = await page
    .locator('.logs tbody tr')
    .evaluateAll((rows) =>
      rows.map((row) => [...row.querySelectorAll('b')].map((term) => term.textContent).join('')),
    )
  return [...new Set(logs)].join(' ')
}

/** How much of an element can be seen only by scrolling, in pixels. */
function hiddenHeight({ page }: Visitor, selector: string): Promise<number> {
  return page
    .locator(selector)
    .evaluate(({ scrollHeight, clientHeight }) => scrollHeight - clientHeight)
}

/** Delays the responses for these files until the returned function is called. */
async function hold({ page }: Visitor, files: RegExp): Promise<() => void> {
  let release = () => {}
  const released = new Promise<void>((resolve) => {
    release = resolve
  })
  await page.context().route(files, (route) => released.then(() => route.continue()))
  return release
}

describe.skipIf(!chromiumFound)(`a first visit${unlessFound}`, () => {
  const lab = labInBrowser()
  const open = (address = '') => lab.open(address, 'keyboard', laptop)

  test('it has three controls, and each suggestion leads to what the next text describes', async () => {
    const user = await open()
    expect(await user.read('a, :is(button, input, select):enabled')).toBe(
      'Quorate\nShow all controls\nCrash the leader',
    )
    await user.find(/^1 leads term 1/).waitFor()
    expect(await logsOf(user)).toBe('3/3 3/3 3/3 3/3 3/3')
    expect(await user.read('.logs')).toContain('k1=2')
    expect(await user.barriers()).toEqual([])
    for (const [suggestion, title, leader, logs, terms] of [
      [
        'Crash the leader',
        'Server 0 is the new leader.',
        '0 leads term 2',
        '4/4 3/3 4/4 4/4 4/4',
        '1112 111',
      ],
      [
        'Restart server 1',
        'Server 1 has caught up.',
        '0 leads term 2',
        '4/4 4/4 4/4 4/4 4/4',
        '1112',
      ],
      [
        'Partition the network',
        'The leader cannot commit.',
        '0 leads term 2',
        '3/5 3/5 3/3 3/3 3/3',
        '11222 112',
      ],
      [
        'Keep waiting',
        'The majority continues.',
        '2 leads term 3',
        '2/4 2/4 5/5 5/5 5/5',
        '1222 12333',
      ],
      [
        'Heal the network',
        'The dashed entries are discarded.',
        '2 leads term 3',
        '5/5 5/5 5/5 5/5 5/5',
        '12333',
      ],
    ] as const) {
      await user.press(suggestion)
      await user.sees(title)
      await user.find(new RegExp(`^${leader}`)).waitFor()
      expect([await logsOf(user), await termsOf(user)]).toEqual([logs, terms])
      // The tour explains no other command.
      for (const entry of await user.page.locator('.entry').allTextContents())
        expect(entry).toMatch(/^\d (no-op|k\d+=\d)/)
    }
    expect(user.fragment).toBe('')
    await user.press('Explore the full lab')
    await user.page.locator('.play:focus').waitFor()
    expect(await user.read('.fault-list')).toMatch(/crash.*restart.*partition.*heal/s)
    expect(await user.traceHash()).toBe(hashHere(user.fragment))
  })

  test('the first suggestion waits for the simulator, and then plays the election', {
    tags: 'long',
  }, async () => {
    const user = new Visitor(await lab.newPage({ reducedMotion: 'no-preference' }), 'mouse')
    const release = await hold(user, /worker-/)
    await user.page.goto(lab.site.url)
    // The second click must not follow the next suggestion.
    await user.find('Crash the leader').dblclick()
    await user.sees('Simulating the run…')
    expect(await user.find('Playing…').isDisabled()).toBe(true)
    release()
    // This checks every frame, so it cannot miss the election on a busy machine.
    await user.page.waitForFunction(() =>
      /Server 0 (starts a pre-vote|asks for votes)/.test(document.body.textContent),
    )
    await user.press('Show all controls')
    expect(user.fragment.match(/intervene=\w+/g)).toEqual(['intervene=crash'])
  })

  test('on a phone it fits the screen, one press shows the full lab, and the next visit opens there', async () => {
    const user = await lab.open('', 'keyboard', { ...phone, colorScheme: 'dark' })
    expect(await hiddenHeight(user, 'main')).toBe(0)
    expect(await user.barriers()).toEqual([])
    await user.press('Show all controls')
    expect(await user.find('Book', 'link').getAttribute('href')).toBe('book/index.html')
    expect(await user.barriers()).toEqual([])
    await user.press('Legend')
    await user.sees('asks for a vote or a promise')
    expect(await user.barriers()).toEqual([])
    await user.page.keyboard.press('Escape')
    expect(await user.read(':focus')).toBe('Legend')
    await user.page.reload()
    await user.settle()
    expect(user.fragment).toBe('')
    expect(await user.read('.tour, .clock')).toBe('0.0000 s')
  })

  test.for([
    ['?embed=1', '0.0000 s'],
    ['#protocol=raft&for=1s&network=wan&at=500ms', '0.5000 s'],
  ])('%s opens the full lab, without the tour', async ([address, clock]) => {
    expect(await (await open(address)).read('.tour, .clock')).toBe(clock)
  })

  test('the page says what it is waiting for: its scripts, and then the simulator', async () => {
    const user = new Visitor(await lab.newPage(), 'mouse')
    const status = user.page.locator('main[aria-busy=true]').getByRole('status')
    const releaseScripts = await hold(user, /\.js$/)
    const releaseWorker = await hold(user, /worker-/)
    await user.page.goto(`${lab.site.url}#at=1s`, { waitUntil: 'commit' })
    expect(await status.textContent()).toBe('Loading the lab…')
    releaseScripts()
    await status.getByText('Simulating the run…').waitFor()
    expect(await status.evaluate((sign) => getComputedStyle(sign, '::before').animationName)).toBe(
      'none',
    )
    releaseWorker()
    await user.settle()
    expect(await user.read('.loading')).toBe('')
  })

  test('a comparison says that it is loading, and its runs appear without moving anything', {
    tags: 'long',
  }, async () => {
    const user = new Visitor(await lab.newPage(laptop), 'mouse')
    const releaseScreen = await hold(user, /compare-screen.*\.js$/)
    const releaseWorkers = await hold(user, /worker-/)
    const boxes = () =>
      user.page
        .locator('main, .compared > section, .totals')
        .evaluateAll((all) => all.map((one) => one.getBoundingClientRect().toJSON()))
    await user.page.goto(`${lab.site.url}#compare=raft,pbft&for=2s&at=1s`, { waitUntil: 'commit' })
    await user.find('Compare', 'link').waitFor()
    await user.sees('Loading the lab…')
    releaseScreen()
    await user.sees('Simulating the run…')
    expect(await user.page.locator('section[aria-busy=true] [role=status]').count()).toBe(2)
    expect(await user.barriers()).toEqual([])
    const before = await boxes()
    releaseWorkers()
    await user.settle()
    expect(await boxes()).toEqual(before)
    expect(await user.read('main')).not.toMatch(/simulating/i)
  })

  test('the labels of the space-time diagram are whole, and do not overlap', {
    tags: 'long',
  }, async () => {
    const user = await open('#at=1.176s')
    expect(await user.read('.mark-label')).toContain('swap')
    const spoiled = await user.page.locator('.mark-label').evaluateAll((labels) =>
      labels
        .filter((label, index) => {
          const nextTop = labels[index + 1]?.getBoundingClientRect().top ?? Number.POSITIVE_INFINITY
          return (
            label.scrollWidth > label.clientWidth || label.getBoundingClientRect().bottom > nextTop
          )
        })
        .map(({ textContent }) => textContent),
    )
    expect(spoiled).toEqual([])
  })

  test('every log is on a laptop’s screen, and field names appear only on request', async () => {
    const user = await open('#at=3.79s')
    expect(await hiddenHeight(user, '.scene')).toBe(0)
    expect(await user.read('.step')).toMatch(/state\s+leads\s+was: asks for votes/)
    expect(await user.read('.step')).not.toContain('nextIndex')
    await user.page.getByText('Raw state changes').press('Enter')
    await user.sees('nextIndex')
  })

  test('while a protocol loads, the previous one is not shown under its name', {
    tags: 'long',
  }, async () => {
    const user = await open('#protocol=byzantine-generals')
    const shown = await user.page
      .getByLabel('Protocol')
      .evaluate(async (list: HTMLSelectElement) => {
        list.value = 'nakamoto'
        list.dispatchEvent(new Event('change'))
        // The page redraws in a microtask, before the worker can answer.
        await Promise.resolve()
        return document.body.textContent
      })
    expect(shown).not.toMatch(/lieutenant|IC1/)
    await user.sees('Hash power')
  })

  test('a node is made Byzantine from one list, which describes each attack', async () => {
    const user = await open('#protocol=pbft&network=wan&clients=1&for=1s')
    await user.press(/^0 primary/)
    await user.press('make Byzantine')
    await user.sees('a primary equivocates')
    expect(await user.read('.actions button')).toBe('apply\ncancel')
    expect(await user.barriers()).toEqual([])
    await user.page.getByLabel('Byzantine strategy').selectOption('silent')
    await user.press('apply')
    expect(await user.read('.fault-list')).toContain('Node 0 is Byzantine: silent')
  })
})
