import { existsSync, globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import {
  chromiumFound,
  launchChromium,
  unlessFound,
} from '@quorate/operating-system/testing/chromium'
import type { Browser, BrowserContextOptions } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { introductionPath, labPath, landingSource, pathOf } from '../../site/paths.ts'
import { chapterNames } from '../book/testing/chapter-texts.ts'
import { operate } from '../book/testing/operate.ts'
import { brokenLinks } from '../testing/broken-links.ts'
import { type BuiltPage, buildAndServe } from '../testing/built-page.ts'
import { Visitor } from '../testing/visitor.ts'
import { searcherOf } from './search-index.ts'
import { searchSectionsPath } from './search-section.ts'
import { forumQuestions, furtherQuestions } from './testing/beginners-questions.ts'
import { laterQuestions, tuningQuestions } from './testing/first-questions.ts'

const root = join(import.meta.dirname, '../../../..')
const phone = { viewport: { width: 320, height: 640 }, colorScheme: 'dark' } as const

let site: BuiltPage

beforeAll(async () => {
  site = await buildAndServe()
})
afterAll(() => site?.close())

test('no page and no search result has a broken link or anchor', () => {
  expect(brokenLinks(site.files)).toEqual([])
})

test('the header of every page links to the sandbox', () => {
  const pages = globSync('**/*.html', { cwd: site.files })
  const targetIn = (page: string) => {
    const file = join(site.files, page)
    const [header = ''] =
      /<header class="site-header">.*?<\/header>/s.exec(readFileSync(file, 'utf8')) ?? []
    const [, href] = /<a href="([^"]*)"[^>]*>Sandbox</.exec(header) ?? []
    return (
      href && new URL(href, pathToFileURL(file)).href.replace(pathToFileURL(site.files).href, '')
    )
  }
  const others = pages.filter((page) => targetIn(page) !== '/sandbox.html')
  expect(pages.length).toBeGreaterThan(others.length)
  // The lab draws its header with a script, and the introduction as one file has the sandbox in it.
  expect(others.sort()).toEqual([introductionPath, labPath])
  expect(targetIn(introductionPath)).toBe('/introduction.html#figure-scene-strangers')
})

test.for([landingSource, ...chapterNames.map((name) => `docs/book/${name}.md`)])(
  'each figure of %s has a still in the Markdown, which the site leaves out',
  (source) => {
    const markdown = readFileSync(join(root, source), 'utf8')
    const page = readFileSync(join(site.files, pathOf(source)), 'utf8')
    const stills =
      page.match(/(?<=data-figure=")[^"]+/g)?.map((name) => `stills/${name}.webp`) ?? []
    expect(markdown.match(/stills\/[\w.-]+/g)).toEqual(stills)
    expect(stills.filter((path) => !existsSync(join(root, 'docs', path)))).toEqual([])
    expect(page).not.toContain('<img')
  },
)

describe('the search of the whole site', () => {
  let firstThree: (query: string) => string[]
  const firstPages = (query: string) => firstThree(query).map((url) => url.replace(/#.*/, ''))

  beforeAll(() => {
    const sections = JSON.parse(readFileSync(join(site.files, searchSectionsPath), 'utf8'))
    const search = searcherOf(sections)
    firstThree = (query) =>
      search(query)
        .slice(0, 3)
        .map(({ url }) => url)
  })

  // Any edit of the text shifts the ranking a little, so two misses are allowed.
  test.for([
    ['from forums', forumQuestions],
    ['about the rest of the book', furtherQuestions],
  ] as const)('answers all but two of the questions %s within three results', ([, questions]) => {
    const missed = Object.entries(questions).filter(
      ([question, answers]) => !answers.some((url) => firstThree(question).includes(`book/${url}`)),
    )
    expect(missed.length, missed.join('\n')).toBeLessThanOrEqual(2)
  })

  test('finds a right page within three results for 32 of the 40 questions of a first visit', () => {
    const missed = Object.entries({ ...tuningQuestions, ...laterQuestions }).filter(
      ([question, sources]) =>
        !sources.some((source) => firstPages(question).includes(pathOf(source))),
    )
    expect(missed.length, missed.join('\n')).toBeLessThanOrEqual(8)
  })

  test.for([
    ['can a bitcoin payment be reversed', /^book\/double-spend/],
    ['how can Sam pay twice', /^(book\/double-spend|index|sandbox)/],
    ['what happens when the network is cut', /^book\/(map|failures|majorities|trade-offs)/],
    ['how do I start', /^book\/index/],
    ['sandbox', /^sandbox.html$/],
  ] as const)('puts a page for beginners first for "%s"', ([query, url]) => {
    expect(firstThree(query)[0]).toMatch(url)
  })

  test.for([
    ['how do I take a backup', 'manual/run/operate.html'],
    ['how do I add a member to my cluster', 'manual/run/operate.html'],
    ['what happens when the disk is full', 'manual/run/operate.html'],
    ['can I use etcdctl', 'manual/reference/etcd.html'],
    ['why is the model checker slow', 'manual/design/check.html'],
    ['how do I test a bitcoin wallet', 'manual/test/bitcoin-wallet.html'],
    ['mvcc: database space exceeded', 'manual/run/operate.html'],
    ['etcdserver: request timed out', 'manual/reference/etcd.html'],
    ['--peer-port', 'manual/reference/commands.html'],
  ] as const)('leads a developer or an operator from "%s" to %s', ([query, path]) => {
    expect(firstPages(query)).toContain(path)
  })

  test.for([
    ['raft vs paxos', 'book/raft.html'],
    ['2PC', 'book/majorities.html#whom-to-wait-for'],
    ['why 10 minutes', 'book/longest-chain.html#why-ten-minutes'],
    [
      'how many servers can fail before it stops working',
      'book/majorities.html#what-a-majority-survives',
    ],
    ['orphan block', 'book/longest-chain.html#forks'],
    ['--site-url', 'manual/reference/commands.html#quorate-lab'],
    ['quorate check', 'manual/reference/commands.html#quorate-check'],
    ['defineProtocol', 'manual/reference/api/quorate.declarations.html#defineprotocol'],
  ] as const)('finds %s at %s', ([query, url]) => {
    expect(firstThree(query)).toContain(url)
  })
})

describe.skipIf(!chromiumFound)(`the site in a subfolder, in a browser${unlessFound}`, () => {
  let browser: Browser
  /** The errors that the pages logged, which include missing files and what the security policy blocked. */
  const complaints: string[] = []

  beforeAll(async () => {
    browser = await launchChromium()
  })
  afterEach(async () => {
    for (const context of browser.contexts()) await context.close()
    expect(complaints.splice(0)).toEqual([])
  })
  afterAll(() => browser?.close())

  async function open(path: string, options: BrowserContextOptions = {}): Promise<Visitor> {
    const page = await browser.newPage({ reducedMotion: 'reduce', ...options })
    page.setDefaultTimeout(60_000)
    page.on('pageerror', (error) => complaints.push(error.message))
    page.on('console', (message) => {
      if (message.type() === 'error') complaints.push(message.text())
    })
    await page.goto(new URL(path, site.siteUrl).href)
    return new Visitor(page, 'keyboard')
  }

  test.for(['#protocol=paxos&nodes=3', '?embed=1#protocol=paxos', '?embed=1', '#'])(
    'the landing page forwards %s to the lab',
    async (address) => {
      const { page } = await open(address)
      await page.locator('.node').first().waitFor()
      expect(page.url()).toContain(site.url + address.replace(/#$/, ''))
    },
  )

  test('the landing page keeps the address of one of its figures', async () => {
    const { page } = await open('#figure-scene-sybil')
    await page.getByRole('button', { name: 'Copy me' }).waitFor()
    expect(page.url()).toBe(`${site.siteUrl}#figure-scene-sybil`)
  })

  test('the introduction as one file works from disk, and loads nothing', async () => {
    const user = await open(pathToFileURL(join(site.files, 'introduction.html')).href)
    const figures = await user.page.locator('.live-figure').all()
    expect(figures).not.toEqual([])
    for (const figure of figures) {
      await figure.scrollIntoViewIfNeeded()
      await figure.locator('.stage > :not(noscript)').first().waitFor()
    }
    // Its security policy reports an attempt to load a file as an error.
    expect(await operate(figures[0]!)).toEqual([])
    expect(await user.barriers()).toEqual([])
  })

  test('without JavaScript, a reader gets from the landing page through the book to the manual', async () => {
    const user = await open('', { javaScriptEnabled: false })
    const follow = async (selector: string) => {
      await user.page.locator(selector).first().click()
      return await user.read('h1')
    }
    expect(await user.find('Search').isVisible()).toBe(false)
    expect(await follow('main a[href="book/index.html"]')).toBe('How distributed consensus works')
    const titles = await user.page.locator('main li a').allInnerTexts()
    expect(await follow('main li a')).toBe(titles[0])
    expect(await follow('[rel=next]')).toBe(titles[1])
    expect(await user.read('.site-chapter')).toMatch(/^Part I: .*Chapter 2$/s)
    await follow('header a:text("Manual")')
    expect(await follow('main a:text-is("Store")')).toMatch(/^Store/)
    expect(await user.read('#site-sidebar [aria-current]')).toBe('Store')
  })

  test('the header fits on a phone of any width', async () => {
    const { page } = await open('book/')
    for (const width of [320, 375, 390, 414, 640]) {
      await page.setViewportSize({ width, height: 640 })
      expect(await page.locator('.site-header').evaluate((it) => it.scrollWidth)).toBe(width)
    }
  })

  test('the search loads on first use, and is operated by keyboard', async () => {
    const user = await open('manual/design/check.html')
    const { page } = user
    const loaded = () =>
      page.evaluate(() =>
        performance
          .getEntries()
          .map(({ name }) => name)
          .join(),
      )
    expect(await loaded()).not.toContain('search')
    await page.keyboard.press('/')
    await page.getByRole('combobox').pressSequentially('svgDiagram')
    await page.getByRole('option').nth(1).waitFor()
    expect(await user.read('[aria-selected=true]')).toMatch(
      /^API › quorate\/diagram\s+svgDiagram\(\)/,
    )
    expect(await user.barriers()).toEqual([])
    await page.keyboard.press('Escape')
    await user.press('Search')
    await page.getByRole('combobox').waitFor()
    await page.keyboard.press('ArrowDown')
    await page.locator('#site-result-1[aria-selected=true]').waitFor()
    await page.keyboard.press('ArrowUp')
    await page.locator('#site-result-0[aria-selected=true]').waitFor()
    await page.keyboard.press('Enter')
    await page.waitForURL(`${site.siteUrl}manual/reference/api/quorate.diagram.html#svgdiagram`)
  })

  test.for([
    '',
    'book/',
    'manual/',
    'manual/design/check.html',
    'manual/reference/api/quorate.diagram.html',
  ])(
    "axe finds nothing on '%s', on a desktop and on a phone in the dark",
    { tags: 'long' },
    async (path) => {
      for (const options of [{}, phone]) {
        const user = await open(path, options)
        expect(await user.barriers()).toEqual([])
      }
    },
  )
})
