import { expect, test } from 'vitest'
import { agreed, joinNetwork, mineBlocks, startNetwork } from '../testing/private-network.ts'
import { coin, someone, start } from '../testing/started.ts'
import { readPage, readText } from './testing/node-page.ts'

const search = (text: string) => `/search?q=${encodeURIComponent(text)}`

test('a search finds a block by each way in which pages and commands write it', async () => {
  const regtest = await start({ seed: 1 })
  await regtest.mine(5)
  const { id } = regtest.node.tip
  await regtest.reorg(1)
  for (const text of ['block 4', 'Block  4', 'height 4', '#4'])
    expect(await readText(regtest, search(text)), text).toContain('Block 4 has')
  for (const text of [id.slice(0, 6), id.slice(0, 6).toUpperCase(), `block ${id.slice(-12)}`, id])
    expect(await readText(regtest, search(text)), text).toContain('Block 5 is stale')
})

test('a search that finds nothing gives advice that fits the text', async () => {
  const regtest = await start()
  for (const [text, advice] of [
    ['bob', 'Search for a height, an address, or at least six digits of a hash.'],
    ['abc', 'at least six digits'],
    ['block 1,234', 'There is no block 1,234 yet.'],
    ['123456', 'No hash begins or ends with these digits either.'],
    ['abcdef', 'This short hash identifies no block or transaction.'],
    [someone.slice(0, -1), 'the address is mistyped'],
  ] as const)
    expect(await readText(regtest, search(text)), text).toContain(advice)
})

test('a search finds the names and the ends of addresses that a network’s pages show', async () => {
  const [alice, bob] = await startNetwork({ names: ['alice', 'bob'] })
  const namesake = await joinNetwork(alice, { name: 'bob' })
  mineBlocks(namesake, 1)
  await agreed(alice, namesake)
  const found = async (text: string) =>
    [...(await readPage(alice, search(text))).matchAll(/href="\/address\/(\w+)/g)].map(
      ([, address]) => address as string,
    )
  expect((await found('Bob')).sort()).toEqual([bob.address, namesake.address].sort())
  const end = bob.address.slice(-6)
  for (const text of [end, `…${end}`, `bob …${end}`])
    expect(await found(text), text).toEqual([bob.address])
  expect(await readText(alice, search('bob'))).toContain('Anybody can choose any name.')
  expect(await readText(alice, search('erin'))).toContain('search for the name of a miner')
})

test('a payment is not called deep enough if the attacker is likely to reverse it', async () => {
  const regtest = await start()
  const id = await regtest.faucet(someone, coin)
  await regtest.mine(6)
  for (const [query, verdict] of [
    ['attacker=50', 'but no depth is safe against this attacker.'],
    ['attacker=50&depth=30', 'but no depth is safe against this attacker.'],
    ['attacker=49', 'but this attacker is likely to reverse it.'],
    ['attacker=10', 'deep enough, if you accept the risk.'],
  ] as const)
    expect(await readText(regtest, `/tx/${id}?${query}`), query).toContain(verdict)
})
