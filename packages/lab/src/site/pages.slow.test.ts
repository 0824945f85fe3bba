import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { readBookTerms } from '../../site/book-terms.ts'
import { projectSources } from '../../site/paths.ts'
import { siteFiles } from '../../site/site-files.ts'
import { termDefinitions } from '../../site/term-definitions.ts'
import { brokenLinks } from '../testing/broken-links.ts'
import { searcherOf } from './search-index.ts'

function folderWith(files: Iterable<readonly [string, string | Uint8Array]>): string {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-site-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const [path, content] of files) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), content)
  }
  return folder
}

/** The site of a small repository that also has these files. */
function siteWith(sources: Record<string, string>) {
  const repository = {
    ...Object.fromEntries(Object.values(projectSources).map((source) => [source, '# Project'])),
    'docs/introduction.md': '# Introduction\n```figure scene-strangers\n```',
    'docs/sandbox.md': '# Sandbox\n[A currency](learn/bitcoin-network.md)',
    'docs/learn/bitcoin-network.md': '# Bitcoin network',
    'docs/README.md': '# Manual\n## Use\n[A page](page.md)',
    'docs/page.md': '# Page\n## `put`, & more\n## Twice\n## Twice',
    'docs/reference/api.md': '# API',
    'docs/book/README.md': '# Book\n## Start\n1. [One](one.md)\n## End\n2. [Two](two.md)',
    'docs/book/one.md': '# One',
    'docs/book/two.md': '# Two',
    ...sources,
  }
  const entry = { script: 'site.js', imports: [], styleSheets: [] }
  const introduction = { script: '"</script>"', style: '', licenses: '' }
  const contents = {
    root: folderWith(Object.entries(repository)),
    apiPages: { 'quorate.md': '# quorate\n### Node' },
  }
  const files = siteFiles(contents, { site: entry, book: entry, introduction })
  return {
    text: (path: string) => String(files.get(path)),
    broken: () =>
      brokenLinks(
        folderWith([...files, ...['site.js', 'lab.html'].map((path) => [path, ''] as const)]),
      ),
    search: searcherOf(JSON.parse(String(files.get('search.json')))),
  }
}

function quiz(text: string, answer: string, explanation: string): string {
  const details = `<details><summary>Show the answer</summary>\n\n**The answer:** ${answer}\n\n${explanation}\n\n</details>`
  return `**Make a prediction.** ${text}\n\n- A quorum\n- Secret\n\n${details}`
}

describe('the pages', () => {
  test.for([
    ['[a](../page.md#put--more)', '<a href="../manual/page.html#put--more">a</a>'],
    ['[a](../page.md#twice-1)', '<a href="../manual/page.html#twice-1">a</a>'],
    ['[a](../../SECURITY.md)', '<a href="../manual/project/security.html">a</a>'],
    ['[a](lab:protocol=raft&for=1s)', '<a href="../lab.html#protocol=raft&amp;for=1s">a</a>'],
    ['[a](../page.md "lab:protocol=raft")', '<a href="../lab.html#protocol=raft">a</a>'],
    [
      '[a](../reference/api.md "api:quorate#node")',
      '<a href="../manual/reference/api/quorate.html#node">a</a>',
    ],
    ['a\n\n![b](b.png) <!-- not on the site -->\n\nc', '<p>a</p>\n<p>c</p>'],
    [
      '```figure a\nLook.\n\nThe answer: *No.*\n```',
      '<details><summary>Show the answer</summary><em>No.</em></details></figcaption>',
    ],
    ['```figure a\nLook.\n```\n<!-- on the site: *Drag.* -->', 'Look.\n<em>Drag.</em>'],
    ['[a](../../src/a.ts) [b](two.md)', '<p>a <a href="two.html">b</a></p>'],
    ['![a](<a b.png>)', '<img src="a%20b.png" alt="a">'],
    ['<b onclick=x>a</b><!-- b -->', '<p>&lt;b onclick=x&gt;a&lt;/b&gt;</p>'],
    [`\n${quiz('Which?', 'Secret', 'Why.')}`, '<li>A quorum</li><li data-right>Secret</li>'],
    ['"a" --flag', '<p>“a” --flag</p>'],
    ['| a |\n| -: |', '<th data-align="right">a</th>'],
    ['```ts\nlet a = "<"\n```', '<span class="hljs-string">&quot;&lt;&quot;</span>'],
  ] as const)('render %j', ([markdown, expected]) => {
    const site = siteWith({ 'docs/book/one.md': `# One\n${markdown}`, 'docs/book/a b.png': '' })
    expect(site.text('book/one.html')).toContain(expected)
    expect(site.broken()).toEqual([])
  })

  test('a chapter has its part, its number and its neighbours, whose titles stay text', () => {
    const page = siteWith({ 'docs/book/one.md': '# <One>' }).text('book/two.html')
    expect(page).toContain('<a href="index.html#end">Part II: End</a> <span>Chapter 2</span>')
    expect(page).toMatch(/<a rel="prev" href="one.html">.* &lt;One&gt;<\/a>/)
    expect(page).toContain('<a rel="next" href="index.html">')
  })

  test('the link check reports a missing page, a missing anchor and a run that the lab refuses', () => {
    const site = siteWith({
      'docs/page.md': '# Page\n[a](book/three.md) [b](README.md#no) [c](lab:protocol=moon)',
    })
    expect(site.broken()).toEqual([
      'manual/page.html links to ../book/three.html',
      'manual/page.html links to index.html#no',
      'manual/page.html links to ../lab.html#protocol=moon',
    ])
  })

  test('the introduction as one file keeps only the links that need no other file, and its script stays whole', () => {
    const text =
      '# Introduction\n[a](page.md) [b](lab:) [c](#introduction) [d](https://example.org)'
    const page = siteWith({ 'docs/introduction.md': text }).text('introduction.html')
    expect(page.match(/(?<=<a href=")[^"]*/g)).toEqual([
      '#figure-scene-strangers',
      '#figure-scene-strangers',
      '#introduction',
      'https://example.org',
    ])
    expect(page).toContain('<a data-path="manual/page.html">a</a>')
    expect(page.match(/<\/script>/g)).toHaveLength(1)
  })

  test.for([
    ['an answer that is no choice', quiz('Which?', 'Other', 'Why.')],
    ['no explanation', quiz('Which?', 'Secret', '')],
    ['no end', quiz('Which?', 'Secret', 'Why.').replace('</details>', '')],
  ])('a quiz with %s is refused', ([, text]) => {
    expect(() => siteWith({ 'docs/book/one.md': `# One\n\n${text}` })).toThrow(
      "docs/book/one.md: the quiz 'Which?' needs",
    )
  })

  test('an error names the file', () => {
    expect(() => siteWith({ 'docs/page.md': 'Text' })).toThrow(
      'docs/page.md: the page has no title',
    )
  })
})

describe('the definitions of terms', () => {
  const defining = '# One\nA **quorum**, a **hash**, **hash\npower** and the **stake**. A quorum.'
  const siteUsing = (text: string) =>
    siteWith({ 'docs/book/one.md': defining, 'docs/book/two.md': `# Two\n${text}` })
  const marked = (page: string) =>
    [...page.matchAll(/popovertarget=.*?>(.*?)</g)].map(([, word]) => word)

  test.for([
    ['Quorums, and a quorum.', ['Quorums']],
    ['The hash\npower, and a hash.', ['hash power', 'hash']],
    ['Much is at stake.', []],
    ['## A quorum\n[quorum](one.md) `quorum` **a quorum**', []],
    ['A quorum is what we call a **quorum**.', []],
    [quiz('A quorum?', 'A quorum', 'The stake.'), ['stake']],
    ['## Sources\nOn a quorum', []],
  ] as const)('in %j, the words %j are marked', ([text, words]) => {
    const site = siteUsing(text)
    expect(marked(site.text('book/two.html'))).toEqual(words)
    expect(site.broken()).toEqual([])
  })

  test('a definition links to the bold term, and stays out of the search and the summary', () => {
    const site = siteUsing('Ask a quorum.')
    expect(site.text('book/two.html')).toContain('<a href="one.html#term-quorum">')
    expect(site.text('book/two.html')).toContain('og:description" content="Ask a quorum."')
    expect(site.text('search.json')).not.toContain('large enough')
    expect(marked(site.text('book/one.html'))).toEqual([])
  })

  test('a term is not marked before the chapter that defines it', () => {
    const site = siteWith({
      'docs/book/one.md': '# One\nA quorum.',
      'docs/book/two.md': '# Two\nA **quorum**.',
    })
    expect(marked(site.text('book/one.html'))).toEqual([])
  })

  test('some chapter of the book has each term in bold', () => {
    const found = readBookTerms(join(import.meta.dirname, '../../../..')).terms.map(
      ({ name }) => name,
    )
    expect(Object.keys(termDefinitions).filter((name) => !found.includes(name))).toEqual([])
  })
})

describe('the search', () => {
  test('finds a section by a prefix or a misspelt word, and quotes the text around it', () => {
    const text = `${'before '.repeat(30)}a **quorum** votes ${'after '.repeat(40)}`
    const { search } = siteWith({ 'docs/book/one.md': `# One\n## Voting\n${text}` })
    for (const query of ['quor', 'qourum', '(Quorum*'])
      expect(search(query)).toMatchObject([
        {
          url: 'book/one.html#voting',
          area: 'Book',
          excerpt: [
            expect.stringMatching(/^… before .* a $/),
            'quorum',
            expect.stringMatching(/after …$/),
          ],
        },
      ])
    expect(search('elephant')).toEqual([])
  })

  test('ranks a section with more of the words higher, and ignores the words that make a question', () => {
    const { search } = siteWith({
      'docs/book/one.md': '# One\nA quorum.\n## Why\nWhy does it?',
      'docs/book/two.md': '# Two\nA quorum has a leader.',
    })
    const found = (query: string) => search(query).map(({ url }) => url)
    expect(found('Why does a quorum need an elephant as its leader?')).toEqual([
      'book/two.html',
      'book/one.html',
    ])
    expect(found('why')).toEqual(['book/one.html#why'])
  })

  test('quotes the sentence that has most of the words', () => {
    const text = `A leader. ${'Other text. '.repeat(20)}Then the leader crashes.`
    const [result] = siteWith({ 'docs/book/one.md': `# One\n${text}` }).search('leader crash')
    expect(result?.excerpt).toEqual(['Then the ', 'leader', ' ', 'crashes', '.'])
  })

  test.for([
    ['finalized', 'finalised'],
    ['randomiz', 'randomised'],
    ['behavior', 'behaviour'],
    ['defense', 'defence'],
    ['linearisable', 'linearizable'],
    ['paxso', 'Paxos'],
    ['rfat', 'Raft'],
    ['pxos', 'Paxos'],
    ['finalized paxso', 'finalised'],
    ['commits', 'committed'],
    ['applying', 'applied'],
    ['elect', 'elections'],
    ['10', 'ten'],
    ['orphans', 'stale'],
    ['PoW', 'proof'],
    ['block chain', 'blockchain'],
    ['--for', '--for'],
  ] as const)('finds %s as %s', ([query, word]) => {
    const { search } = siteWith({
      'docs/book/one.md': `# One\nfinalised randomised behaviour defence linearizable Paxos Raft
committed applied elections ten stale proof of work blockchain --for`,
      // One exact match must not hide the other spelling.
      'docs/book/two.md': '# Two\nfinalized randomized',
    })
    expect(search(query).find(({ url }) => url === 'book/one.html')?.excerpt).toContain(word)
  })

  test('puts the section that defines a term first', () => {
    const { search } = siteWith({
      'docs/book/one.md': '# One\nA quorum, a quorum.',
      'docs/book/two.md': '# Two\nWe call any such set of nodes a **quorum**.',
    })
    expect(search('quorum').map(({ url }) => url)).toEqual(['book/two.html', 'book/one.html'])
  })

  test('finds a section by its questions, which the page and its summary do not show', () => {
    const site = siteWith({
      'docs/book/one.md': '# One\nA puzzle in a picture.',
      'docs/book/two.md': `# Two
<!-- questions: Is it slow? Why do miners
solve a puzzle? -->

A hash must be small.`,
    })
    expect(site.search('what is the purpose of solving the puzzle')[0]).toMatchObject({
      url: 'book/two.html',
      questions: ['Is it slow?', 'Why do miners solve a puzzle?'],
      excerpt: ['A hash must be small.'],
    })
    expect(site.text('book/two.html')).not.toContain('puzzle')
    expect(site.text('book/two.html')).toContain('og:description" content="A hash must be small."')
  })

  test('prefers the section whose question asks the same, and nothing more', () => {
    const { search } = siteWith({
      'docs/book/one.md': '# One\n<!-- questions: Can selfish miners steal all coins? -->\n\nNo.',
      'docs/book/two.md':
        '# Two\n<!-- questions: Who gets all coins? Is it slow? Is it a race? -->\n\nYou.',
    })
    expect(search('who has the coins')[0]?.url).toBe('book/two.html')
  })

  test.for([
    ['below text', 'Text.\n\n<!-- questions: Why? -->'],
    ['without a question mark', '<!-- questions: Why -->'],
    ['joined to text', '<!-- questions: Why? -->\nText.'],
  ])('refuses questions %s', ([, text]) => {
    expect(() => siteWith({ 'docs/page.md': `# Page\n${text}` })).toThrow(
      /docs.page.md: the comment .* must be a paragraph below a heading/s,
    )
  })

  test('takes no section for a likely answer if it lacks the rare words of the query', () => {
    const { search } = siteWith({ 'docs/book/one.md': '# One\nThe leader crashes.' })
    expect(search('why does the leader crash')).toMatchObject([{ isLikely: true }])
    expect(search('which elephant is the leader')).toMatchObject([{ isLikely: false }])
  })

  test("has nothing of a quiz's choices or explanation", () => {
    const question = quiz('Which?', 'Secret', '## Secret\nSecret')
    const site = siteWith({ 'docs/book/one.md': `# One\nVisible\n\n${question}` })
    expect(site.text('book/one.html')).toContain('Secret')
    expect(site.text('search.json')).not.toContain('Secret')
    expect(site.search('visible')).toHaveLength(1)
  })
})
