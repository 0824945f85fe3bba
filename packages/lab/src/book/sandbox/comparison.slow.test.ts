import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { protocolNames, protocolTitles } from './network/actions.ts'
import { isSpentTwice, nodesWith } from './network/snapshot.ts'
import { played } from './testing/played.ts'

// The tests of `compare` check that `npm start` prints this page's table.
const page = readFileSync(new URL('../../../../../docs/design/compare.md', import.meta.url), 'utf8')

function cellOf(row: string, title: string): string | undefined {
  const cellsAfter = (start: string) =>
    new RegExp(`^${start} {2,}(.*)$`, 'm').exec(page)?.[1]?.split(/ {2,}/) ?? []
  return cellsAfter(row)[cellsAfter('').indexOf(title)]?.replace(/ \(\d\)$/, '')
}

// The table has seven nodes. Two of five are the same case as three of seven: more than a third, and less than half.
test.for(protocolNames)('the outcomes under %s agree with the table of npm start', (protocol) => {
  const cell = (row: string) => cellOf(row, protocolTitles[protocol])
  const run = (codes: string) => played(protocol, codes)
  const paysAnn = (codes: string) => nodesWith(run(codes), 'A', 'final').length > 0

  expect(cell('who may take part')).toBe(
    run('n5 w').stranger === 'has a say' ? 'anyone' : 'known nodes',
  )
  expect(cell('crashes tolerated') === 'any number').toBe(paysAnn('f0 f2 f3 f4 a1 w w w'))
  expect(cell('attackers tolerated') === 'none').toBe(isSpentTwice(run('c1 w')))
  expect(cell('3 of 7 go offline')).toBe(paysAnn('f3 f4 a1 w') ? 'continues' : 'waits')
  expect(cell('the leader crashes') === 'has no leader').toBe(run('f0').leader === undefined)

  const split = 'x a1 b3 w'
  const withoutFork = paysAnn(split) ? 'larger side' : 'waits'
  expect(cell('the network splits')).toBe(isSpentTwice(run(split)) ? 'forks' : withoutFork)

  const [count, unit] = cell('time until final')?.split(' ') ?? []
  const tableMicros = Number(count) * (unit === 'min' ? 60e6 : 1e3)
  const ratio = Number(run('a1 w').microsUntilFinal.A) / tableMicros
  expect(ratio).toSatisfy((factor: number) => factor > 0.5 && factor < 2)
})
