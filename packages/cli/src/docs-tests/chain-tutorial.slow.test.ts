import { expect, test } from 'vitest'
import { blocksOf, runInShell, shellBlocksOf, textOf } from '../testing/page-shell.ts'

const page = textOf('docs/design/blockchain.md')
const [mining = '', coin = ''] = page.split('\n## Spend a coin twice\n')

// On a busy machine, no fixed time is enough.
const waitFor = (condition: string) =>
  `until npx quorate status --json | "$NODE" -e 'const { nodes, agree } = JSON.parse(fs.readFileSync(0)); process.exit(${condition} ? 0 : 1)'; do sleep 0.3; done`
const agreeAt = (height: number) =>
  waitFor(`agree && nodes.every((one) => one.chain?.head.height >= ${height})`)

test('the tutorial prints what it says, and its nodes agree again after kill -9', async () => {
  const [create, run, search, searchAgain, up = '', kill = ''] = shellBlocksOf(
    'docs/design/blockchain.md',
  )
  const [starter = '', rule = ''] = blocksOf('ts', mining)
  const printed = await runInShell(`${create}cat my-chain.ts
${run}${search}cp my-chain.ts starter.ts
cat > my-chain.ts <<'END'
${starter.replace(/^ {2}head: .*\n/m, rule)}END
${searchAgain}mv starter.ts my-chain.ts
${up}${kill.replace('sleep 10', agreeAt(12))}`)

  const output = printed.join('\n')
  expect(output).toContain(starter)
  for (const line of blocksOf('text', mining).join('').trimEnd().split('\n'))
    expect(output).toContain(line)
})

/** Chance decides the heights and which side wins, and the test has other ports than a reader. */
const withoutChance = (text: string) =>
  text
    .replaceAll(/127\.0\.0\.1:\d+(, 127\.0\.0\.1:\d+)*/g, 'ENDPOINTS')
    .replaceAll(/\d+ final blocks?/g, 'N final blocks')
    .replaceAll(/(height|branch of) [\d,]+|\([\d,]+ final\)/g, (figure) =>
      figure.replace(/[\d,]+/, 'N'),
    )

test('both payments of one coin become final, and one vanishes after the partition', async () => {
  const [starter = ''] = blocksOf('ts', mining)
  const [balances = ''] = blocksOf('ts', coin)
  const commands = blocksOf('sh', coin)
    .join('')
    .replace('intervalMs=1000', 'intervalMs=200')
    .replace('sleep 5', agreeAt(1))
  const printed = await runInShell(`mkdir quorate-data
cat > my-chain.ts <<'END'
${starter.replace(/^\}\)\n/m, `${balances}})\n`)}END
${commands}grep -h 'a reorg undid final blocks' quorate-data/*.log`)

  expect(printed.filter((line) => line === 'The block is final.')).toHaveLength(2)
  const output = withoutChance(printed.join('\n'))
  const quoted = withoutChance(blocksOf('text', coin).join(''))
  const ifBobWins = quoted.replace('bob\t0\ncarol\t10', 'bob\t10\ncarol\t0')
  const expected = output.includes('bob\t10') ? ifBobWins : quoted
  for (const line of expected.trimEnd().split('\n')) expect(output).toContain(line)
  const { undoneFinalBlocks, forkHeight, oldHead, newHead } = JSON.parse(printed.at(-1) as string)
  expect(undoneFinalBlocks).toBeGreaterThan(0)
  expect(forkHeight).toBeLessThan(Math.min(oldHead.height, newHead.height))
})
