import { expect, test } from 'vitest'
import { blocksOf, runInShell, textOf } from '../testing/page-shell.ts'

const page = textOf('docs/design/blockchain.md')
const [mining = '', making = '', spending = '', attacks = ''] = page.split(
  /\n## (?:Make a coin|Spend a coin twice|Attack the chain)\n/,
)
const [starter = ''] = blocksOf('ts', mining)
const [balances = '', mistake = ''] = blocksOf('ts', making)
const coin = starter.replace(/^\}\)\n/m, `${balances}})\n`)

const saving = (source: string) => `cat > my-chain.ts <<'END'\n${source}END\n`
const linesOf = (section: string) => blocksOf('text', section).join('').trimEnd().split('\n')

// On a busy machine, no fixed time is enough.
const waitFor = (condition: string) =>
  `until npx quorate status --json | "$NODE" -e 'const { nodes, agree } = JSON.parse(fs.readFileSync(0)); process.exit(${condition} ? 0 : 1)'; do sleep 0.3; done`
const agreeAt = (height: number) =>
  waitFor(`agree && nodes.every((one) => one.chain?.head.height >= ${height})`)

test('the starter runs, and its nodes agree again after kill -9', { tags: 'long' }, async () => {
  const [create, run, up = '', kill = ''] = blocksOf('sh', mining)
  const printed = await runInShell(`${create}cat my-chain.ts
${run}${up}${kill.replace('sleep 10', agreeAt(12))}`)

  const output = printed.join('\n')
  expect(output).toContain(starter)
  for (const line of linesOf(mining)) expect(output).toContain(line)
})

test('the coin holds with applied payments, and its invariant catches the mistake', async () => {
  const [run = ''] = blocksOf('sh', making)
  const mistaken = coin.replace(/( {4}state\.set.*\n)+/, mistake)
  const printed = await runInShell(`${saving(coin)}${run}${saving(mistaken)}! ${run}`)

  expect(printed[0]).toMatch(/^✓ held: .* passed one run \([^)]*\)$/)
  for (const line of linesOf(making)) expect(printed).toContain(line)
})

test('incentives prints what the tutorial says', { tags: 'long' }, async () => {
  const [search, searchAgain] = blocksOf('sh', attacks)
  const [rule = ''] = blocksOf('ts', attacks)
  const changed = coin.replace(/^ {2}head: .*\n/m, rule)
  const printed = await runInShell(`${saving(coin)}${search}${saving(changed)}${searchAgain}`)

  for (const line of linesOf(attacks)) expect(printed.join('\n')).toContain(line)
})

/** Chance decides the heights and which side wins, and the test has other ports than a reader. */
const withoutChance = (text: string) =>
  text
    .replaceAll(/127\.0\.0\.1:\d+(, 127\.0\.0\.1:\d+)*/g, 'ENDPOINTS')
    .replaceAll(/\d+ final blocks?/g, 'N final blocks')
    .replaceAll(/(height|branch of) [\d,]+|\([\d,]+ final\)/g, (figure) =>
      figure.replace(/[\d,]+/, 'N'),
    )

test('both payments of one coin become final, and one vanishes after the partition', {
  tags: 'long',
}, async () => {
  const commands = blocksOf('sh', spending)
    .join('')
    .replace('intervalMs=1000', 'intervalMs=200')
    .replace('sleep 5', agreeAt(1))
  const printed = await runInShell(`mkdir quorate-data
${saving(coin)}${commands}grep -h 'a reorg undid final blocks' quorate-data/*.log`)

  expect(printed.filter((line) => line === 'The block is final.')).toHaveLength(2)
  const output = withoutChance(printed.join('\n'))
  const quoted = withoutChance(blocksOf('text', spending).join(''))
  const ifBobWins = quoted.replace('bob\t0\ncarol\t10', 'bob\t10\ncarol\t0')
  const expected = output.includes('bob\t10') ? ifBobWins : quoted
  for (const line of expected.trimEnd().split('\n')) expect(output).toContain(line)
  const { undoneFinalBlocks, forkHeight, oldHead, newHead } = JSON.parse(printed.at(-1) as string)
  expect(undoneFinalBlocks).toBeGreaterThan(0)
  expect(forkHeight).toBeLessThan(Math.min(oldHead.height, newHead.height))
})
