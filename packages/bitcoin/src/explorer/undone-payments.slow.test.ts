import { chromiumFound, unlessFound } from '@quorate/operating-system/testing/chromium'
import { describe, expect, test } from 'vitest'
import { NetworkClient } from '../network/network-client.ts'
import { isUndoneLocally } from '../network/network-status.ts'
import {
  agreed,
  mineBlocks,
  startNetwork,
  startNode,
  type TestNode,
} from '../testing/private-network.ts'
import { coin, eventually, someone } from '../testing/started.ts'
import { raceState } from './attack-sections.ts'
import { networkView } from './network-view.ts'
import { suiteBrowser } from './testing/browser.ts'
import { pageLink, readPage, readText, restart, textIn } from './testing/node-page.ts'

const startPair = () => startNetwork({ names: ['alice', 'bob'] })
const onlyHere = /was undone, so far only on your node/g

/** The payer pays, and the miner confirms the payment in one block. */
async function payInBlock(payer: TestNode, miner: TestNode, to: string, satoshis: number) {
  const { id } = await payer.pay(to, satoshis)
  await eventually(() => miner.payment(id)).toBeDefined()
  mineBlocks(miner, 1)
  await agreed(payer, miner)
  return id
}

/** The payer mines the shortest branch that undoes the payment. */
function takeBack(payer: TestNode, id: string): void {
  payer.takeBack(id)
  while (payer.payment(id)?.state !== 'undone') mineBlocks(payer, 1)
}

test('every payment that a secret branch has undone says so, until a peer follows the branch', async () => {
  const [alice, bob] = await startPair()
  // Each payment needs the change of the payment before it.
  const payNearlyAll = (to: string, change: number) =>
    payInBlock(alice, bob, to, alice.status().balance.spendable - change)
  const earliest = await payNearlyAll(bob.address, 3 * coin)
  const first = await payNearlyAll(bob.address, 2 * coin)
  const fromChange = await payNearlyAll(someone, coin)
  alice.setOnline(false)
  takeBack(alice, first)
  expect((await readText(alice)).match(onlyHere)).toHaveLength(2)
  takeBack(alice, earliest)
  const home = await readText(alice)
  expect(home.match(onlyHere)).toHaveLength(3)
  expect(home).not.toContain('has nothing')
  for (const id of [earliest, first, fromChange])
    expect(await readText(alice, `/tx/${id}`)).toContain(
      'The payment was undone, so far only on your node.',
    )

  alice.setOnline(true)
  await eventually(() => readText(alice)).not.toContain('only on your node')
  await bob.stop()
  await eventually(() => alice.status().peers).toEqual([])
  expect(await readText(alice)).not.toContain('only on your node')
})

test('a payment from a reward that a secret branch has replaced is undone only there', async () => {
  const [alice, bob] = await startPair()
  const { id } = await alice.pay(bob.address, coin)
  mineBlocks(alice, 7)
  await agreed(alice, bob)
  const fromReward = await payInBlock(alice, bob, someone, alice.status().balance.spendable - coin)
  alice.setOnline(false)
  takeBack(alice, id)
  const status = alice.status()
  const undone = status.undonePayments.filter((payment) => isUndoneLocally(status, payment))
  expect(undone.map((payment) => payment.id).sort()).toEqual([id, fromReward].sort())
})

test('a restart keeps the link from a take-back to its payment, and what is known of the branch', async () => {
  const [alice, bob] = await startPair()
  const id = await payInBlock(alice, bob, bob.address, 5 * coin)
  await bob.stop()
  takeBack(alice, id)
  const conflict = alice.status().takeBack?.conflict
  const again = await restart(alice)
  const link = `<a href="/tx/${id}">the payment of 5 coins</a>`
  expect(await readPage(again)).toContain(`back to yourself: ${link}`)
  expect(await readPage(again, `/tx/${conflict}`)).toContain(`to take back ${link}`)
  expect(await readText(again, `/tx/${conflict}`)).toContain(
    'The payment has 2 confirmations, so far only on your node.',
  )
  expect(await readText(again)).toMatch(onlyHere)

  // Another miner's block on the branch is evidence that needs no peer.
  const other = await startNode({ directory: bob.directory })
  await agreed(again, other)
  mineBlocks(other, 1)
  await agreed(again, other)
  await other.stop()
  expect(await readText(await restart(again))).not.toContain('only on your node')
})

test('the race is level when the others catch up with a branch that was ahead', async () => {
  const [alice, bob] = await startPair()
  const id = await payInBlock(alice, bob, bob.address, coin)
  alice.setOnline(false)
  takeBack(alice, id)
  expect(await readText(alice)).toContain('is ahead of the other branch, as far as your node knows')
  mineBlocks(bob, 1)
  alice.setOnline(true)
  await eventually(() => readText(alice)).toContain(
    'Your branch is level with the other branch. After block',
  )
  expect(alice.status().takeBack).toMatchObject({ ownBlocks: 2, otherBlocks: 2, isTied: true })
  expect(await readText(alice)).toMatch(/2 confirmations ?only on your node/)
})

test.for([
  ['ahead', 4, 'has more work than'],
  ['behind', 4, 'has less work than'],
  ['behind', 3, 'has less work than'],
] as const)(
  'the race speaks of work if a branch of 4 blocks is %s against %i',
  async ([state, otherBlocks, standing]) => {
    const [alice] = await startNetwork({ names: ['alice'] })
    alice.takeBack((await alice.pay(someone, coin)).id)
    const view = networkView(alice)
    const race = view.status.takeBack
    const takeBack = race && { ...race, state, ownBlocks: 4, otherBlocks, isTied: false }
    expect(raceState({ ...view, status: { ...view.status, takeBack } })).toMatchObject({
      markup: expect.stringMatching(new RegExp(`${standing}.*differ in difficulty`, 's')),
    })
  },
)

describe.skipIf(!chromiumFound)(`an alert in a browser${unlessFound}`, () => {
  const open = suiteBrowser()

  test('stays dismissed after a restart, and returns if the payment is undone a second time', async () => {
    const [alice, bob, carol] = await startNetwork()
    const id = await payInBlock(alice, bob, bob.address, 5 * coin)
    await agreed(bob, carol)
    carol.setOnline(false)
    takeBack(alice, id)
    await agreed(alice, bob)
    const page = await open(pageLink(bob))
    await page.getByRole('button', { name: 'Dismiss' }).click()
    await textIn(page, '#undone').toBe('')
    alice.setOnline(false)
    const again = await restart(bob)
    expect((await new NetworkClient(bob.directory).payment(id))?.state).toBe('undone')
    await page.reload()
    expect(await page.locator('#undone').textContent()).toBe('')

    mineBlocks(carol, 2)
    carol.setOnline(true)
    await eventually(() => again.payment(id)?.state).toBe('confirmed')
    await eventually(() => again.dismissedAlerts.all).toEqual([])
    mineBlocks(alice, 2)
    alice.setOnline(true)
    await textIn(page, '#undone').toContain('A payment of 5 coins to you')
  })
})
